package dev.quorate.operator.plan.state;

import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.desired.tls.TlsObjects;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an ensemble's TLS state from its observed Pods, PVCs and Secrets, where all of it is recorded: the TLS modes
 * that members use, whether they need a certificate, and the Secrets that hold it.
 */
public final class ObservedTls {
    private ObservedTls() {}

    /**
     * Returns every mode in which a member runs or may come back: those of the Pods, and those with which the members
     * were last Ready. The list is empty for a new ensemble.
     */
    public static List<TlsModes> modes(ObservedState observed) {
        return observed.memberPvcs().stream()
                .flatMap(pvc -> Stream.concat(
                        Stream.ofNullable(pvc.recorded().inputs()).map(PodInputs::tlsModes),
                        Stream.ofNullable(observed.pods().get(pvc.id()))
                                .filter(ObservedPod::ours)
                                .map(pod -> PodInputs.tlsModes(pod.origin().inputs()))))
                .distinct()
                .toList();
    }

    /** Whether any member uses TLS. */
    public static boolean isUsedByMembers(ObservedState observed) {
        return modes(observed).stream().anyMatch(TlsModes::usesTls);
    }

    /** Whether the spec asks for TLS, or a member still uses it. */
    public static boolean needsCertificate(ObservedState observed) {
        return observed.spec().tls() != null || isUsedByMembers(observed);
    }

    /**
     * Whether the binding Secret is to hold the CA. Without client TLS it would mislead clients. An ensemble from before
     * release 0.9.0 keeps one that it has, because scripts may read it for the admin port.
     */
    public static boolean publishesCa(ObservedState observed) {
        boolean forClients = Stream.concat(Stream.of(TlsModes.of(observed.spec().tls())), modes(observed).stream())
                .anyMatch(modes -> modes.clients() != ClientMode.Disabled);
        return forClients
                || (observed.ensemble().defaults() == Defaults.NONE
                        && needsCertificate(observed)
                        && isCaPublished(observed));
    }

    public static boolean isCaPublished(ObservedState observed) {
        return secret(observed, observed.names().binding())
                .filter(binding -> binding.getData().containsKey(TlsObjects.CA))
                .isPresent();
    }

    /** Returns {@code spec.tls}, or the defaults while members still use TLS after it was removed. */
    public static TlsSpec spec(ObservedState observed) {
        return Objects.requireNonNullElseGet(observed.spec().tls(), TlsSpec::defaults);
    }

    /** Returns the Secret that members mount, unless it is missing or has another owner. */
    public static Optional<Secret> mounted(ObservedState observed) {
        return secret(observed, observed.names().memberCertificates())
                .filter(secret -> observed.owner().controls(secret.getMetadata()));
    }

    /** Returns the name of the Secret from which the members' Secret is filled. */
    public static String sourceName(ObservedState observed) {
        return mounted(observed)
                .filter(secret -> observed.spec().tls() == null)
                .map(secret -> annotation(secret, TlsAnnotations.SOURCE))
                .orElseGet(() -> TlsObjects.source(observed.names(), spec(observed)));
    }

    public static Optional<Secret> secret(ObservedState observed, String name) {
        return observed.live("Secret", name).map(Secret.class::cast);
    }

    public static Map<String, String> annotations(Secret secret) {
        return Objects.requireNonNullElse(secret.getMetadata().getAnnotations(), Map.of());
    }

    public static @Nullable String annotation(Secret secret, String key) {
        return annotations(secret).get(key);
    }
}
