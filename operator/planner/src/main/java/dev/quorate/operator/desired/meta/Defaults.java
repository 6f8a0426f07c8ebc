package dev.quorate.operator.desired.meta;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsSpec.AdminMode;
import dev.quorate.crds.TlsSpec.ClientAuth;
import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.crds.TlsSpec.PeerMode;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What protects an ensemble whose spec says nothing about TLS or its clients. It is chosen when the first PVC is created,
 * and stored in {@link Labels#DEFAULTS}. A default in the CRD would instead restart every existing Ensemble.
 */
public enum Defaults {
    /** The ensemble was created before release 0.9.0, and has no annotation. */
    NONE(""),

    /** TLS for peers and the admin port, and a NetworkPolicy for the client port. */
    ALL("tls,network-policy"),

    /** Another NetworkPolicy selected the members. A second one would open ports that it closes. */
    OTHER_POLICY("tls,other-network-policy"),

    /** The operator could not list or create NetworkPolicies. */
    POLICY_REFUSED("tls");

    /** The certificate lasts as long as the CA, so a third of five years is left whenever the operator is removed. */
    private static final TlsSpec TLS = new TlsSpec(
            PeerMode.Required,
            AdminMode.Required,
            ClientMode.Disabled,
            ClientAuth.None,
            null,
            null,
            null,
            TlsSpec.DEFAULT_CA_VALIDITY_DAYS,
            TlsSpec.DEFAULT_CA_VALIDITY_DAYS,
            TlsSpec.DEFAULT_CA_OVERLAP_SECONDS);

    /** The merge patch that gives any Ensemble without {@code spec.tls} the default's TLS. */
    public static final String TLS_PATCH = "{\"spec\":{\"tls\":{\"clients\":\"Disabled\",\"certificateValidityDays\":"
            + TLS.certificateValidityDays() + "}}}";

    private final String text;

    Defaults(String text) {
        this.text = text;
    }

    /**
     * Returns the stored choice, or empty for a new ensemble. The Ensemble's own copy outlasts the loss of all PVCs.
     *
     * @param annotations those of the Ensemble
     * @param pvcs the data PVCs of current and removed members
     */
    public static Optional<Defaults> stored(Map<String, String> annotations, List<PersistentVolumeClaim> pvcs) {
        List<PersistentVolumeClaim> members = pvcs.stream()
                .filter(pvc -> Labels.annotation(pvc, Labels.REMOVED).isEmpty())
                .toList();
        if (members.isEmpty() && !annotations.containsKey(Labels.FOUNDED)) {
            return Optional.empty();
        }
        // A PVC that an older operator created after a rollback has no annotation.
        return Stream.concat(
                        members.stream().flatMap(pvc -> Labels.annotation(pvc, Labels.DEFAULTS).stream()),
                        Stream.ofNullable(annotations.get(Labels.DEFAULTS)))
                .flatMap(text -> Stream.of(values()).filter(each -> each.text.equals(text)))
                .findFirst()
                .or(() -> Optional.of(NONE));
    }

    /** Returns the value of the annotation, or null if there is none. */
    public @Nullable String text() {
        return this == NONE ? null : text;
    }

    /** Returns the spec as the planner sees it. Pods record these TLS modes like any others. */
    public EnsembleSpec applyTo(EnsembleSpec spec) {
        return this == NONE || spec.tls() != null
                ? spec
                : spec.toBuilder().tls(TLS).build();
    }
}
