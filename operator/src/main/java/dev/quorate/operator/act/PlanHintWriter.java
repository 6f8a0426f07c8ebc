package dev.quorate.operator.act;

import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.MetadataPatch;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.PlanHints;
import dev.quorate.operator.plan.step.MemberContacts;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link PlanHints} on the leader's Pod current. A failure delays nothing, and the next reconcile retries. */
public final class PlanHintWriter {
    private static final Logger LOG = LoggerFactory.getLogger(PlanHintWriter.class);

    private final KubernetesClient client;

    public PlanHintWriter(KubernetesClient client) {
        this.client = client;
    }

    public void write(ObservedState observed) {
        MemberContacts.leader(observed).ifPresent(leader -> {
            PlanHints hints =
                    PlanHints.of(observed, observed.report(leader.id()).orElseThrow());
            observed.live("Pod", observed.names().pod(leader.id()))
                    .filter(pod -> !PlanHints.on(pod).equals(hints))
                    .ifPresent(pod -> annotate(pod.getMetadata(), hints));
        });
    }

    private void annotate(ObjectMeta pod, PlanHints hints) {
        String patch =
                new MetadataPatch().annotate(Labels.PLAN_HINTS, hints.text()).json();
        try {
            ApiCalls.noRetries(
                    client,
                    once -> once.pods()
                            .inNamespace(pod.getNamespace())
                            .withName(pod.getName())
                            .patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch));
        } catch (KubernetesClientException e) {
            LOG.debug("Failed to write {} on Pod {}", Labels.PLAN_HINTS, pod.getName(), e);
        }
    }
}
