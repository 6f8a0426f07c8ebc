package dev.quorate.operator;

import dev.quorate.crds.EnsembleBackup;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Checks whether the operator has the image, the CRD and the permissions that backups need. */
final class BackupSupport {
    private static final List<Class<? extends HasMetadata>> KINDS =
            List.of(EnsembleBackup.class, Job.class, CronJob.class);
    private static final Logger LOG = LoggerFactory.getLogger(BackupSupport.class);

    private BackupSupport() {}

    /** @param namespaces the watched namespaces, or empty for all */
    static boolean isAvailable(KubernetesClient client, Set<String> namespaces, String toolsImage) {
        if (toolsImage.isEmpty()) {
            LOG.info("Backups and restores are off, because QUORATE_TOOLS_IMAGE is not set");
            return false;
        }
        return KINDS.stream()
                .allMatch(kind -> OptionalKinds.canList(client, namespaces, kind, "Backups and restores", Level.WARN));
    }
}
