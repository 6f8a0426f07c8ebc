package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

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

    /**
     * Points the old names of a complete migration to this namespace's aliases, which have other cluster IPs after a
     * restore. A Service that was deleted, or has lost the migration's label, gets no names.
     */
    void repairNames(MigrationState state, Terminal terminal) {
        var routes = new Routes(names, state.plan().source());
        Map<String, String> addresses =
                client.services().withLabel(MigrationNames.MIGRATED_TO, names.ensemble()).list().getItems().stream()
                        .filter(service -> service.getSpec().getClusterIP() != null)
                        .collect(Collectors.toMap(
                                service -> service.getMetadata().getName(),
                                service -> service.getSpec().getClusterIP()));
        for (String service : state.plan().headlessServices()) {
            for (ZooKeeperPod pod : state.plan().source().pods()) {
                String address = addresses.get(names.alias(pod));
                if (address != null
                        && addresses.containsKey(service)
                        && repair(
                                routes.name(service, state.originalService(service), pod.name(), address), terminal)) {
                    terminal.note(
                            "Pointed the name " + pod.name() + "." + service + " to the Ensemble " + names.ensemble());
                }
            }
        }
    }

    /** Returns whether the name was missing or led elsewhere. A slice from before 0.7.0 lacks only a label. */
    private boolean repair(EndpointSlice wanted, Terminal terminal) {
        EndpointSlice live = client.resource(wanted).get();
        boolean broken = live == null || !live.getEndpoints().equals(wanted.getEndpoints());
        try {
            Patches.apply(client, wanted);
        } catch (KubernetesClientException e) {
            if (broken) {
                throw e;
            }
            terminal.note("Warning: Cannot label the EndpointSlice "
                    + wanted.getMetadata().getName() + ": "
                    + KubernetesErrors.explain(e).getMessage());
        }
        return broken;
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
