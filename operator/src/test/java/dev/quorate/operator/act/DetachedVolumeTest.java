package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.operator.act.FixedApi.Reply;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.StartMembers.Start;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where the node of a lost member is no part of the cluster any more, its volume may prove that its process ended. */
class DetachedVolumeTest {
    private static final String ATTACHMENTS = "/volumeattachments";
    private static final String DRIVER = "/csidrivers/d";
    private static final String VOLUME = "/persistentvolumes/v";

    /** By the end of the path; all else is not there. */
    private final Map<String, Reply> answers = new TreeMap<>();
    private final List<String> made = new ArrayList<>();

    @BeforeEach
    void detached() {
        answers.put("/ensembles/zk", Reply.ok(FixedApi.ENSEMBLE));
        answers.put("/persistentvolumeclaims/data-zk-1", Reply.ok("{\"metadata\":{\"uid\":\"c\",\"annotations\":{"
                + "\"quorate.dev/node\":\"n\"}},\"spec\":{\"volumeName\":\"v\"}}"));
        answers.put(VOLUME, Reply.ok("{\"spec\":{\"csi\":{\"driver\":\"d\",\"volumeHandle\":\"h\"}}}"));
        answers.put(DRIVER, Reply.ok("{\"spec\":{\"attachRequired\":true}}"));
        answers.put(ATTACHMENTS, attachments("v", "other"));
    }

    private static Reply attachments(String volume, String node) {
        return Reply.ok("{\"items\":[{\"spec\":{\"nodeName\":\"" + node + "\",\"source\":{\"persistentVolumeName\":\""
                + volume + "\"}}},{\"spec\":{\"nodeName\":\"n\",\"source\":{\"persistentVolumeName\":\"w\"}}}]}");
    }

    @Test
    void aVolumeThatIsDetachedFromItIsUsedByNobodyThere() throws IOException {
        start();
        assertThat(made).hasSize(1);
    }

    @Test
    void oneThatIsStillAttachedMayBe() {
        answers.put(ATTACHMENTS, attachments("v", "n"));
        assertNotStarted();
    }

    @Test
    void oneThatIsNeverAttachedProvesNothing() {
        answers.put(DRIVER, Reply.ok("{\"spec\":{\"attachRequired\":false}}"));
        assertNotStarted();
        answers.put(VOLUME, Reply.ok("{\"spec\":{\"local\":{\"path\":\"/disk\"}}}"));
        assertNotStarted();
    }

    @Test
    void norDoesOneThatMayNotBeLookedAt() {
        for (String path : List.of(ATTACHMENTS, DRIVER, VOLUME)) {
            Reply before = answers.put(path, Reply.refusal(403));
            assertNotStarted();
            answers.put(path, before);
        }
    }

    private void assertNotStarted() {
        assertThatThrownBy(this::start).isInstanceOf(StaleViewException.class);
        assertThat(made).isEmpty();
    }

    private void start() throws IOException {
        var pod = new PodBuilder().withNewMetadata().withName("zk-1").withNamespace("ns").endMetadata().withNewSpec()
                .addNewContainer().endContainer().endSpec()
                .build();
        try (var api = new FixedApi(this::answer)) {
            api.perform(new Step.StartMembers(List.of(new Start(pod, "data-zk-1", "c", "n", null))));
        }
    }

    private Reply answer(HttpExchange request) {
        String path = request.getRequestURI().getPath();
        if (request.getRequestMethod().equals("POST")) {
            made.add(path);
            return Reply.ok("{}");
        }
        return answers.entrySet().stream().filter(answer -> path.endsWith(answer.getKey())).map(Map.Entry::getValue)
                .findFirst().orElse(Reply.refusal(404));
    }
}
