package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.KubernetesNodes;
import dev.quorate.localcluster.apiserver.ApiServer;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.testcontainers.containers.wait.strategy.Wait;

/**
 * An API server with the CRDs, and without a scheduler, controllers or nodes. It is Kubernetes' own if the system property
 * {@code quorate.cluster} is {@code kubernetes}, and the imitation otherwise.
 */
record BareApiServer(Path kubeconfig, KubernetesClient client, Runnable stop) implements AutoCloseable {
    static final boolean IS_REAL = "kubernetes".equals(System.getProperty("quorate.cluster"));

    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** For an image that ignores the flags of k3s, and runs each component as a process with a PID file. */
    private static final String SUSPEND_COMPONENTS = """
            for name in kube-scheduler kube-controller-manager kubelet kube-proxy netpol provisioner; do
              if [ -f /run/$name.pid ]; then kill -STOP "$(cat /run/$name.pid)"; fi
            done
            """;

    static BareApiServer start(Path folder, List<String> definitions) throws IOException {
        Path kubeconfig = folder.resolve("kubeconfig");
        Runnable stop = IS_REAL ? startK3s(kubeconfig) : startImitation(kubeconfig);
        Config config = Config.fromKubeconfig(Files.readString(kubeconfig));
        config.setNamespace("default");
        config.setRequestTimeout((int) LIMIT.toMillis());
        var client = new KubernetesClientBuilder().withConfig(config).build();
        for (String yaml : definitions) {
            var definition = Serialization.unmarshal(yaml, CustomResourceDefinition.class);
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> client.resource(definition).serverSideApply() != null
                            && client.raw("/apis/quorate.dev/v1alpha1/namespaces/default/"
                                            + definition.getSpec().getNames().getPlural())
                                    != null);
        }
        return new BareApiServer(kubeconfig, client, stop);
    }

    private static Runnable startK3s(Path kubeconfig) throws IOException {
        var server = KubernetesNodes.newServer();
        server.setCommand(
                "server",
                "--tls-san=" + server.getHost(),
                "--disable-agent",
                "--disable-scheduler",
                "--disable-controller-manager",
                "--disable-cloud-controller",
                "--disable-helm-controller",
                "--disable=traefik,servicelb,coredns,local-storage,metrics-server");
        server.setWaitStrategy(Wait.forLogMessage(".*(Wrote kubeconfig|Node controller sync successful).*", 1)
                .withStartupTimeout(LIMIT));
        server.start();
        try {
            assertThat(server.execInContainer("sh", "-c", SUSPEND_COMPONENTS).getExitCode())
                    .isZero();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        Files.writeString(kubeconfig, server.getKubeConfigYaml());
        return server::stop;
    }

    private static Runnable startImitation(Path kubeconfig) throws IOException {
        ApiServer server = ApiServer.start(kubeconfig.resolveSibling("objects.json"));
        Files.writeString(kubeconfig, """
                {"apiVersion": "v1", "kind": "Config", "current-context": "test",
                 "clusters": [{"name": "test", "cluster": {"server": "%s"}}],
                 "contexts": [{"name": "test", "context": {"cluster": "test", "namespace": "default"}}]}
                """.formatted(server.url()));
        return server::close;
    }

    @Override
    public void close() {
        client.close();
        stop.run();
    }
}
