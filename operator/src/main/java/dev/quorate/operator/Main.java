package dev.quorate.operator;

import dev.quorate.admin.BuildInfo;
import dev.quorate.operator.client.PingingHttpClientFactory;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entry point of the operator process. It connects to its own cluster, or to the one that the kubeconfig names. */
public final class Main {
    private static final int EXIT_USAGE = 2;
    private static final int EXIT_FAILED = 12;

    private static volatile int exitCode;

    private Main() {}

    /** Takes no arguments. See {@link Settings#fromEnvironment} and {@link LogSettings#fromEnvironment}. */
    public static void main(String[] args) throws InterruptedException {
        // Polls run on virtual threads, which are not preempted. With one carrier for each core, TLS handshakes would
        // hold up other polls until those time out, and need a handshake themselves.
        System.getProperties().putIfAbsent("jdk.virtualThreadScheduler.parallelism", "64");
        configureLogging();
        log().info("Starting the operator: version={}", BuildInfo.load().text());
        try {
            Config config = Config.autoConfigure(null);
            Settings settings = Settings.fromEnvironment(
                    System.getenv(), Objects.requireNonNullElse(config.getNamespace(), "default"));
            // Longer times for the Lease help only if a single request may take longer too.
            settings.lease()
                    .ifPresent(lease -> config.setRequestTimeout(Math.clamp(
                            lease.times().callDeadline().toMillis(), config.getRequestTimeout(), Integer.MAX_VALUE)));
            var supervisor = new Supervisor(
                    () -> new KubernetesClientBuilder()
                            .withConfig(config)
                            .withHttpClientFactory(new PingingHttpClientFactory())
                            .build(),
                    settings);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(supervisor), "shutdown"));
            supervisor.run();
        } catch (IllegalArgumentException e) {
            log().error("{}", e.getMessage());
            exit(EXIT_USAGE);
        } catch (RuntimeException | Error e) {
            // Kubernetes restarts the container with back-off.
            log().error("Failed to start: {}", e.getMessage(), e);
            exit(EXIT_FAILED);
        }
    }

    private static void exit(int code) {
        exitCode = code;
        System.exit(code);
    }

    /** After SIGTERM the JVM would exit with 143, which Kubernetes shows as an error. */
    private static void shutDown(Supervisor supervisor) {
        supervisor.close();
        Runtime.getRuntime().halt(exitCode);
    }

    private static void configureLogging() {
        try {
            LogSettings.fromEnvironment(System.getenv()).apply();
        } catch (IllegalArgumentException e) {
            LogSettings.DEFAULT.apply();
            log().error("{}", e.getMessage());
            exit(EXIT_USAGE);
        }
    }

    /** A static logger would initialize logback before {@link #configureLogging} runs. */
    private static Logger log() {
        return LoggerFactory.getLogger(Main.class);
    }
}
