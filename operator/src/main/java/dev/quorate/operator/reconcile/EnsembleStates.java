package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.cache.PolicyCache;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.reconcile.shared.SharedEnsemble;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Holds the {@link EnsembleState} of each Ensemble by uid, so a new one of the same name inherits nothing. Thread-safe. */
public final class EnsembleStates {
    private final KubernetesClient client;
    private final AdminClients admin;
    private final PolicyCache policies;
    private final LongSupplier clockMs;
    private final Map<String, EnsembleState> byUid = new ConcurrentHashMap<>();
    /** The Ensemble that was last reconciled under each name. Other reconcilers may see an older or a newer one. */
    private final Map<ResourceNames, EnsembleState> byName = new ConcurrentHashMap<>();

    private final List<Consumer<ResourceNames>> sharedListeners = new CopyOnWriteArrayList<>();
    private volatile boolean backupsAvailable = true;

    EnsembleStates(KubernetesClient client, AdminClients admin, boolean allNamespaces, LongSupplier clockMs) {
        this.policies = new PolicyCache(client, allNamespaces, clockMs);
        this.client = client;
        this.admin = admin;
        this.clockMs = clockMs;
    }

    /** Returns the state of an Ensemble, and creates it if there is none. */
    public EnsembleState of(Ensemble ensemble) {
        var metadata = ensemble.getMetadata();
        return byUid.computeIfAbsent(
                metadata.getUid(), uid -> create(uid, new ResourceNames(metadata.getNamespace(), metadata.getName())));
    }

    private EnsembleState create(String uid, ResourceNames names) {
        return new EnsembleState(
                uid,
                names,
                new MemberStateTimers(),
                new StepBackoff(),
                new SecretCache(this::readSecret, clockMs),
                new OptionalObjectReader(client, policies, clockMs),
                new EnsembleMetrics.Series(),
                admin.register(),
                new RivalOperator(),
                new BackupHealth(this::areBackupsAvailable),
                new SharedEnsemble(client, () -> sharedListeners.forEach(listener -> listener.accept(names))));
    }

    private Optional<Secret> readSecret(String namespace, String name) {
        return Optional.ofNullable(
                client.secrets().inNamespace(namespace).withName(name).get());
    }

    /** Like {@link #of}, and drops a predecessor of the same name. A watch that was interrupted reports no deletion of it. */
    EnsembleState activate(Ensemble ensemble) {
        EnsembleState state = of(ensemble);
        EnsembleState before = byName.put(state.names(), state);
        if (before != null && !before.equals(state)) {
            drop(before);
        }
        return state;
    }

    public Optional<EnsembleState> find(Ensemble ensemble) {
        return Optional.ofNullable(byUid.get(ensemble.getMetadata().getUid()));
    }

    /** Returns the state of the Ensemble that was last reconciled under this name. */
    public Optional<EnsembleState> named(ResourceNames names) {
        return Optional.ofNullable(byName.get(names));
    }

    Stream<EnsembleMetrics.Series> metrics() {
        return byName.values().stream().map(EnsembleState::metrics);
    }

    /** Returns the {@code spec.commonLabels} of the last reconciliation. */
    public Map<String, String> commonLabels(ResourceNames names) {
        return named(names).map(state -> state.metrics().commonLabels()).orElse(Map.of());
    }

    /** Frees the name too, which a predecessor may hold. If a successor does, its next reconciliation takes it again. */
    void onDeleted(Ensemble ensemble) {
        EnsembleState state = of(ensemble);
        Optional.ofNullable(byName.remove(state.names())).ifPresent(EnsembleState::release);
        drop(state);
    }

    void drop(EnsembleState state) {
        byUid.remove(state.uid(), state);
        byName.remove(state.names(), state);
        state.release();
    }

    /** Calls the listener when what an ensemble's tenants depend on has changed. */
    public void onSharedChange(Consumer<ResourceNames> listener) {
        sharedListeners.add(listener);
    }

    /** Records that this operator runs no Jobs at all. */
    public void reportBackupsUnavailable() {
        backupsAvailable = false;
    }

    boolean areBackupsAvailable() {
        return backupsAvailable;
    }
}
