package dev.quorate.operator.plan.tenant;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.admin.TenantSpec;
import dev.quorate.crds.BindingStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleTenantSpec.DeletionPolicy;
import dev.quorate.crds.EnsembleTenantStatus;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.plan.tenant.TenantListing.Entry;
import dev.quorate.operator.plan.tenant.TenantState.Served;
import dev.quorate.operator.plan.tenant.TenantStep.Report;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the next step for an EnsembleTenant. When none is left, the ensemble accepts exactly the passwords in the
 * Secret that this resource owns.
 *
 * <p>A resource has a finalizer only if its data is to be deleted. With {@code watch.namespaces}, deleting a namespace
 * also deletes the operator's Role there, so a finalizer could hold the namespace forever. Access is revoked without
 * one, from the ensemble's own list of tenants.
 */
public final class TenantPlanner {
    private TenantPlanner() {}

    /** @param newPassword a random password, in case one is needed */
    public static TenantStep plan(TenantState state, String newPassword) {
        if (state.secret() != null && state.secret().isCopiedFor(state.name())) {
            return new TenantStep.DeleteCopiedSecret(state.secret());
        }
        boolean deleting = state.metadata().getDeletionTimestamp() != null;
        if (hasFinalizer(state) && state.spec().deletionPolicy() == DeletionPolicy.Retain) {
            return new TenantStep.RemoveFinalizer();
        }
        if (deleting && !hasFinalizer(state)) {
            return new Report(TenantReason.Deleting, "The resource is being deleted, which revokes its access");
        }
        Optional<Report> denial = denial(state);
        if (denial.isPresent()) {
            if (deleting) {
                return new TenantStep.SkipDeletion(new Report(
                        denial.get().reason(),
                        "No data was deleted. " + denial.get().message()));
            }
            // A namespace that is not allowed must not be able to lock a tenant by choosing its name.
            return denial.get().reason() == TenantReason.NamespaceRecreated || state.hasValidPassword()
                    ? afterLocking(state, denial.get())
                    : denial.get();
        }
        TenantGrants grants = Objects.requireNonNull(state.grants());
        Served served = state.served();
        if (served == null) {
            return unavailable(state, deleting);
        }
        if (deleting) {
            return state.entry().isPresent() ? new TenantStep.DeleteData() : new TenantStep.RemoveFinalizer();
        }
        if (state.secret() != null && state.ownSecret().isEmpty()) {
            return afterLocking(
                    state,
                    new Report(
                            TenantReason.ForeignObject,
                            "Secret " + state.name().secret() + " exists, and does not belong to this resource. The"
                                    + " operator does not modify it. Give this resource another name, or ask the owner of the Secret to remove it"));
        }
        return obstacle(state, grants, served).orElseGet(() -> provide(state, grants, served, newPassword));
    }

    /** Returns the passwords that a restored ensemble may accept for the resource. It needs no member. */
    public static Optional<IssuedPasswords.Entry> issuedPasswords(TenantState state) {
        String user = state.name().user();
        return state.ownSecret()
                .filter(secret -> state.metadata().getDeletionTimestamp() == null
                        && denial(state).isEmpty())
                .map(secret -> hashes(user, secret))
                .filter(hashes -> !hashes.isEmpty())
                .map(hashes -> new IssuedPasswords.Entry(user, state.namespaceUid(), hashes));
    }

    private static List<String> hashes(String user, TenantSecret secret) {
        return secret.passwords().stream()
                .map(password -> TenantSpec.passwordHash(user, password))
                .toList();
    }

    private static boolean hasFinalizer(TenantState state) {
        return state.metadata().getFinalizers().contains(Labels.DELETE_DATA);
    }

    /** Adds what a team must know if the operator's access to a namespace goes with that namespace. */
    public static Report withFinalizerAdvice(TenantState state, Report report) {
        TenantName name = state.name();
        return hasFinalizer(state) && denial(state).isEmpty()
                ? new Report(
                        report.reason(),
                        report.message()
                                + ". Delete this resource before its namespace. Otherwise its data stays, and the"
                                + " finalizer " + Labels.DELETE_DATA + " holds the namespace until you run: kubectl -n "
                                + name.namespace() + " patch ensembletenant " + name.name()
                                + " --type=merge -p '{\"metadata\":{\"finalizers\":null}}'")
                : report;
    }

