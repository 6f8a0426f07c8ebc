package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores a migration's plan, its phase and ZooKeeper's original objects in a ConfigMap, so that any later process can
 * finish or undo it. Each fact is written before the change that it describes. Only one Pod of the migration Job runs
 * at a time, so the copy in memory is current.
 */
final class MigrationState {
    private static final String PLAN = "plan";
    private static final String ADVICE = "advice";
    private static final String PHASE = "phase";
    private static final String STATEFUL_SET = "statefulSet";
    private static final String SERVICE = "service.";
    private static final String UNDONE = "undone";
    private static final String STOPPED = "stopped.";
    private static final String HELD = "held.";

    enum Phase {
        /** ZooKeeper's objects are as their owner made them. */
        UNTOUCHED,
        /** The originals are saved, and the objects may have been changed. */
        CHANGING,
        /** The StatefulSet is deleted, and clients resolve the old names to the alias Services. */
        PREPARED,
        /** The migration is complete. */
        RETIRED;

        boolean isSettled() {
            return this == UNTOUCHED || this == RETIRED;
        }
    }

    private final KubernetesSerialization json;
    private final Resource<ConfigMap> resource;
    private final MigrationPlan plan;
    private Map<String, String> data;

    private MigrationState(KubernetesSerialization json, Resource<ConfigMap> resource, Map<String, String> data) {
        this.json = json;
        this.resource = resource;
        this.data = data;
        this.plan = json.unmarshal(data.get(PLAN), MigrationPlan.class);
    }

    static ConfigMap initial(KubernetesClient client, MigrationNames names, MigrationPlan plan, List<String> advice) {
        return new ConfigMapBuilder()
                .withMetadata(names.metadata(names.bridge()))
                .addToData(PLAN, client.getKubernetesSerialization().asJson(plan))
                .addToData(ADVICE, String.join("\n", advice))
                .addToData(PHASE, Phase.UNTOUCHED.name())
                .build();
    }

    /** Returns null if no migration to this Ensemble was started. */
    static @Nullable MigrationState read(KubernetesClient client, MigrationNames names) {
        Resource<ConfigMap> resource = client.configMaps().withName(names.bridge());
        ConfigMap found = resource.get();
        if (found == null) {
            return null;
        }
        if (!found.getData().keySet().containsAll(List.of(PLAN, PHASE))) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The migration needs the name of the ConfigMap " + names.bridge() + ", which is taken");
        }
        return new MigrationState(client.getKubernetesSerialization(), resource, found.getData());
    }

    MigrationPlan plan() {
        return plan;
    }

    /** Returns what the plugin has found out about ZooKeeper's {@link Managers}. Plugins before 0.4.0 store nothing. */
    List<String> advice() {
        return data.getOrDefault(ADVICE, "").lines().toList();
    }

    Phase phase() {
        return Phase.valueOf(Objects.requireNonNull(data.get(PHASE)));
    }

    void setPhase(Phase phase) {
        write(Map.of(PHASE, phase.name()));
    }

    void saveOriginals(StatefulSet statefulSet, List<Service> services) {
        var changes = new HashMap<String, String>();
        changes.put(STATEFUL_SET, json.asJson(statefulSet));
        services.forEach(
                service -> changes.put(SERVICE + service.getMetadata().getName(), json.asJson(service.getSpec())));
        changes.put(PHASE, Phase.CHANGING.name());
        write(changes);
    }

    StatefulSet originalStatefulSet() {
        return json.unmarshal(data.get(STATEFUL_SET), StatefulSet.class);
    }

    ServiceSpec originalService(String name) {
        return json.unmarshal(data.get(SERVICE + name), ServiceSpec.class);
    }

    /** Returns the uid of the Pod that the bridge deleted gracefully, or whose container it holds, under this name, or null. */
    @Nullable
    String stoppedUid(ZooKeeperPod pod) {
        return data.get(STOPPED + pod.name());
    }

    void setStopped(ZooKeeperPod pod, String uid) {
        write(Map.of(STOPPED + pod.name(), uid));
    }

    /** Returns the latest {@link HeldContainers#proof} for the Pod, or null. */
    @Nullable
    String holdProof(ZooKeeperPod pod) {
        return data.get(HELD + pod.name());
    }

    void setHoldProof(ZooKeeperPod pod, String proof) {
        write(Map.of(HELD + pod.name(), proof));
    }

    /** Records that everything was undone. */
    void reset() {
        var changes = new HashMap<String, @Nullable String>();
        data.keySet().stream()
                .filter(key -> !key.equals(PLAN) && !key.equals(ADVICE))
                .forEach(key -> changes.put(key, null));
        changes.put(PHASE, Phase.UNTOUCHED.name());
        changes.put(UNDONE, "true");
        write(changes);
    }

    /** Returns whether changes were made and undone, so that clients may have cached the addresses of the aliases. */
    boolean wasUndone() {
        return data.containsKey(UNDONE);
    }

    private void write(Map<String, ? extends @Nullable String> changes) {
        data = Patches.merge(resource, Map.of("data", changes)).getData();
    }
}
