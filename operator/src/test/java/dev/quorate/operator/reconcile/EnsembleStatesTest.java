package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.TlsSpec;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.desired.SpecYaml;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestState;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that an Ensemble's state lives exactly as long as its uid. */
class EnsembleStatesTest {
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");

    /** It is never called. */
    private final KubernetesClient client =
            new KubernetesClientBuilder().withConfig(Config.empty()).build();

    private final AdminClients admin = new AdminClients();
    private final EnsembleStates states = new EnsembleStates(client, admin, false, () -> 0);

    @AfterEach
    void close() {
        admin.close();
        client.close();
    }

    @Test
    void deletionDropsTheStateAndItsHttpsClient() {
        registerTlsPod(states.activate(ensemble("old")));
        assertThat(states.metrics()).hasSize(1);
        assertThat(scheme()).isEqualTo("https");

        states.onDeleted(ensemble("old"));
        assertThat(states.find(ensemble("old"))).isEmpty();
        assertThat(states.metrics()).isEmpty();
        assertThat(scheme()).isEqualTo("http");
    }

    @Test
    void successorInheritsNothingEvenIfTheDeletionWasMissed() {
        EnsembleState old = states.activate(ensemble("old"));
        EnsembleState next = states.activate(ensemble("new"));
        assertThat(next.secrets()).isNotSameAs(old.secrets());
        assertThat(states.find(ensemble("old"))).isEmpty();
        assertThat(states.metrics()).containsExactly(next.metrics());
    }

    @Test
    void otherReconcilersMayBeAheadOrBehind() {
        EnsembleState early = states.of(ensemble("new"));
        states.activate(ensemble("old"));
        assertThat(states.activate(ensemble("new"))).isSameAs(early);
        states.of(ensemble("old"));
        assertThat(states.named(NAMES)).containsSame(early);
    }

    @Test
    void adoptedPodKeepsHttpsWhenThePredecessorIsDropped() {
        EnsembleState old = states.of(ensemble("old"));
        registerTlsPod(old);
        registerTlsPod(states.activate(ensemble("new")));
        states.drop(old);
        assertThat(scheme()).isEqualTo("https");
    }

    private String scheme() {
        return admin.of("pod", "127.0.0.1").address().getScheme();
    }

    private static void registerTlsPod(EnsembleState state) {
        var spec =
                SpecYaml.spec("replicas: 1").toBuilder().tls(TlsSpec.defaults()).build();
        var pod = new TestPod(1).uid("pod").createdFrom(null, PodInputs.of(spec), null);
        state.admin().update(new TestState(spec).pods(Map.of(1, pod.build())).build());
    }

    private static Ensemble ensemble(String uid) {
        var ensemble = new Ensemble();
        ensemble.setMetadata(new ObjectMetaBuilder()
                .withNamespace("ns")
                .withName("zk")
                .withUid(uid)
                .build());
        return ensemble;
    }
}
