package dev.quorate.operator;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.reconcile.EnsembleReconciler;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A running operator. Several may run in one process, each with its own client. */
public final class Operator implements AutoCloseable {
    private static final long FIRST_RETRY_MS = 200;
    private static final double RETRY_FACTOR = 2;
    /** Rounds that get on may fail one after the other, each at another call: the next one must not take long. */
    private static final long LAST_RETRY_MS = 10_000;
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(2);
    /** At a time; each has a thread, and with it memory of its own. */
    private static final int RECONCILIATIONS = 16;

    private final io.javaoperatorsdk.operator.Operator framework;
    private final Optional<OperatorHttp> http;
    private final Namespaces missing;
    private final Optional<LeaderElection> leadership;

    private Operator(io.javaoperatorsdk.operator.Operator framework, Optional<OperatorHttp> http,
            Namespaces missing, Optional<LeaderElection> leadership) {
        this.framework = framework;
        this.leadership = leadership;
        this.http = http;
        this.missing = missing;
    }

    /**
     * Starts an operator and returns when it watches. The client stays open; it belongs to the caller.
     *
     * @param onLoss told when it has to be started anew: it can't watch any more, or can watch more than it does, or
     *     another one may be at work
     * @throws io.javaoperatorsdk.operator.OperatorException if the API server can't be reached or refuses
     */
    public static Operator start(KubernetesClient client, Settings settings, Consumer<Throwable> onLoss) {
        Set<String> readable = Namespaces.readable(client, settings.namespaces());
        var registry = new CollectorRegistry();
        var leadership = settings.lease().map(lease -> new LeaderElection(client, lease, onLoss));
        var framework = new io.javaoperatorsdk.operator.Operator(
                overrider -> configure(overrider, client, leadership, onLoss));
        var reconciler = new EnsembleReconciler(client, registry, settings.busyPoll(), settings.settledPoll());
        RegisteredController<Ensemble> controller = framework.register(reconciler,
                overrider -> configure(overrider, readable));
        Optional<OperatorHttp> http = Optional.empty();
        try {
            http = settings.http().map(address -> serve(address, registry, framework));
            framework.start();
            var missing = new TreeSet<>(settings.namespaces());
            missing.removeAll(readable);
            return new Operator(framework, http, Namespaces.watch(client, missing, onLoss), leadership);
        } catch (RuntimeException e) {
            http.ifPresent(OperatorHttp::close);
            abandon(framework, controller);
            reconciler.close();
            throw e;
        }
    }

    private static OperatorHttp serve(InetSocketAddress address, CollectorRegistry registry,
            io.javaoperatorsdk.operator.Operator framework) {
        try {
            return OperatorHttp.start(address, registry, framework.getRuntimeInfo());
        } catch (IOException e) {
            throw new UncheckedIOException("can't serve health and metrics on " + address, e);
        }
    }

    /** The framework stops only what has started as a whole: event sources that came up before one failed go on. */
    private static void abandon(io.javaoperatorsdk.operator.Operator framework,
            RegisteredController<Ensemble> controller) {
        if (controller instanceof Controller<Ensemble> started) {
            started.getEventSourceManager().allEventSources().forEach(source -> source.stop());
        }
        stop(framework);
    }

    /** The framework forgets one of its pools. */
    private static void stop(io.javaoperatorsdk.operator.Operator framework) {
        framework.stop();
        framework.getConfigurationService().getExecutorServiceManager().scheduledExecutorService().shutdownNow();
    }

    private static void configure(ConfigurationServiceOverrider overrider, KubernetesClient client,
            Optional<LeaderElection> leadership, Consumer<Throwable> onLoss) {
        overrider.withInformerStoppedHandler((informer, cause) -> {
            if (cause != null) {
                onLoss.accept(cause);
            }
        });
        overrider.withKubernetesClient(client).withCloseClientOnStop(false).withCacheSyncTimeout(SYNC_TIMEOUT)
                .withConcurrentReconciliationThreads(RECONCILIATIONS)
                .withReconciliationTerminationTimeout(Duration.ZERO);
        leadership.ifPresent(each -> overrider.withLeaderElectionConfiguration(each.configuration()));
    }

    private static void configure(ControllerConfigurationOverrider<Ensemble> overrider, Set<String> namespaces) {
        if (namespaces.isEmpty()) {
            overrider.watchingAllNamespaces();
        } else {
            overrider.settingNamespaces(namespaces);
        }
        overrider
                .withRetry(new GenericRetry().withoutMaxAttempts().setInitialInterval(FIRST_RETRY_MS)
                        .setIntervalMultiplier(RETRY_FACTOR).setMaxInterval(LAST_RETRY_MS))
                .withOnUpdateFilter(Operator::asksForSomethingElse);
    }

    /** The operator's own reports are no news to it. */
    private static boolean asksForSomethingElse(Ensemble before, Ensemble after) {
        return !Objects.equals(before.getMetadata().getGeneration(), after.getMetadata().getGeneration())
                || !Objects.equals(annotations(before), annotations(after))
                || !Objects.equals(before.getMetadata().getUid(), after.getMetadata().getUid())
                || !Objects.equals(before.getMetadata().getDeletionTimestamp(),
                        after.getMetadata().getDeletionTimestamp());
    }

    private static Map<String, String> annotations(Ensemble ensemble) {
        return Objects.requireNonNullElse(ensemble.getMetadata().getAnnotations(), Map.of());
    }

    /** Where health and metrics are served, if they are. */
    public Optional<Integer> httpPort() {
        return http.map(OperatorHttp::port);
    }

    /** Stops at once. What was half done is found and finished by whoever starts next. */
    @Override
    public void close() {
        missing.close();
        http.ifPresent(OperatorHttp::close);
        leadership.ifPresent(LeaderElection::leave);
        stop(framework);
        leadership.ifPresent(LeaderElection::release);
    }
}
