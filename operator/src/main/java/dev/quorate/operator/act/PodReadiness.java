package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.pods.UnreachableMembers.Suspects;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.step.Step.Contact;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Takes unreachable members out of all Services by setting the Ready condition of their Pods to False, as Kubernetes does
 * later for all Pods of a lost node. The kubelet restores the condition when it is back, with or without an operator.
 */
public final class PodReadiness {
    private static final String REASON = "MemberUnreachable";
    private static final Logger LOG = LoggerFactory.getLogger(PodReadiness.class);

    private final KubernetesClient client;
    private final Function<Contact, Set<Integer>> learnersOf;

    /** The caller owns the clients and closes them. */
    public PodReadiness(KubernetesClient client, AdminClients admin) {
        // A status needs no token.
        this(client, new MemberCommands(admin, () -> "")::fetchLearners);
    }

    PodReadiness(KubernetesClient client, Function<Contact, Set<Integer>> learnersOf) {
        this.client = client;
        this.learnersOf = learnersOf;
    }

    /** Withdraws the suspects that the leader has lost too. A failure does not block the reconciliation. */
    public void withdraw(Suspects suspects, ResourceNames names, Instant now) {
        try {
            Set<Integer> connected = learnersOf.apply(suspects.leader());
            suspects.pods().stream()
                    .filter(pod -> !connected.contains(pod.id()))
                    .forEach(pod -> withdraw(pod, names, now));
        } catch (StaleViewException e) {
            LOG.debug("The leader did not confirm that a member is unreachable: {}", e.getMessage());
        } catch (KubernetesClientException e) {
            LOG.atLevel(e.getCode() == HttpURLConnection.HTTP_CONFLICT ? Level.DEBUG : Level.WARN)
                    .log(
                            "{}/{}: Failed to mark an unreachable member as not Ready: {}",
                            names.namespace(),
                            names.ensemble(),
                            e.getMessage());
        }
    }

    private void withdraw(ObservedPod suspect, ResourceNames names, Instant now) {
        PodResource resource = client.pods().inNamespace(names.namespace()).withName(suspect.name());
        Pod pod = resource.get();
        if (pod == null || !pod.getMetadata().getUid().equals(suspect.uid()) || !Readiness.isPodReady(pod)) {
            return;
        }
        PodCondition notReady = new PodConditionBuilder()
                .withType("Ready")
                .withStatus("False")
                .withReason(REASON)
                .withMessage("Neither the operator nor the ensemble's leader can reach this member")
                .withLastTransitionTime(now.toString())
                .build();
        var mapper = new ObjectMapper();
        ObjectNode patch = mapper.createObjectNode();
        // The patch replaces the whole list, so it must fail if the kubelet has written the status since.
        ApiCalls.metadata(patch).put("resourceVersion", pod.getMetadata().getResourceVersion());
        List<PodCondition> conditions = pod.getStatus().getConditions().stream()
                .map(condition -> condition.getType().equals("Ready") ? notReady : condition)
                .toList();
        patch.withObjectProperty("status").set("conditions", mapper.valueToTree(conditions));
        resource.subresource("status").patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch.toString());
        LOG.info(
                "{}/{}: Marked {} as not Ready, because neither the operator nor the leader can reach it",
                names.namespace(),
                names.ensemble(),
                suspect.name());
    }
}
