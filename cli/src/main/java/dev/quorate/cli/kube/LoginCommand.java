package dev.quorate.cli.kube;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs a kubeconfig's {@code exec} command by client-go's protocol for credential plugins. The command has this
 * process's standard error for its prompts, and no time limit, because it may wait for a person.
 */
final class LoginCommand {
    private static final String V1 = "client.authentication.k8s.io/v1";
    private static final String V1_BETA = V1 + "beta1";
    private static final String EXTENSION = "client.authentication.k8s.io/exec";
    private static final int MAX_OUTPUT_BYTES = 1 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Kubeconfig kubeconfig;
    private final ExecConfig exec;
    private final boolean hasTerminal;
    private @Nullable Credential current;

    /** The command's result. A missing part is empty. */
    record Credential(String token, String certificatePem, String keyPem, Instant expiry) {}

    /** @param hasTerminal whether standard input is a terminal */
    LoginCommand(Kubeconfig kubeconfig, boolean hasTerminal) {
        this.kubeconfig = kubeconfig;
        this.exec = kubeconfig.user().getExec();
        this.hasTerminal = hasTerminal;
        if (exec.getCommand() == null || !(V1.equals(exec.getApiVersion()) || V1_BETA.equals(exec.getApiVersion()))) {
            throw CliException.usage("The kubeconfig's exec needs a command, and the apiVersion " + V1 + " or v1beta1");
        }
    }

    /** Runs the command unless its last result is still valid. */
    synchronized Credential credential() {
        if (current == null || Instant.now().isAfter(current.expiry())) {
            current = parse(run());
        }
        return current;
    }

    /** Makes the next request log in again, after the API server has rejected the credential. */
    synchronized void forget() {
        current = null;
    }

    private byte[] run() {
        var command = new ArrayList<>(List.of(exec.getCommand()));
        command.addAll(Objects.requireNonNullElse(exec.getArgs(), List.of()));
        boolean interactive = isInteractive();
        var builder = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectInput(interactive ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.PIPE);
        if (exec.getEnv() != null) {
            for (var variable : exec.getEnv()) {
                builder.environment().put(variable.getName(), Objects.requireNonNullElse(variable.getValue(), ""));
            }
        }
        builder.environment().put("KUBERNETES_EXEC_INFO", request(interactive).toString());
        Process process = start(builder);
        try (var output = process.getInputStream()) {
            process.getOutputStream().close();
            byte[] result = output.readNBytes(MAX_OUTPUT_BYTES + 1);
            if (result.length > MAX_OUTPUT_BYTES) {
                throw failure("printed more than 1 MiB");
            }
            if (process.waitFor() != 0) {
                throw failure("failed with exit code " + process.exitValue());
            }
            return result;
        } catch (IOException e) {
            throw failure("failed: " + CliException.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("was interrupted");
        } finally {
            process.destroy();
        }
    }

    private Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            String hint = Objects.requireNonNullElse(exec.getInstallHint(), "");
            throw failure(("cannot be started: " + CliException.describe(e).strip() + ". " + hint)
                    .replaceAll("\\s+", " ")
                    .strip());
        }
    }

    private boolean isInteractive() {
        return switch (Objects.requireNonNullElse(exec.getInteractiveMode(), "IfAvailable")) {
            case "Never" -> false;
            case "IfAvailable" -> hasTerminal;
            case "Always" -> {
                if (!hasTerminal) {
                    throw failure("has interactiveMode Always, but standard input is not a terminal");
                }
                yield true;
            }
            default ->
                throw CliException.usage("The kubeconfig's interactiveMode must be Never, IfAvailable or Always");
        };
    }

    private ObjectNode request(boolean interactive) {
        ObjectNode request =
                JSON.createObjectNode().put("kind", "ExecCredential").put("apiVersion", exec.getApiVersion());
        ObjectNode spec = request.putObject("spec");
        if (Boolean.TRUE.equals(exec.getProvideClusterInfo())) {
            describeCluster(spec.putObject("cluster"));
        }
        spec.put("interactive", interactive);
        return request;
    }

    private void describeCluster(ObjectNode info) {
        Cluster cluster = kubeconfig.cluster();
        info.put("server", cluster.getServer())
                .put("tls-server-name", cluster.getTlsServerName())
                .put("insecure-skip-tls-verify", cluster.getInsecureSkipTlsVerify())
                .put("certificate-authority-data", kubeconfig.authority())
                .put("proxy-url", cluster.getProxyUrl())
                .put("disable-compression", cluster.getDisableCompression())
                .removeNulls()
                .putNull("config");
        if (cluster.getExtensions() != null) {
            cluster.getExtensions().stream()
                    .filter(extension -> EXTENSION.equals(extension.getName()))
                    .forEach(extension -> info.set("config", JSON.valueToTree(extension.getExtension())));
        }
    }

    /** No message quotes the output, which holds a secret. */
    private Credential parse(byte[] output) {
        try {
            JsonNode result = JSON.readTree(output);
            if (!result.path("apiVersion").asText().equals(exec.getApiVersion())) {
                throw failure("printed no ExecCredential of the apiVersion " + exec.getApiVersion());
            }
            JsonNode status = result.path("status");
            String expiry = status.path("expirationTimestamp").asText("");
            var credential = new Credential(
                    status.path("token").asText(""),
                    status.path("clientCertificateData").asText(""),
                    status.path("clientKeyData").asText(""),
                    expiry.isEmpty()
                            ? Instant.MAX
                            : OffsetDateTime.parse(expiry).toInstant());
            if (credential.certificatePem().isEmpty() != credential.keyPem().isEmpty()
                    || (credential.token().isEmpty() && credential.keyPem().isEmpty())) {
                throw failure("returned neither a token nor a certificate with its key");
            }
            return credential;
        } catch (IOException | DateTimeParseException e) {
            throw failure("printed no valid ExecCredential");
        }
    }

    private CliException failure(String what) {
        return new CliException(ExitCode.DENIED, "The kubeconfig's login command " + exec.getCommand() + " " + what);
    }
}
