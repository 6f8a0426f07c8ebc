package dev.quorate.operator.plan.objects;

import dev.quorate.operator.desired.meta.Copy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.NamespaceId;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.plan.membership.AddressRules;
import dev.quorate.operator.plan.state.CopyDetector;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Rules that record on each PVC the namespace that it belongs to, and that separate a copy from its original. */
public final class CopyRules {
    private CopyRules() {}

    /** Records a new copy, and replaces its credentials so that neither ensemble accepts the other's. */
    public static Optional<Step> separate(ObservedState observed) {
        return CopyDetector.namespace(observed)
                .flatMap(namespace -> CopyDetector.newOrigin(observed, namespace)
                        .flatMap(origin -> record(observed, namespace, origin, copiedCredentials(observed, origin))));
    }

    public static Optional<Step> recordNamespace(ObservedState observed) {
        String origin = CopyDetector.recorded(observed).map(Copy::origin).orElse(null);
        return CopyDetector.namespace(observed)
                .filter(namespace -> CopyDetector.belongsHere(observed, namespace))
                .flatMap(namespace -> record(observed, namespace, origin, null));
    }

    private static Optional<Step> record(
            ObservedState observed, NamespaceId namespace, @Nullable String origin, @Nullable Secret credentials) {
        var uids = new TreeMap<String, String>();
        CopyDetector.pvcs(observed).stream()
                .filter(pvc -> !namespace.isRecordedOn(pvc))
                .forEach(pvc ->
                        uids.put(pvc.getMetadata().getName(), pvc.getMetadata().getUid()));
        return uids.isEmpty()
                ? Optional.empty()
                : Optional.of(new Step.RecordNamespace(uids, namespace, origin, credentials));
    }

    /** Credentials stay if they are an administrator's own, are in use, or if no host name leads to the original. */
    private static @Nullable Secret copiedCredentials(ObservedState observed, String origin) {
        boolean inUse = observed.pods().values().stream().anyMatch(pod -> observed.runsOnItsPvc(pod));
        return inUse || origin.equals(observed.names().namespace())
                ? null
                : ObservedTls.secret(observed, observed.names().credentials())
                        .filter(secret -> !observed.isForeign(secret))
                        .orElse(null);
    }

    /** Makes a restored binding name this namespace, and keeps one from an earlier operator out of further backups. */
    public static Optional<Step> correctBinding(ObservedState observed) {
        ResourceNames names = observed.names();
        Secret live = ObservedTls.secret(observed, names.binding()).orElse(null);
        if (live == null || !observed.owner().controls(live.getMetadata())) {
            return Optional.empty();
        }
        Secret labeled = BindingSecret.notInBackups(live);
        if (BindingSecret.otherNamespace(names, live).isPresent()) {
            return Optional.of(new Step.WriteSecret(
                    new SecretBuilder(labeled)
                            .addToData(BindingSecret.data(names, ""))
                            .build(),
                    "it names the ensemble from which this one was copied"));
        }
        return labeled.equals(live)
                ? Optional.empty()
                : Optional.of(new Step.WriteSecret(labeled, "keeping it out of backups"));
    }

    /**
     * Makes a new copy's Services for clients select no Pod until its configuration names its own hosts. Curator would
     * otherwise follow the addresses in {@code /zookeeper/config} to the original.
     */
    static HasMetadata closedToClients(HasMetadata object, ObservedState observed, Membership membership) {
        ResourceNames names = observed.names();
        if (!(object instanceof Service service)
                || !List.of(names.client(), names.leader())
                        .contains(service.getMetadata().getName())
                || CopyDetector.recorded(observed)
                        .filter(copy -> !copy.origin().equals(names.namespace()))
                        .isEmpty()) {
            return object;
        }
        boolean wasClosed = observed.live(service).orElse(null) instanceof Service live
                && live.getSpec().getSelector().containsKey(Labels.COPY_OF);
        boolean closed = wasClosed
                ? !membership.known() || AddressRules.namesAnotherNamespace(observed, membership)
                : !CopyDetector.hasServed(observed);
        return closed
                ? new ServiceBuilder(service)
                        .editSpec()
                        .addToSelector(Labels.COPY_OF, "unrecovered")
                        .endSpec()
                        .build()
                : service;
    }
}
