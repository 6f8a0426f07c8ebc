package dev.quorate.operator.act;

import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.MetadataPatch;
import dev.quorate.operator.observe.ObservedStateMapper;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the {@code quorate.dev/removed} annotation on the PVCs of removed members into a label, so that administrators
 * can select those PVCs. The operator decides by the annotation alone, so a failure does not block the reconciliation.
 */
public final class RemovedPvcLabels {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedPvcLabels.class);

    private final KubernetesClient client;

    /** The caller owns the client and closes it. */
    public RemovedPvcLabels(KubernetesClient client) {
        this.client = client;
    }

    /** Sets or removes the label wherever it differs from the annotation. */
    public void write(List<PersistentVolumeClaim> pvcs, ResourceNames names) {
        for (PersistentVolumeClaim pvc : pvcs) {
            String mark = Labels.isStaged(pvc) ? null : ObservedStateMapper.annotation(pvc, Labels.REMOVED);
            String label = mark == null || mark.equals(Labels.TO_DELETE) ? mark : Labels.KEPT;
            if (!Objects.equals(label, pvc.getMetadata().getLabels().get(Labels.REMOVED))) {
                write(pvc, label, names);
            }
        }
    }

    private void write(PersistentVolumeClaim pvc, @Nullable String label, ResourceNames names) {
        String name = pvc.getMetadata().getName();

        // People delete PVCs by this label, so it must never follow a mark that has been cleared since.
        var patch = new MetadataPatch()
                .ifVersion(pvc.getMetadata().getResourceVersion())
                .label(Labels.REMOVED, label);
        try {
            new KubernetesApi(client, names.namespace()).patch(PersistentVolumeClaim.class, name, patch);
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                LOG.warn("Failed to label PVC {}/{}: {}", names.namespace(), name, e.getMessage());
            }
        }
    }
}
