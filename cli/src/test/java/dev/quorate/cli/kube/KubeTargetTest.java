package dev.quorate.cli.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which Pods the plugin takes for members. */
class KubeTargetTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            replaced on a dead node | true  | {members: [{id: 4, pod: zk-4, role: leader}]}  | true
            restarting              | true  | {members: [{id: 2, pod: zk-2, role: unknown}]} | false
            not in the status yet   | false | {members: [{id: 4, pod: zk-4, role: leader}]}  | false
            no members are listed   | true  | {members: []}                                  | false
            no status               | true  | null                                           | false
            """)
    void onlyTheTerminatingPodOfARemovedMemberIsLeftOut(
            String situation, boolean terminating, String status, boolean leftOut) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("zk-2")
                .withDeletionTimestamp(terminating ? "2026-01-01T12:00:00Z" : null)
                .endMetadata()
                .build();
        Ensemble ensemble = Serialization.unmarshal("spec: {}\nstatus: " + status, Ensemble.class);

        assertThat(KubeTarget.isOfRemovedMember(pod, () -> ensemble))
                .as(situation)
                .isEqualTo(leftOut);
    }

    @ParameterizedTest
    @CsvSource({"running, false", "waiting, true", "terminated, true"})
    void memberThatHasExitedIsNotAsked(String state, boolean exited) {
        Pod pod = Serialization.unmarshal(
                "status: {containerStatuses: [{name: proxy, state: {waiting: {}}}, {name: member, state: {%s: {}}}]}"
                        .formatted(state),
                Pod.class);
        assertThat(KubeTarget.hasExited(pod)).isEqualTo(exited);
    }
}
