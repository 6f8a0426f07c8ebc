package dev.quorate.operator.plan.objects;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the peer key and the admin token of running members, in three writes of their Secret.
 *
 * <pre>
 * phase      presented   also accepted
 * (none)     old
 * Offered    old         new
 * Switched   new         old
 * (none)     new
 * </pre>
 *
 * <p>Each write waits until every Pod reports the keys of the previous one. Members are thus at most one phase apart,
 * and accept each other's key and the operator's token. The phase is in the Secret, so a new operator continues.
 */
public final class CredentialRotation {
    private static final String OFFERED = "Offered";
    private static final String SWITCHED = "Switched";

    private CredentialRotation() {}

    /** Returns whether a rotation is requested or has begun, as far as the observed Secret tells. */
    public static boolean isPending(ObservedState observed) {
        return secret(observed)
                .filter(secret -> phase(secret) != null || newRequest(observed, secret) != null)
                .isPresent();
    }

    public static Optional<Step> next(ObservedState observed, DesiredState desired, Membership membership) {
        return secret(observed)
                .filter(secret -> isPending(observed)
                        && !observed.pods().isEmpty()
                        && lagging(observed, secret).isEmpty())
                .map(secret -> step(observed, secret));
    }

    private static Step step(ObservedState observed, Secret secret) {
        var next = new SecretBuilder(secret);
        String phase = phase(secret);
        if (phase == null) {
            return new Step.OfferCredentials(next.editMetadata()
                    .addToAnnotations(Credentials.ROTATE, newRequest(observed, secret))
                    .addToAnnotations(Credentials.ROTATION_PHASE, OFFERED)
                    .endMetadata()
                    .build());
        }
        Map<String, String> data = secret.getData();
        if (phase.equals(OFFERED)) {
            for (String key : Credentials.KEYS) {
                next.addToData(key, data.getOrDefault(Credentials.alternate(key), data.get(key)));
                next.addToData(Credentials.alternate(key), data.get(key));
            }
            return new Step.WriteSecret(
                    next.editMetadata()
                            .addToAnnotations(Credentials.ROTATION_PHASE, SWITCHED)
                            .endMetadata()
                            .build(),
                    "all members accept the new peer key and admin token");
        }
        Credentials.KEYS.forEach(key -> next.removeFromData(Credentials.alternate(key)));
        return new Step.WriteSecret(
                next.editMetadata()
                        .removeFromAnnotations(Credentials.ROTATION_PHASE)
                        .endMetadata()
                        .build(),
                "no member uses the old peer key any more");
    }

    /** A rotation ends only when the members have dropped the old key, which is after its last write. */
    public static Optional<Problem> problem(ObservedState observed) {
        Secret secret = secret(observed).orElse(null);
        if (secret == null || observed.pods().isEmpty()) {
            return Optional.empty();
        }
        boolean pending = isPending(observed);
        List<ObservedPod> waiting = lagging(observed, secret).stream()
                .filter(pod -> pending
                        || (ObservedTls.annotation(secret, Credentials.ROTATE) != null
                                && !keyIds(observed, pod).isEmpty()))
                .toList();
        if (!pending && waiting.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Reason.RotatingCredentials,
                "Rotating the peer key and the admin token in Secret "
                        + observed.names().credentials()
                        + waiting.stream()
                                .map(pod -> ". Not yet loaded by " + pod.name())
                                .collect(Collectors.joining())));
    }

    private static List<ObservedPod> lagging(ObservedState observed, Secret secret) {
        List<String> expected = Credentials.peerKeyIds(secret);
        return observed.pods().values().stream()
                .filter(pod -> pod.ours() && !keyIds(observed, pod).equals(expected))
                .toList();
    }

    private static List<String> keyIds(ObservedState observed, ObservedPod pod) {
        return observed.report(pod.id())
                .map(report -> report.loaded().peerKeyIds())
                .orElse(List.of());
    }

    private static @Nullable String newRequest(ObservedState observed, Secret secret) {
        String request = observed.planningInputs().annotations().get(Credentials.ROTATE);
        return Objects.equals(request, ObservedTls.annotation(secret, Credentials.ROTATE)) ? null : request;
    }

    private static @Nullable String phase(Secret secret) {
        return ObservedTls.annotation(secret, Credentials.ROTATION_PHASE);
    }

    private static Optional<Secret> secret(ObservedState observed) {
        return observed.live("Secret", observed.names().credentials())
                .map(Secret.class::cast)
                .filter(Credentials::isComplete);
    }
}
