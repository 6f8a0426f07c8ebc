package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What is noted on the claims of members, and what members do not start without. */
final class PvcAnnotations {
    private static final Logger LOG = LoggerFactory.getLogger(PvcAnnotations.class);

    private final ApiCalls api;

    PvcAnnotations(ApiCalls api) {
        this.api = api;
    }

    /** A note that is refused holds no other one up. */
    boolean nodes(Step.RecordNodes step, ResourceNames names) {
        KubernetesClientException refusal = null;
        for (Step.RecordNodes.Note note : step.notes()) {
            try {
                node(note, names);
            } catch (KubernetesClientException e) {
                refusal = e;
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return true;
    }

    private void node(Step.RecordNodes.Note note, ResourceNames names) {
        ObjectNode patch = patch(Labels.NODE, note.node(), Labels.NODE_CLAIM, note.pvcUid());
        ApiCalls.metadata(patch).put("uid", note.pvcUid()); // a precondition
        // Its Pod has a node, so a claim that nobody has deleted by now stays for as long as the Pod.
        boolean stays = api.patchClaim(names, note.pvc(), patch)
                .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null).isPresent();
        if (note.waiting() != null && stays) {
            admit(note.waiting(), names);
        }
    }

    private void admit(Step.RecordNodes.Waiting pod, ResourceNames names) {
        api.create(DesiredState.admission(names, pod.admission(), pod.pod(), pod.podUid()));
        // A node that looked too early looks again after ten seconds, or when it hears of the Pod.
        ObjectNode patch = api.annotations(Labels.ADMITTED, "true");
        ApiCalls.metadata(patch).put("uid", pod.podUid());
        try {
            api.client().pods().inNamespace(names.namespace()).withName(pod.pod())
                    .patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch.toString());
        } catch (KubernetesClientException e) {
            LOG.debug("{} was not marked, and may start later", pod.pod(), e);
        }
    }

    boolean inputs(Step.RecordInputs step, ResourceNames names, Owner owner) {
        step.notes().forEach(note -> api.patchClaim(names, note.pvc(), patch(Labels.INPUTS,
                note.inputs() == null ? null : note.inputs().text(), Labels.INPUTS_OF, owner.uid())));
        return true;
    }

    /** Whom a note is for goes with it. */
    private ObjectNode patch(String key, @Nullable String value, String forKey, String forWhom) {
        ObjectNode patch = api.annotations(key, value);
        ApiCalls.metadata(patch).withObjectProperty("annotations").put(forKey, value == null ? null : forWhom);
        return patch;
    }
}
