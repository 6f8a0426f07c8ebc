package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a detached volume proves that the process on a deleted node can no longer write. */
class DetachedVolumeTest {
    private static final String ATTACHMENTS = "/volumeattachments";
    private static final String DRIVER = "/csidrivers/d";
    private static final String VOLUME = "/persistentvolumes/v";

    /** The responses by path suffix. All other paths return 404. */
    private final Map<String, Reply> responses = new TreeMap<>();

    private final List<String> created = new ArrayList<>();

    @BeforeEach
    void stubDetachedVolume() {
        responses.put("/ensembles/zk", Reply.ok(StubApiServer.ENSEMBLE));
        responses.put(
                "/persistentvolumeclaims/data-zk-1",
                Reply.ok("{\"metadata\":{\"uid\":\"c\",\"annotations\":{"
                        + "\"quorate.dev/node\":\"n\"}},\"spec\":{\"volumeName\":\"v\"}}"));
        responses.put(VOLUME, Reply.ok("{\"spec\":{\"csi\":{\"driver\":\"d\",\"volumeHandle\":\"h\"}}}"));
        responses.put(DRIVER, Reply.ok("{\"spec\":{\"attachRequired\":true}}"));
        responses.put(ATTACHMENTS, attachments("v", "other"));
    }

    private static Reply attachments(String volume, String node) {
        return Reply.ok("{\"items\":[{\"spec\":{\"nodeName\":\"" + node + "\",\"source\":{\"persistentVolumeName\":\""
                + volume + "\"}}},{\"spec\":{\"nodeName\":\"n\",\"source\":{\"persistentVolumeName\":\"w\"}}}]}");
    }

    @Test
    void memberStartsIfItsVolumeIsDetached() throws IOException {
        start();
        assertThat(created).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "awsElasticBlockStore, ebs.csi.aws.com",
        "gcePersistentDisk, pd.csi.storage.gke.io",
        "azureDisk, disk.csi.azure.com",
        "cinder, cinder.csi.openstack.org",
        "vsphereVolume, csi.vsphere.vmware.com"
    })
    void migratedInTreeVolumeCountsOnceItIsDetached(String source, String driver) throws IOException {
        responses.put(VOLUME, Reply.ok("{\"spec\":{\"" + source + "\":{}}}"));
        responses.put("/csidrivers/" + driver, Reply.ok("{\"spec\":{\"attachRequired\":true}}"));
        responses.put(ATTACHMENTS, attachments("v", "n"));
        assertNotStarted();

        responses.put(ATTACHMENTS, attachments("v", "other"));
        start();
        assertThat(created).hasSize(1);
    }

    @Test
    void memberWaitsIfItsVolumeIsStillAttached() {
        responses.put(ATTACHMENTS, attachments("v", "n"));
        assertNotStarted();
    }

    @Test
    void memberWaitsIfTheAttachmentIsOnALaterPage() {
        responses.put(ATTACHMENTS, Reply.ok("{\"metadata\":{\"continue\":\"next\"},\"items\":[]}"));
        responses.put(ATTACHMENTS + "/next", attachments("v", "n"));
        assertNotStarted();
    }

    @Test
    void memberWaitsIfItsVolumeIsNeverAttached() {
        responses.put(DRIVER, Reply.ok("{\"spec\":{\"attachRequired\":false}}"));
        assertNotStarted();
        responses.put(VOLUME, Reply.ok("{\"spec\":{\"local\":{\"path\":\"/disk\"}}}"));
        assertNotStarted();
    }

    @Test
    void memberWaitsIfTheVolumeStateIsForbidden() {
        for (String path : List.of(ATTACHMENTS, DRIVER, VOLUME)) {
            Reply before = responses.put(path, Reply.refusal(403));
            assertNotStarted();
            responses.put(path, before);
        }
    }

    private void assertNotStarted() {
        assertThatThrownBy(this::start).isInstanceOf(StaleViewException.class);
        assertThat(created).isEmpty();
    }

    private void start() throws IOException {
        var pod = new PodBuilder()
                .withNewMetadata()
                .withName("zk-1")
                .withNamespace("ns")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .endContainer()
                .endSpec()
                .build();
        try (var api = new StubApiServer(this::response)) {
            api.perform(new Step.StartMembers(List.of(new Start(pod, "data-zk-1", "c", "n", null))));
        }
    }

    private Reply response(HttpExchange request) {
        boolean nextPage = String.valueOf(request.getRequestURI().getQuery()).contains("continue=next");
        String path = request.getRequestURI().getPath() + (nextPage ? "/next" : "");
        if (request.getRequestMethod().equals("POST")) {
            created.add(path);
            return Reply.ok("{}");
        }
        return responses.entrySet().stream()
                .filter(response -> path.endsWith(response.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Reply.refusal(404));
    }
}