    /** Says why the resource has no right to the tenant of its name. */
    private static Optional<Report> denial(TenantState state) {
        String ensemble = "Ensemble " + state.spec().ensemble();
        String namespace = state.name().namespace();
        TenantGrants grants = state.grants();
        if (grants == null) {
            return Optional.of(new Report(
                    TenantReason.EnsembleNotFound,
                    "There is no " + ensemble + " in the namespaces that this operator watches"));
        }
        if (!grants.allows(namespace)) {
            return Optional.of(new Report(
                    TenantReason.NamespaceNotAllowed,
                    ensemble + " does not list namespace " + namespace
                            + " in spec.tenants.namespaces"
                            + (grants.spec().namespaceSelector() == null
                                    ? ". "
                                    : ", and its spec.tenants.namespaceSelector does not match the namespace's labels. ")
                            + (state.metadata().getLabels().containsKey(Labels.RESTORED_BY_VELERO)
                                    ? "This resource was restored, and may still name the original. Create it again with the Ensemble that it should use"
                                    : "Ask its owner to add it")));
        }
        return TenantOwners.objection(state, grants).map(why -> new Report(TenantReason.NamespaceRecreated, why));
    }

    /** A password that the ensemble still accepts belongs to an earlier resource of this name. */
    private static TenantStep afterLocking(TenantState state, Report report) {
        return state.entry()
                .filter(entry -> !entry.spec().passwordHashes().isEmpty())
                .<TenantStep>map(entry -> new TenantStep.SetTenant(entry.spec().locked()))
                .orElse(report);
    }

    private static Report unavailable(TenantState state, boolean deleting) {
        String cause = "no member of Ensemble " + state.spec().ensemble() + " responds";
        return deleting
                ? new Report(
                        TenantReason.Deleting,
                        "The data cannot be deleted while " + cause
                                + ". To keep the data instead, set spec.deletionPolicy to Retain")
                : new Report(TenantReason.EnsembleUnavailable, "The tenant is not checked or changed while " + cause);
    }

    private static Optional<TenantStep> obstacle(TenantState state, TenantGrants grants, Served served) {
        if (served.level() < TenantState.REQUIRED_LEVEL) {
            return Optional.of(new Report(
                    TenantReason.LevelTooLow,
                    "Tenants need feature level " + TenantState.REQUIRED_LEVEL + ", and Ensemble "
                            + state.spec().ensemble() + " is at " + served.level() + ". Its condition Ready says why"));
        }
        String namespace = state.name().namespace();
        List<String> existing = served.listing().tenants().keySet().stream()
                .flatMap(user -> TenantName.ofUser(user).stream())
                .filter(other -> other.namespace().equals(namespace))
                .map(TenantName::name)
                .toList();
        if (state.entry().isEmpty() && existing.size() >= grants.spec().maxPerNamespace()) {
            return Optional.of(new Report(
                    TenantReason.TooManyTenants,
                    "This namespace has reached spec.tenants.maxPerNamespace of Ensemble "
                            + state.spec().ensemble() + ". Delete one of these tenants with deletionPolicy Delete: "
                            + String.join(", ", existing)));
        }
        return TenantOwners.record(state, grants)
                .or(() -> state.spec().deletionPolicy() == DeletionPolicy.Delete && !hasFinalizer(state)
                        ? Optional.of(new TenantStep.AddFinalizer())
                        : Optional.empty());
    }

