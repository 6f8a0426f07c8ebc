package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.plan.state.NodeTrouble;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which node states prove that a deleted Pod has stopped. */
class NodesTest {
    @Test
    void deletedPodsHaveStoppedIfTheNodeIsReadyOrOutOfService() {
        var silent = new NodeBuilder()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("Unknown")
                .endCondition()
                .endStatus();
        assertThat(Nodes.hasStoppedDeletedPods(silent.build())).isFalse();
        assertThat(Nodes.hasStoppedDeletedPods(silent.editStatus()
                        .editFirstCondition()
                        .withStatus("True")
                        .endCondition()
                        .endStatus()
                        .build()))
                .isTrue();
        assertThat(Nodes.hasStoppedDeletedPods(silent.editStatus()
                        .editFirstCondition()
                        .withStatus("Unknown")
                        .endCondition()
                        .endStatus()
                        .editSpec()
                        .addNewTaint()
                        .withKey("node.kubernetes.io/out-of-service")
                        .withValue("nodeshutdown")
                        .withEffect("NoExecute")
                        .endTaint()
                        .endSpec()
                        .build()))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # The volume's label and value, its selected node, a peer's hostname, the response for n, whether n is gone
            kubernetes.io/hostname,      n, n, short, 404, true
            topology.topolvm.io/node,    n, n, peer,  404, true
            kubernetes.io/hostname,      n,  , peer,  404, true
            kubernetes.io/hostname,      n,  , short, 404, false
            kubernetes.io/hostname,      n, n, peer,  403, false
            topology.kubernetes.io/zone, a, n, peer,  404, false""")
    void onlyALocalVolumeIsLostWithItsNode(
            String key, String value, @Nullable String selected, String hostname, int code, boolean gone)
            throws IOException {
        String volume = volume(key, value);
        var pvc = new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .addToAnnotations("volume.kubernetes.io/selected-node", selected)
                .endMetadata()
                .withNewSpec()
                .withVolumeName("pv")
                .endSpec()
                .build();
        try (var api =
                new StubApiServer(request -> switch (request.getRequestURI().getPath()) {
                    case "/api/v1/persistentvolumes/pv" -> Reply.ok(volume);
                    case "/api/v1/nodes/peer" ->
                        Reply.ok("{\"metadata\": {\"labels\": {\"kubernetes.io/hostname\": \"" + hostname + "\"}}}");
                    default -> Reply.refusal(code);
                })) {
            assertThat(new Nodes(api.client()).troubleOfVolume(pvc, List.of("peer")))
                    .isEqualTo(gone ? Optional.of(new NodeTrouble("n", NodeTrouble.Kind.GONE)) : Optional.empty());
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # The volume's label and value, whether node n is cordoned, what the operator may not read, the result
            kubernetes.io/hostname,      short, true,  nothing,           true
            topology.topolvm.io/node,    n,     true,  nothing,           true
            kubernetes.io/hostname,      n,     false, nothing,           false
            topology.kubernetes.io/zone, a,     true,  nothing,           false
            kubernetes.io/hostname,      n,     true,  nodes,             false
            kubernetes.io/hostname,      n,     true,  persistentvolumes, false""")
    void onlyALocalVolumeTiesAPodToItsCordonedNode(
            String key, String value, boolean cordoned, String forbidden, boolean tied) throws IOException {
        String node = """
                {"spec": {"unschedulable": %s}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}""".formatted(cordoned);
        var pvc = new PersistentVolumeClaimBuilder()
                .withNewSpec()
                .withVolumeName("pv")
                .endSpec()
                .build();
        try (var api = new StubApiServer(request -> {
            String path = request.getRequestURI().getPath();
            return path.contains(forbidden)
                    ? Reply.refusal(403)
                    : Reply.ok(path.endsWith("/pv") ? volume(key, value) : node);
        })) {
            assertThat(new Nodes(api.client()).isTiedToCordonedNode("n", List.of(pvc)))
                    .isEqualTo(tied);
        }
    }

    private static String volume(String key, String value) {
        return """
                {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [
                  {"matchExpressions": [{"key": "%s", "operator": "In", "values": ["%s"]}]}]}}}}""".formatted(key, value);
    }
}
