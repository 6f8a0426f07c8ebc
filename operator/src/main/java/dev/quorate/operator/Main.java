package dev.quorate.operator;

import dev.quorate.admin.BuildInfo;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entry point of the operator process. It connects to its own cluster, or to the one that the kubeconfig names. */
public final class Main {
    private static final int EXIT_USAGE = 2;
    private static final int EXIT_FAILED = 12;

    private Main() {}

    /** Takes no arguments. See {@link Settings#fromEnvironment} and {@link LogSettings#fromEnvironment}. */
    public static void main(String[] args) throws InterruptedException {
        configureLogging();
        log().info("Starting the operator: version={}", BuildInfo.load().text());
        KubernetesClient client = new KubernetesClientBuilder().build();
        Operator operator = start(client);
        var stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            operator.close();
                            client.close();
                            stopped.countDown();
                        },
                        "shutdown"));
        stopped.await();
    }

    private static void configureLogging() {
        try {
            LogSettings.fromEnvironment(System.getenv()).apply();
        } catch (IllegalArgumentException e) {
            LogSettings.DEFAULT.apply();
            log().error("{}", e.getMessage());
            System.exit(EXIT_USAGE);
        }
    }

    private static Operator start(KubernetesClient client) {
        try {
            Settings settings = Settings.fromEnvironment(
                    System.getenv(), Objects.requireNonNullElse(client.getNamespace(), "default"));
            Operator operator = Operator.start(client, settings, Main::exitForRestart);
            log().info(
                            "Watching Ensembles in {}",
                            settings.namespaces().isEmpty() ? "all namespaces" : settings.namespaces());
            return operator;
        } catch (IllegalArgumentException e) {
            log().error("{}", e.getMessage());
            System.exit(EXIT_USAGE);
            throw e;
        } catch (RuntimeException e) {
            // Kubernetes restarts the container with back-off.
            log().error("Failed to start: {}", e.getMessage(), e);
            System.exit(EXIT_FAILED);
            throw e;
        }
    }

    private static void exitForRestart(Throwable cause) {
        log().error("Exiting so that Kubernetes restarts the operator: {}", cause.getMessage(), cause);
        System.exit(EXIT_FAILED);
    }

    /** A static logger would initialize logback before {@link #configureLogging} runs. */
    private static Logger log() {
        return LoggerFactory.getLogger(Main.class);
    }
}
