package dev.quorate.operator.reconcile.shared;

import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.act.TenantCommands;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.desired.tls.TlsObjects;
import dev.quorate.operator.plan.state.CaSwitch;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.ObservedHealth;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.tenant.RestoredCredentials;
import dev.quorate.operator.plan.tenant.TenantGrants;
import dev.quorate.operator.plan.tls.TlsProgress;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The last observation of a running Ensemble, if it has or had tenants, or was just restored. Thread-safe. */
public final class SharedEnsemble {
    /** A settled ensemble is reconciled every 30 seconds. If that keeps failing, its Pods' addresses are not trusted. */
    private static final Duration MAX_AGE = Duration.ofMinutes(2);

    /**
     * The part of an observation on which the tenants depend.
     *
     * @param tls the {@link TenantSecret#TLS_KEYS} of the binding Secret, or null while that lacks the CA of an ensemble with TLS
     */
    public record Facts(
            String uid,
            TenantGrants grants,
            int level,
            @Nullable Map<String, String> tls,
            @Nullable CaSwitch caSwitch) {}

    /**
     * An ensemble that has a member in sync.
     *
     * @param problems those that name a tenant. They are no facts, so that one tenant's load reconciles no other tenant
     */
    public record Shared(Facts facts, List<Problem> problems, TenantCommands commands, Instant at) {}

    private final KubernetesClient client;
    private final Runnable onChange;
    private volatile @Nullable Shared last;
    /** Replacing an Ensemble can remove its grants and its annotations at once. Its tenants must still be revoked. */
    private volatile boolean everShared;

    /** The uid of the last PVC that was restored from a backup, and of the last whose tenants have been reviewed. */
    private volatile String restoredPvc = "";

    private volatile String reviewedPvc = "";

    /** @param onChange called when the observation appears or disappears, or its {@link Facts} change */
    public SharedEnsemble(KubernetesClient client, Runnable onChange) {
        this.client = client;
        this.onChange = onChange;
    }

    /** Returns the observation, unless it is too old. */
    public Optional<Shared> get(Instant now) {
        return Optional.ofNullable(last)
                .filter(shared -> shared.at.plus(MAX_AGE).isAfter(now));
    }

    /** Takes note that the Ensemble may have tenants, whatever its spec says now. */
    public void markShared() {
        everShared = true;
    }

    public boolean wasShared() {
        return everShared;
    }

    /** Whether the credentials that a restore has brought back are still to be reported. */
    public boolean awaitsRestoreReview() {
        return !restoredPvc.equals(reviewedPvc);
    }

    public void finishRestoreReview() {
        reviewedPvc = restoredPvc;
    }

    /** Takes note of a reconciliation. */
    public void report(Ensemble ensemble, ObservedState observed, AdminClients admin, Instant now) {
        ResourceNames names = observed.names();
        var grants = TenantGrants.of(ensemble.getSpec().tenants(), ensemble.getMetadata());
        RestoredCredentials.freshlyRestoredPvc(observed)
                .filter(uid -> !uid.equals(restoredPvc))
                .ifPresent(uid -> {
                    dropObservation(); // it is of the replaced members
                    restoredPvc = uid;
                });
        if (!grants.isEmpty()) {
            markShared();
        } else if (!wasShared() && !awaitsRestoreReview()) {
            dropObservation();
            return;
        }
        List<AdminClients.Endpoint> members = observed.pods().values().stream()
                .filter(pod -> observed.isInSync(pod.id()))
                .flatMap(pod -> MemberContacts.of(pod).stream())
                .map(contact -> admin.of(contact.podUid(), contact.ip()))
                .toList();
        if (members.isEmpty()) {
            dropObservation();
            return;
        }
        int level = observed.freshReports().stream()
                .filter(MemberReport::inSync)
                .mapToInt(report -> report.committed().level())
                .max()
                .orElseThrow();
        var facts = new Facts(
                ensemble.getMetadata().getUid(),
                grants,
                level,
                tls(observed).orElse(null),
                TlsProgress.caSwitch(observed).orElse(null));
        Shared before = last;
        boolean all = members.size() == observed.pods().size();
        TenantCommands commands = before != null && before.commands.asks(members, all)
                ? before.commands
                : new TenantCommands(client, names, members, all);
        List<Problem> problems = ObservedHealth.of(observed).problems().stream()
                .filter(problem -> problem.tenant() != null)
                .toList();
        last = new Shared(facts, problems, commands, now);
        if (before == null || !before.facts.equals(facts)) {
            onChange.run();
        }
    }

    private static Optional<Map<String, String>> tls(ObservedState observed) {
        if (!ObservedTls.publishesCa(observed)) {
            return Optional.of(Map.of());
        }
        return ObservedTls.secret(observed, observed.names().binding())
                .filter(binding -> observed.owner().controls(binding.getMetadata()))
                .filter(binding -> binding.getData().containsKey(TlsObjects.CA))
                .map(binding -> binding.getData().entrySet().stream()
                        .filter(entry -> TenantSecret.TLS_KEYS.contains(entry.getKey()))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    public void dropObservation() {
        if (last != null) {
            last = null;
            onChange.run();
        }
    }
}
