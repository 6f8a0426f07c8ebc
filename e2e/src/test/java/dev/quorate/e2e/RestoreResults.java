package dev.quorate.e2e;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.backup.RestoreRecord;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.execute.MetadataPatch;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Instant;

/** Stands in for the operator's reconciler of Jobs on a cluster that has no Jobs. */
public final class RestoreResults {
    private RestoreResults() {}

    /** Writes what that reconciler writes for a Job that has filled the PVC in time. */
    public static void recordSuccess(KubernetesClient client, PersistentVolumeClaim pvc, String file) {
        var resource = client.resources(Ensemble.class)
                .withName(pvc.getMetadata().getLabels().get(Labels.ENSEMBLE));
        Ensemble ensemble = resource.require();
        var owner = new Owner(
                ensemble.getMetadata().getName(), ensemble.getMetadata().getUid());
        PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
        RestoreRequest.of(ensemble.getSpec(), owner, ensemble.getMetadata().getAnnotations())
                .map(request -> RestoreRecord.start(request, Instant.now()).text())
                .ifPresent(record -> resource.patch(
                        merge,
                        new MetadataPatch()
                                .annotate(Labels.RESTORE_REQUEST, record)
                                .json()));
        client.resource(pvc)
                .patch(
                        merge,
                        new MetadataPatch()
                                .ifUid(pvc.getMetadata().getUid())
                                .annotate(Labels.RESTORE, null)
                                .annotate(Labels.RESTORED_FROM, file)
                                .json());
    }
}
