package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientTimeoutException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Turns the Ensemble's default NetworkPolicy off for ZooKeeper's clients, and on again after an abort. */
record DefaultPolicySwitch(KubernetesClient client, MigrationNames names) {
    private static final String KEY = EnsembleNames.CLIENT_NAMESPACES_ANNOTATION;
    private static final int WAIT_SECONDS = 120;

    String describe() {
        return "ZooKeeper admits clients from other namespaces, so the Ensemble gets * in its annotation " + KEY
                + ", which removes the NetworkPolicy " + policy() + ". Add the annotation to its manifest too";
    }

    /** Returns when the operator has deleted the policy. The listed namespaces stay, for an abort. */
    void turnOff() {
        String listed = ensemble().require().getMetadata().getAnnotations().getOrDefault(KEY, "");
        if (!listed.contains("*")) {
            annotate(listed.isBlank() ? "*" : listed + ",*");
        }
        try {
            client.network()
                    .v1()
                    .networkPolicies()
                    .withName(policy())
                    .waitUntilCondition(Objects::isNull, WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (KubernetesClientTimeoutException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "The operator has not deleted the NetworkPolicy " + policy() + " within " + WAIT_SECONDS
                            + " s. ZooKeeper is unchanged. Check the Ensemble's status, and run this command again",
                    e);
        }
    }

    /** The managed fields tell whether the migration was the annotation's last writer. */
    void restore() {
        Ensemble ensemble = ensemble().get();
        ObjectMeta metadata = ensemble == null ? new ObjectMeta() : ensemble.getMetadata();
        if (metadata.getManagedFields().stream().anyMatch(entry -> Patches.MANAGER.equals(entry.getManager()))) {
            String listed = metadata.getAnnotations().getOrDefault(KEY, "").replaceFirst(",?\\*$", "");
            annotate(listed.isEmpty() ? null : listed);
        }
    }

    private void annotate(@Nullable String value) {
        var patch = Map.of("metadata", Map.of("annotations", Collections.singletonMap(KEY, value)));
        ensemble()
                .patch(
                        new PatchContext.Builder()
                                .withPatchType(PatchType.JSON_MERGE)
                                .withFieldManager(Patches.MANAGER)
                                .build(),
                        Patches.json(patch));
    }

    private Resource<Ensemble> ensemble() {
        return client.resources(Ensemble.class).withName(names.ensemble());
    }

    private String policy() {
        return EnsembleNames.defaultNetworkPolicy(names.ensemble());
    }
}
