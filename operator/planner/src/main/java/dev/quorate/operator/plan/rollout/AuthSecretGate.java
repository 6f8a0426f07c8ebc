package dev.quorate.operator.plan.rollout;

import dev.quorate.admin.Utf8;
import dev.quorate.crds.AuthSpec;
import dev.quorate.operator.desired.config.MemberAuth;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the members on their previous {@code spec.auth} while a Secret that the new one names is missing or lacks its
 * value, and reports that. A member that was restarted with the new settings could not start. A new ensemble is not
 * held back: its Pods wait for the Secret, instead of serving without it.
 */
public final class AuthSecretGate {
    private AuthSecretGate() {}

    /** Returns the observed state with the {@code spec.auth} that members can start with. */
    public static ObservedState apply(ObservedState observed) {
        if (problem(observed).isEmpty()) {
            return observed;
        }
        return observed.memberPvcs().stream()
                .flatMap(pvc -> Stream.ofNullable(pvc.recorded().inputs()))
                .findFirst()
                .map(proven -> observed.with(
                        observed.spec().toBuilder().auth(proven.auth()).build()))
                .orElse(observed);
    }

    public static Optional<Problem> problem(ObservedState observed) {
        return MemberAuth.mounts(observed.spec()).stream()
                .flatMap(mount -> defect(observed, mount)
                        .map(defect -> new Problem(
                                Reason.AuthSecretUnusable,
                                "Secret " + mount.secret() + ", which " + mount.field() + " names, " + defect
                                        + ". No member can start with spec.auth until this is corrected"))
                        .stream())
                .findFirst();
    }

    private static Optional<String> defect(ObservedState observed, MemberAuth.Mount mount) {
        if (!(observed.live("Secret", mount.secret()).orElse(null) instanceof Secret secret)) {
            return Optional.of("does not exist");
        }
        if (mount.key() == null) {
            return Optional.empty();
        }
        String encoded = secret.getData() == null ? "" : secret.getData().getOrDefault(mount.key(), "");
        String value = Utf8.decode(Base64.getDecoder().decode(encoded));
        if (mount.key().equals(AuthSpec.PASSWORD_KEY) && !Utf8.isIntact(value)) {
            return Optional.of("has a password that " + Utf8.ADVICE);
        }
        return value.isBlank() ? Optional.of("has no value for the key " + mount.key()) : Optional.empty();
    }
}
