package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.pods.RoleLabelPlanner;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Labels Pods with the roles of their members. A failure to write a label does not block the reconciliation. */
public final class RoleLabels {
    private static final Logger LOG = LoggerFactory.getLogger(RoleLabels.class);

    private final KubernetesClient client;
    private final ObjectMapper mapper = new ObjectMapper();

    /** The caller owns the client and closes it. */
    public RoleLabels(KubernetesClient client) {
        this.client = client;
    }

    /**
     * Applies the changes in order. No Pod is labeled as leader while another Pod still has that label.
     *
     * @return whether all changes succeeded, apart from those of deleted Pods
     */
    public boolean write(List<RoleLabelPlanner.Change> changes, ResourceNames names) {
        return write(changes, change -> write(change, names));
    }

    static boolean write(List<RoleLabelPlanner.Change> changes, Predicate<RoleLabelPlanner.Change> writer) {
        boolean allWritten = true;
        boolean oldLeaderLabeled = false;
        for (RoleLabelPlanner.Change change : changes) {
            boolean written = !(oldLeaderLabeled && Labels.LEADER.equals(change.role())) && writer.test(change);
            oldLeaderLabeled |= change.wasLeader() && !written;
            allWritten &= written;
        }
        return allWritten;
    }

    private boolean write(RoleLabelPlanner.Change change, ResourceNames names) {
        ObjectNode patch = mapper.createObjectNode();
        // The UID prevents labeling a newer Pod of the same name.
        ApiCalls.metadata(patch)
                .put("uid", change.uid())
                .withObjectProperty("labels")
                .put(Labels.ROLE, change.role());
        try {
            client.pods()
                    .inNamespace(names.namespace())
                    .withName(change.pod())
                    .patch(ApiCalls.merge(Actuator.LABELS_MANAGER), patch.toString());
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                    || (e.getCode() == HttpURLConnection.HTTP_CONFLICT && isReplaced(change, names))) {
                return true;
            }
            LOG.warn("Failed to set the role label of Pod {}/{}: {}", names.namespace(), change.pod(), e.getMessage());
            return false;
        }
    }

    /** A conflict means either that the Pod was replaced or that another client updated it concurrently. */
    private boolean isReplaced(RoleLabelPlanner.Change change, ResourceNames names) {
        Pod live = client.pods()
                .inNamespace(names.namespace())
                .withName(change.pod())
                .get();
        return live == null || !live.getMetadata().getUid().equals(change.uid());
    }
}
