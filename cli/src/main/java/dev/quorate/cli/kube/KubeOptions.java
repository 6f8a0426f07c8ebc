package dev.quorate.cli.kube;

import dev.quorate.cli.terminal.CliException;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which kubectl selects a cluster and a namespace. */
final class KubeOptions {
    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "The namespace. Default: the context's.")
    private @Nullable String namespace;

    @Option(names = "--context", paramLabel = "NAME", description = "The kubeconfig context. Default: the current one.")
    private @Nullable String context;

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description = "The kubeconfig. Default: KUBECONFIG or ~/.kube/config.")
    private @Nullable Path kubeconfig;

    KubernetesClient connect(Duration timeout) {
        Config config = load();
        // The library falls back to the current context, which would aim the command at another cluster.
        String selected = config.getCurrentContext() == null
                ? null
                : config.getCurrentContext().getName();
        if (context != null && !context.equals(selected)) {
            throw CliException.usage("The kubeconfig has no context " + context);
        }
        if (selected == null && (kubeconfig != null || System.getenv("KUBERNETES_SERVICE_HOST") == null)) {
            throw CliException.usage("No kubeconfig with a current context was found: use --kubeconfig or --context");
        }
        config.setNamespace(
                namespace != null ? namespace : Objects.requireNonNullElse(config.getNamespace(), "default"));
        int timeoutMs = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
        config.setConnectionTimeout(timeoutMs);
        config.setRequestTimeout(timeoutMs);
        config.setRequestRetryBackoffLimit(1);
        return KubernetesClients.create(config);
    }

    private Config load() {
        if (kubeconfig != null && !Files.isReadable(kubeconfig)) {
            throw CliException.usage("Cannot read --kubeconfig " + kubeconfig);
        }
        try {
            return kubeconfig == null
                    ? Config.autoConfigure(context)
                    : Config.fromKubeconfig(context, kubeconfig.toFile());
        } catch (RuntimeException e) {
            // The parser's message quotes the file, which holds credentials.
            throw CliException.usage("The kubeconfig is not valid: check it with 'kubectl config view'");
        }
    }
}
