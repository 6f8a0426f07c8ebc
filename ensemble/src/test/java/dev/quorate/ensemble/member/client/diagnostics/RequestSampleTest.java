package dev.quorate.ensemble.member.client.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Request;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link RequestSample}, which counts reads and writes by client and by path: what it counts, and the limits on
 * its memory and on concurrent samples.
 */
class RequestSampleTest {
    private static final RequestSample.Sender SENDER = new RequestSample.Sender(7, "10.0.0.1");

    private final RequestSample sample = new RequestSample();

    @Test
    void countsEachOperationOfAMultiButNoPing() {
        var multi = new Command.Multi(List.of(new Command.Delete("/a", -1), new Command.Delete("/b", -1)));
        sample.add(SENDER, new Request.WriteMulti(multi, List.of()));
        sample.add(SENDER, new Request.GetData("/b", false));
        sample.add(SENDER, new Request.Ping());

        assertThat(sample.total().reads()).isEqualTo(1);
        assertThat(sample.total().writes()).isEqualTo(2);
        assertThat(sample.busiestPaths(9)).extracting(Map.Entry::getKey).containsExactly("/b", "/a");
        assertThat(sample.isApproximate()).isFalse();
    }

    @Test
    void scanOfManyPathsStaysBoundedAndDoesNotHideABusyOne() {
        for (int i = 0; i < 5 * RequestSample.MAX_KEYS; i++) {
            sample.add(SENDER, new Request.GetData("/scan/" + i, false));
            if (i >= 2 * RequestSample.MAX_KEYS && i % 100 == 50) {
                sample.add(SENDER, new Request.GetData("/busy" + "y".repeat(1000), false));
            }
        }

        var paths = sample.busiestPaths(Long.MAX_VALUE);
        assertThat(paths).hasSizeLessThanOrEqualTo(RequestSample.MAX_KEYS);
        assertThat(paths.getFirst().getKey()).startsWith("/busy").hasSize(RequestSample.MAX_PATH_CHARS + 3);
        assertThat(paths.getFirst().getValue().reads()).isEqualTo(300);
        assertThat(sample.isApproximate()).isTrue();
    }

    private void write(Command.Op op) {
        sample.add(SENDER, new Request.WriteMulti(new Command.Multi(List.of(op)), List.of()));
    }

    private void read(String path, int times) {
        for (int i = 0; i < times; i++) {
            sample.add(SENDER, new Request.GetData(path, false));
        }
    }

    private List<String> busiest(int limit) {
        sample.finish();
        return sample.busiestPaths(limit).stream()
                .map(path -> path.getKey() + " " + path.getValue().reads() + " "
                        + path.getValue().writes())
                .toList();
    }

    @Test
    void loadOnManyChildrenAlsoCountsForTheirParent() {
        for (int i = 0; i < 125; i++) {
            write(new Command.Create("/state/" + i, null, List.of(), CreateMode.PERSISTENT));
            write(new Command.Delete("/state/" + i, -1));
            read("/state-2/job-" + i + "/result/size", 1);
        }
        read("/state", 3);
        read("/state/hot", 100);

        assertThat(busiest(3)).containsExactly("/state 3 250", "/state-2 125 0", "/state/hot 100 0");
    }

    @Test
    void sequentialCreateCountsForItsParent() {
        write(new Command.Create("/queue/job-", null, List.of(), CreateMode.PERSISTENT_SEQUENTIAL));
        write(new Command.Create("/queue/", null, List.of(), CreateMode.EPHEMERAL_SEQUENTIAL));

        assertThat(busiest(9)).containsExactly("/queue 0 2");
    }

    @Test
    void fewChildrenAndInvalidPathsAddNoParent() {
        List<String> paths = List.of("/a/1", "/a/2", "/a/", "/a//b", "//", "/", "", "relative");
        paths.forEach(path -> read(path, 1));

        assertThat(busiest(99))
                .containsExactlyInAnyOrderElementsOf(
                        paths.stream().map(path -> path + " 1 0").toList());
    }

    @Test
    void onlyAFewSamplesRunAtOnce() {
        var sampler = new RequestSampler();
        RequestSample first = Objects.requireNonNull(sampler.start());
        for (int i = 1; i < RequestSampler.MAX_SAMPLES; i++) {
            assertThat(sampler.start()).isNotNull();
        }

        assertThat(sampler.start()).isNull();
        sampler.stop(first);
        assertThat(sampler.start()).isNotNull();
    }
}