    private static TenantStep provide(TenantState state, TenantGrants grants, Served served, String newPassword) {
        Optional<TenantSpec> present = state.entry().map(Entry::spec);
        String path = present.map(TenantSpec::path).orElse(state.name().defaultPath());
        var limits = EffectiveLimits.of(state.spec().limits(), grants.spec().maxLimits());
        TenantSecret stored = state.ownSecret().orElseGet(() -> TenantSecret.empty(state.metadata()));
        TenantSecret secret = stored.withConnection(state.name(), state.ensemble(), path, served.tls());
        boolean rotating = secret.passwords().size() > 1;
        Optional<String> request = TenantSecret.rotation(state.metadata());
        boolean requested = request.isPresent()
                && !request.equals(TenantSecret.rotation(secret.secret().getMetadata()));
        if (secret.value(TenantSecret.PASSWORD).isEmpty() || (requested && !rotating)) {
            TenantSecret issued = secret.withNewPassword(newPassword, request.orElse(null));
            return new TenantStep.IssuePassword(definition(state, path, issued, limits), issued);
        }
        TenantSpec wanted = definition(state, path, secret, limits);
        if (!present.equals(Optional.of(wanted))) {
            return new TenantStep.SetTenant(wanted);
        }
        Duration unused = state.previousPasswordUnused();
        if (rotating && unused != null && unused.toSeconds() >= state.spec().passwordOverlapSeconds()) {
            return new TenantStep.WriteSecret(secret.withoutPreviousPassword());
        }
        if (!secret.data().equals(stored.data())
                || !stored.secret().getMetadata().getLabels().containsKey(Labels.NOT_IN_BACKUPS)) {
            return new TenantStep.WriteSecret(secret);
        }
        if (served.tls() == null) {
            return new Report(
                    TenantReason.EnsembleUnavailable,
                    "Ensemble " + state.spec().ensemble() + " has not published its CA, so Secret "
                            + state.name().secret() + " may not have it");
        }
        return rotating ? rotation(state, requested) : active(state, limits);
    }

    /** Keeps the identities that an administrator has added, such as a client certificate. */
    private static TenantSpec definition(TenantState state, String path, TenantSecret secret, EffectiveLimits limits) {
        String user = state.name().user();
        return new TenantSpec(
                        user,
                        path,
                        state.entry().map(entry -> entry.spec().identities()).orElse(List.of()),
                        hashes(user, secret),
                        limits.limits())
                .withOwner(state.namespaceUid());
    }

    private static Report rotation(TenantState state, boolean anotherRequested) {
        return new Report(
                TenantReason.RotatingCredentials,
                "Secret " + state.name().secret() + " has a new password. "
                        + (state.previousPasswordUnused() == null
                                ? "A connection still uses the previous one, or a member does not respond. Restart the application"
                                : "The previous one is revoked when it has been unused for "
                                        + state.spec().passwordOverlapSeconds() + " seconds")
                        + (anotherRequested ? ". The next rotation starts after this one" : ""));
    }

    private static Report active(TenantState state, EffectiveLimits limits) {
        return limits.capped().isEmpty()
                ? new Report(
                        TenantReason.Active,
                        "Connect with Secret " + state.name().secret())
                : new Report(
                        TenantReason.LimitsCapped,
                        "Ensemble " + state.spec().ensemble() + " allows less than spec.limits asks for: "
                                + String.join(", ", limits.capped()));
    }

    /** Returns the status for a report. It shows nothing of a tenant to which the resource has no right. */
    public static EnsembleTenantStatus status(
            TenantState state, Report report, @Nullable EnsembleTenantStatus before, Instant now) {
        long generation = state.metadata().getGeneration();
        Condition.Status ready = report.reason().ready();
        var conditions = new ArrayList<Condition>();
        conditions.add(new Condition(
                "Ready",
                ready,
                report.reason().name(),
                report.message(),
                since(before, "Ready", ready, now),
                generation));
        if (denial(state).isEmpty()) {
            LimitWarning.of(state, since(before, LimitWarning.TYPE, Condition.Status.True, now))
                    .ifPresent(conditions::add);
            CaWarning.of(state, since(before, CaWarning.TYPE, Condition.Status.True, now))
                    .ifPresent(conditions::add);
        }
        Optional<Entry> entry = state.entry().filter(found -> denial(state).isEmpty());
        return new EnsembleTenantStatus(
                generation,
                conditions,
                state.ownSecret()
                        .map(own -> new BindingStatus(state.name().secret()))
                        .orElse(null),
                entry.map(found -> found.spec().path()).orElse(null),
                entry.map(found -> EffectiveLimits.toStatus(found.spec().limits()))
                        .orElse(null),
                entry.map(Entry::usage).orElse(null));
    }

    private static String since(
            @Nullable EnsembleTenantStatus before, String type, Condition.Status status, Instant now) {
        return Stream.ofNullable(before)
                .flatMap(old -> old.conditions().stream())
                .filter(old -> old.type().equals(type) && old.status() == status && old.observedGeneration() > 0)
                .map(Condition::lastTransitionTime)
                .findFirst()
                .orElse(now.toString());
    }
}
