package dev.quorate.cli.migrate.kube;

import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.Map;

/** The names and labels of the objects that a migration to this Ensemble creates or selects. */
record MigrationNames(String namespace, String ensemble) {
    /** Label on the objects that a migration creates or takes over: the Ensemble's name. */
    static final String MIGRATED_TO = "quorate.dev/migrated-to";

    /** The name of the Job, its ServiceAccount, Role and RoleBinding, and of the ConfigMap with the state. */
    String bridge() {
        return ensemble + "-migration";
    }

    /** The user that the API server sees in the bridge's requests. */
    String bridgeUser() {
        return "system:serviceaccount:" + namespace + ":" + bridge();
    }

    /** The Service whose cluster IP an old server's DNS name resolves to. */
    String alias(ZooKeeperPod server) {
        return ensemble + "-alias-" + server.ordinal();
    }

    /** The EndpointSlice that publishes one host name in a headless Service. */
    String slice(String service, String hostname) {
        return service + ".quorate." + hostname;
    }

    /** The name of the ValidatingAdmissionPolicy and of its binding, which have no namespace. */
    String admissionPolicy() {
        return "quorate-migration." + namespace + "." + ensemble;
    }

    Map<String, String> memberLabels() {
        return EnsembleNames.memberLabels(ensemble);
    }

    Map<String, String> bridgeLabels() {
        return Map.of("app.kubernetes.io/component", "migration", MIGRATED_TO, ensemble);
    }

    /** Nothing is owned by the Ensemble: the old names must survive if it is deleted and created again. */
    ObjectMeta metadata(String name) {
        return new ObjectMetaBuilder()
                .withName(name)
                .withNamespace(namespace)
                .addToLabels(MIGRATED_TO, ensemble)
                .build();
    }
}
