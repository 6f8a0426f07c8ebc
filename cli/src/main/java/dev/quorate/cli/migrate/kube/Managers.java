package dev.quorate.cli.migrate.kube;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Detects whether an operator, Helm, Argo CD or Flux manages ZooKeeper's StatefulSet and could create it again after
 * the migration. It returns advice on how to stop each.
 */
final class Managers {
    private Managers() {}

    /** @param guarded whether the admission policy denies what these tools would do */
    static List<String> describe(StatefulSet statefulSet, boolean guarded) {
        ObjectMeta metadata = statefulSet.getMetadata();
        var marks = new HashMap<>(metadata.getLabels());
        marks.putAll(metadata.getAnnotations());
        var found = new ArrayList<String>();
        for (OwnerReference owner : metadata.getOwnerReferences()) {
            found.add("The " + owner.getKind() + " " + owner.getName() + " owns the StatefulSet, and its operator "
                    + (guarded ? "will try to create it again." : "creates it again: stop that operator first.")
                    + " Delete the " + owner.getKind() + " once the migration is complete.");
        }
        String release = marks.get("meta.helm.sh/release-name");
        if (release != null) {
            found.add("The Helm release " + release + " holds the StatefulSet. 'helm upgrade' and 'helm rollback' would"
                    + " create it again, and 'helm uninstall' would delete the Services. After the migration, upgrade"
                    + " the release with the value that turns ZooKeeper off, such as zookeeper.enabled=false. If the"
                    + " release holds nothing but ZooKeeper, leave it as it is.");
        }
        String application =
                marks.getOrDefault("argocd.argoproj.io/tracking-id", marks.get("argocd.argoproj.io/instance"));
        if (application != null
                || metadata.getManagedFields().stream()
                        .anyMatch(entry -> "argocd-controller".equals(entry.getManager()))) {
            found.add("Argo CD"
                    + (application == null ? "" : " (application " + application.split(":", 2)[0] + ")")
                    + " would create the StatefulSet again. Turn off automatic sync before the migration, and remove"
                    + " ZooKeeper from Git after it.");
        }
        String flux = marks.getOrDefault("helm.toolkit.fluxcd.io/name", marks.get("kustomize.toolkit.fluxcd.io/name"));
        if (flux != null) {
            found.add("Flux (" + flux + ") would create the StatefulSet again. Suspend it before the migration, and"
                    + " remove ZooKeeper from Git after it.");
        }
        if (found.isEmpty()) {
            found.add(
                    "Applying ZooKeeper's manifests again would create the StatefulSet again. Remove them after the migration.");
        }
        return found;
    }
}
