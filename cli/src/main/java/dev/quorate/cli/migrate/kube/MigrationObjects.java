package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Builds and deletes the Kubernetes objects that support the migration Job: the state ConfigMap, RBAC objects, alias
 * Services and policies. It runs in the kubectl plugin, with the user's permissions.
 */
record MigrationObjects(KubernetesClient client, MigrationNames names) {
    /** Returns all that a new migration creates, but the Job. The state comes first, so that an abort finds the rest. */
    List<HasMetadata> build(MigrationPlan plan, MigrationPolicies policies, List<String> advice) {
        var objects = new ArrayList<HasMetadata>();
        objects.add(MigrationState.initial(client, names, plan, advice));
        objects.addAll(new BridgeJob(names, plan).access());
        var routes = new Routes(names, plan.source());
        plan.source().pods().forEach(pod -> objects.add(routes.alias(pod)));
        objects.addAll(policies.forBridge());
        objects.addAll(policies.forClients());
        if (plan.guarded()) {
            objects.addAll(AdmissionGuard.objects(
                    names, plan, client.namespaces().withName(names.namespace()).require()));
        }
        return objects;
    }

    /** Fails if an object of another owner has one of the names. */
    void requireFreeNames(List<HasMetadata> objects) {
        for (HasMetadata object : objects) {
            HasMetadata live = client.resource(object).get();
            if (live != null && !isOurs(live)) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "The migration needs the name of the " + object.getKind() + " "
                                + object.getMetadata().getName() + ", which is taken");
            }
        }
    }

    private boolean isOurs(HasMetadata object) {
        return names.ensemble().equals(object.getMetadata().getLabels().get(MigrationNames.MIGRATED_TO));
    }

    boolean hasJob() {
        Job job = job().get();
        return job != null && isOurs(job) && !job.isMarkedForDeletion();
    }

    /** Returns when the Job's Pod has terminated. A bridge that runs gets SIGTERM, and aborts. */
    void deleteJob() {
        Job job = job().get();
        if (job != null && isOurs(job)) {
            job().withPropagationPolicy(DeletionPropagation.FOREGROUND).delete();
            job().waitUntilCondition(Objects::isNull, 2 * BridgeJob.TERMINATION_GRACE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private Resource<Job> job() {
        return client.batch().v1().jobs().withName(names.bridge());
    }

    /** Deletes what only the bridge needed. */
    void deleteBridge(MigrationPlan plan) {
        deleteJob();
        new BridgeJob(names, plan)
                .access()
                .reversed()
                .forEach(object -> client.resource(object).delete());
        deletePolicies(names.bridgeLabels());
    }

    /** Stops the old names from resolving to the aliases, after ZooKeeper was restored. */
    void deleteNames() {
        client.discovery()
                .v1()
                .endpointSlices()
                .withLabels(Map.of(MigrationNames.MIGRATED_TO, names.ensemble(), Routes.MANAGED_BY, Routes.MANAGER))
                .delete();
    }

    /** Deletes the rest, after ZooKeeper was left unchanged or was restored. */
    void deleteAll(MigrationPlan plan) {
        if (plan.guarded()) {
            AdmissionGuard.delete(client, names);
        }
        plan.source()
                .pods()
                .forEach(pod -> client.services().withName(names.alias(pod)).delete());
        deletePolicies(Map.of(MigrationNames.MIGRATED_TO, names.ensemble()));
        client.configMaps().withName(names.bridge()).delete();
    }

    private void deletePolicies(Map<String, String> labels) {
        client.network().v1().networkPolicies().withLabels(labels).delete();
    }
}
