package dev.quorate.cli.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Objects;

/** Turns the errors of the Kubernetes client into sentences and exit codes. */
public final class KubernetesErrors {
    private KubernetesErrors() {}

    public static CliException explain(KubernetesClientException e) {
        if (e.getCause() instanceof CliException failedLogin) {
            return failedLogin;
        }
        if (e.getCode() <= 0) {
            return new CliException(
                    ExitCode.UNREACHABLE, "No response from the Kubernetes API server: " + CliException.describe(e), e);
        }
        ExitCode code = switch (e.getCode()) {
            case 401, 403 -> ExitCode.DENIED;
            case 404 -> ExitCode.NOT_FOUND;
            case 409, 422 -> ExitCode.CONFLICT;
            default -> ExitCode.FAILED;
        };
        String message = e.getStatus() == null ? null : e.getStatus().getMessage();
        return new CliException(
                code, "Kubernetes responded: " + Objects.requireNonNullElse(message, "HTTP " + e.getCode()), e);
    }
}
