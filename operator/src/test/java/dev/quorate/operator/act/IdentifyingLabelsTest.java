package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedState.PlanningInputs;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A PVC whose labels have been restored reaches the cache later. Until then, a plan would take it for a lost one. */
class IdentifyingLabelsTest {
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");
    private static final Owner OWNER = new Owner("zk", "cr");

    private final PersistentVolumeClaim data = pvc(NAMES.pvc(1));
    private final PersistentVolumeClaim log = pvc(NAMES.logPvc(1));

    @Test
    void stateIsOutdatedUntilItHasTheDataPvc() throws IOException {
        assertThat(isOutdated(Map.of(), data)).isTrue();
        assertThat(isOutdated(cached(data), data)).isFalse();
    }

    @Test
    void stateIsOutdatedWithoutTheLogPvc() throws IOException {
        data.getMetadata().getAnnotations().put(Labels.SEPARATE_LOG, "true");

        assertThat(isOutdated(cached(data), data, log)).isTrue();
    }

    @Test
    void pvcThatIsGoneIsLeftToThePlanner() throws IOException {
        data.getMetadata().getAnnotations().put(Labels.SEPARATE_LOG, "true");

        assertThat(isOutdated(Map.of())).isFalse();
        assertThat(isOutdated(cached(data), data)).isFalse();
    }

    @Test
    void unreadableIdentityIsLeftToThePlanner() throws IOException {
        data.getMetadata().getAnnotations().putAll(Map.of(Labels.SEPARATE_LOG, "true", Labels.FOUNDERS, "?"));

        assertThat(isOutdated(cached(data), data, log)).isFalse();
    }

    @Test
    void policyThatDropsTheLabelsStopsNoReconciliation() throws IOException {
        data.getMetadata().getLabels().clear();

        assertThat(isOutdated(Map.of(), data)).isFalse();
    }

    private static boolean isOutdated(Map<Integer, ObservedPvc> cached, PersistentVolumeClaim... live)
            throws IOException {
        try (var api = new StubApiServer(request -> {
            for (PersistentVolumeClaim pvc : live) {
                if (request.getRequestURI()
                        .getPath()
                        .endsWith("/" + pvc.getMetadata().getName())) {
                    return Reply.ok(new KubernetesSerialization().asJson(pvc));
                }
            }
            return Reply.refusal(404);
        })) {
            return !new IdentifyingLabels(api.client())
                    .restore(observed(cached))
                    .isEmpty();
        }
    }

    private static ObservedState observed(Map<Integer, ObservedPvc> pvcs) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName(NAMES.pod(1))
                .withUid("p")
                .withOwnerReferences(OWNER.reference())
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withImage("image")
                .endContainer()
                .endSpec()
                .withNewStatus()
                .endStatus()
                .build();
        var spec = EnsembleSpec.of(1, "image", StorageSpec.of("1Gi", null, StorageSpec.ClaimPolicy.Retain));
        return new ObservedState(
                0,
                new ObservedState.Resource(NAMES, OWNER, spec, "cr", null, null, List.of(), false, Defaults.NONE),
                new TreeMap<>(pvcs),
                new TreeMap<>(Map.of(1, ObservedStateMapper.pod(1, pod, OWNER, 0))),
                new TreeMap<>(),
                List.of(),
                PlanningInputs.NONE);
    }

    private static Map<Integer, ObservedPvc> cached(PersistentVolumeClaim pvc) {
        return Map.of(1, ObservedStateMapper.pvc(1, pvc, OWNER));
    }

    private static PersistentVolumeClaim pvc(String name) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("ns")
                .withUid(name)
                .withLabels(Map.of(Labels.ENSEMBLE, "zk", Labels.MEMBER_ID, "1"))
                .withAnnotations(Map.of(Labels.CLUSTER_ID, "cr", Labels.FOUNDERS, "1"))
                .endMetadata()
                .withNewSpec()
                .withNewResources()
                .addToRequests("storage", new Quantity("1Gi"))
                .endResources()
                .endSpec()
                .build();
    }
}
