package dev.quorate.operator.reconcile.backup;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.meta.Copy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.NamespaceId;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether an ensemble is a copy, which decides where its backups go.
 *
 * @param known false until the planner has recorded it on a PVC. No backup may start before that
 * @param copy null for an original
 */
record Provenance(boolean known, @Nullable Copy copy) {
    static final Provenance ORIGINAL = new Provenance(true, null);

    static Provenance read(KubernetesClient client, Ensemble ensemble) {
        ObjectMeta metadata = ensemble.getMetadata();
        if (Labels.annotation(ensemble, Labels.FOUNDED).orElse("").startsWith(metadata.getUid())) {
            return ORIGINAL;
        }
        var names = new ResourceNames(metadata.getNamespace(), metadata.getName());
        var namespace =
                NamespaceId.of(client.namespaces().withName(names.namespace()).require());
        List<PersistentVolumeClaim> pvcs = client
                .persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withLabel(Labels.ENSEMBLE, names.ensemble())
                .list()
                .getItems()
                .stream()
                .filter(pvc -> Labels.memberId(pvc, names::pvc).isPresent()
                        && Labels.annotation(pvc, Labels.REMOVED).isEmpty())
                .toList();
        return new Provenance(
                pvcs.stream().anyMatch(namespace::isRecordedOn),
                Copy.of(names, namespace, pvcs).orElse(null));
    }
}
