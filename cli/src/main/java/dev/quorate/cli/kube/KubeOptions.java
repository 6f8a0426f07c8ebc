package dev.quorate.cli.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Terminal;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which kubectl selects a cluster and a namespace. */
public final class KubeOptions {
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

    public KubernetesClient connect(Terminal terminal, Duration timeout) {
        if (kubeconfig != null && !Files.isReadable(kubeconfig)) {
            throw CliException.usage("Cannot read --kubeconfig " + kubeconfig);
        }
        List<Path> files = kubeconfig == null ? Kubeconfig.defaultFiles(terminal.environment()) : List.of(kubeconfig);
        Optional<Kubeconfig> selected = Kubeconfig.select(files, context);
        if (selected.isPresent()) {
            return KubeconfigClient.create(selected.get(), terminal, config -> apply(config, timeout));
        }
        if (kubeconfig != null || !terminal.environment().containsKey("KUBERNETES_SERVICE_HOST")) {
            throw CliException.usage("No kubeconfig with a current context was found: use --kubeconfig or --context");
        }
        Config inPod = Config.autoConfigure(null);
        apply(inPod, timeout);
        return KubernetesClients.create(inPod);
    }

    private void apply(Config config, Duration timeout) {
        String selected = namespace != null ? namespace : config.getNamespace();
        config.setNamespace(selected == null || selected.isEmpty() ? "default" : selected);
        int timeoutMs = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
        config.setConnectionTimeout(timeoutMs);
        config.setRequestTimeout(timeoutMs);
        config.setRequestRetryBackoffLimit(1);
    }
}
