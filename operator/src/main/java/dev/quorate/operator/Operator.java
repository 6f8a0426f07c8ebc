package dev.quorate.operator;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.access.AccessPolicy;
import dev.quorate.operator.cache.CacheMonitor;
import dev.quorate.operator.cache.Discrepancies;
import dev.quorate.operator.client.ApiGuard;
import dev.quorate.operator.reconcile.Caches;
import dev.quorate.operator.reconcile.CommonLabelMetrics;
import dev.quorate.operator.reconcile.EnsembleReconciler;
import dev.quorate.operator.reconcile.OperatorMetrics;
import dev.quorate.operator.reconcile.backup.BackupReconciler;
import dev.quorate.operator.reconcile.backup.EnsembleJobsReconciler;
import dev.quorate.operator.reconcile.fleet.Fleet;
import dev.quorate.operator.reconcile.rollout.RolloutReconciler;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import dev.quorate.operator.reconcile.tenant.IssuedPasswordReader;
import dev.quorate.operator.reconcile.tenant.TenantReconciler;
import dev.quorate.operator.reconcile.tenant.TenantResources;
import dev.quorate.operator.reconcile.tenant.TenantRevoker;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.config.Cloner;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.event.Level;

/**
 * Assembles, starts and stops one operator: its reconcilers on the Java Operator SDK (called the framework here),
 * leader election, and the HTTP server for health checks and metrics. Several operators can run in one process, each
 * with its own client.
 */
public final class Operator implements AutoCloseable {
    private static final long FIRST_RETRY_MS = 200;
    private static final double RETRY_FACTOR = 2;
    /**
     * The longest retry delay. It is short, because consecutive reconciliations may each make progress and still fail.
     */
    public static final Duration MAX_RETRY = Duration.ofSeconds(10);

    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(2);
    /** The limit on concurrent reconciliations. It bounds their memory and their calls to the API server. */
    private static final int MAX_CONCURRENT_RECONCILIATIONS = 16;

    private final io.javaoperatorsdk.operator.Operator framework;
    private final CollectorRegistry registry;
    private final Optional<OperatorHttp> http;
    private final NamespaceAccessMonitor namespaceAccess;
    private final CacheMonitor cacheMonitor;
    private final Optional<LeaderElection> election;

    private Operator(
            io.javaoperatorsdk.operator.Operator framework,
            CollectorRegistry registry,
            Optional<OperatorHttp> http,
            NamespaceAccessMonitor namespaceAccess,
            CacheMonitor cacheMonitor,
            Optional<LeaderElection> election) {
        this.cacheMonitor = cacheMonitor;
        this.registry = registry;
        this.framework = framework;
        this.election = election;
        this.http = http;
        this.namespaceAccess = namespaceAccess;
    }

    /**
     * Starts an operator, and returns once it is watching. The caller owns the client and closes it.
     *
     * @param onRestartNeeded called if a watch has failed permanently, a cache is stale, etcd was restored, or the Lease is lost
     * @throws io.javaoperatorsdk.operator.OperatorException if the API server is unreachable or denies access
     */
    public static Operator start(KubernetesClient connection, Settings settings, Consumer<Throwable> onRestartNeeded) {
        return start(connection, settings, MAX_RETRY, onRestartNeeded);
    }

    /** @param maxRetry replaces {@link #MAX_RETRY}, for a test that fails many reconciliations in a row */
    public static Operator start(
            KubernetesClient connection, Settings settings, Duration maxRetry, Consumer<Throwable> onRestartNeeded) {
        var election = settings.lease().map(lease -> new LeaderElection(connection, lease, onRestartNeeded));
        var discrepancies = new Discrepancies(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        Set<SharedIndexInformer<?>> informers = ConcurrentHashMap.newKeySet();
        KubernetesClient client =
                ApiGuard.guard(connection, election.map(LeaderElection::fence), discrepancies::onResponse, informers);
        Set<String> readable = NamespaceAccessMonitor.readable(client, settings.namespaces());
        var namespaces = new WatchedNamespaces(settings.namespaces(), readable);
        var registry = new CollectorRegistry();
        var framework = new io.javaoperatorsdk.operator.Operator(
                overrider -> configure(overrider, client, election, onRestartNeeded));
        AccessPolicy policy =
                settings.access().withAccountOf(connection.getConfiguration().getAutoOAuthToken());
        var access = new AccessCheck(
                policy,
                name -> Optional.ofNullable(client.secrets()
                        .inNamespace(policy.namespace())
                        .withName(name)
                        .get()));
        String ownNamespace = Objects.requireNonNullElse(client.getNamespace(), "default");
        boolean hasRollouts =
                OptionalKinds.canList(client, Set.of(ownNamespace), EnsembleRollout.class, "Rollouts", Level.INFO);
        var fleet = new Fleet(client, ownNamespace, hasRollouts);
        var reconciler = new EnsembleReconciler(
                client,
                registry,
                settings.busyPoll(),
                settings.settledPoll(),
                settings.serverImage(),
                access,
                fleet,
                namespaces);
        settings.lease().ifPresent(lease -> reconciler.reportLease(lease.namespace() + "/" + lease.name()));
        var controllers = new ArrayList<RegisteredController<?>>();
        controllers.add(framework.register(
                reconciler,
                overrider -> configure(overrider, readable, maxRetry).withOnUpdateFilter(Operator::isRelevantUpdate)));
        if (OptionalKinds.canList(client, readable, EnsembleTenant.class, "Tenants", Level.INFO)) {
            var tenants = new TenantResources(client, namespaces, reconciler.states());
            controllers.add(framework.register(
                    new TenantReconciler(client, tenants, reconciler),
                    overrider -> configure(overrider, readable, maxRetry)));
            controllers.add(framework.register(
                    new TenantRevoker(client, tenants), overrider -> configure(overrider, readable, maxRetry)));
        }
        var jobs = new EnsembleJobsReconciler(
                client,
                settings.toolsImage(),
                registry,
                access,
                reconciler.states(),
                new IssuedPasswordReader(client, namespaces)::read);
        if (BackupSupport.isAvailable(client, readable, settings.toolsImage())) {
            controllers.add(framework.register(jobs, overrider -> configure(overrider, readable, maxRetry)));
            controllers.add(framework.register(
                    new BackupReconciler(client, settings.toolsImage(), reconciler, access),
                    overrider -> configure(overrider, readable, maxRetry)));
        } else {
            reconciler.states().reportBackupsUnavailable();
        }
        var monitor = new NamespaceAccessMonitor(client, namespaces, controllers, onRestartNeeded);
        if (hasRollouts) {
            controllers.add(framework.register(
                    new RolloutReconciler(client, fleet, registry, reconciler),
                    overrider -> configure(overrider, Set.of(ownNamespace), maxRetry)));
        }
        var caches = new CacheMonitor(
                framework, informers, client, discrepancies, OperatorMetrics::onStaleCache, onRestartNeeded);
        var exported = new CollectorRegistry();
        exported.register(new CommonLabelMetrics(registry, settings.alertLabels(), reconciler.states()::commonLabels));
        Optional<OperatorHttp> http = Optional.empty();
        try {
            http = settings.http()
                    .map(address -> OperatorHttp.start(address, () -> exported, () -> isWatching(framework)));
            framework.start();
            keepSchedulerThread(framework);
            return new Operator(framework, exported, http, monitor.start(), caches.start(), election);
        } catch (RuntimeException e) {
            monitor.close();
            caches.close();
            http.ifPresent(OperatorHttp::close);
            election.ifPresent(LeaderElection::beginShutdown);
            cleanUpFailedStart(framework, controllers);
            reconciler.close();
            throw e;
        }
    }

    /** The framework's scheduler has no core thread. The JDK wakes such a pool every 10 ms while it has a task. */
    private static void keepSchedulerThread(io.javaoperatorsdk.operator.Operator framework) {
        var executors = framework.getConfigurationService().getExecutorServiceManager();
        if (executors.scheduledExecutorService() instanceof ThreadPoolExecutor pool) {
            pool.setCorePoolSize(1);
        }
    }

    private static boolean isWatching(io.javaoperatorsdk.operator.Operator framework) {
        return framework.getRuntimeInfo().isStarted()
                && framework.getRuntimeInfo().allEventSourcesAreHealthy();
    }

    /**
     * Cleans up after a failed start. The framework does not stop the event sources that started before the failure.
     */
    private static void cleanUpFailedStart(
            io.javaoperatorsdk.operator.Operator framework, List<RegisteredController<?>> controllers) {
        for (RegisteredController<?> controller : controllers) {
            if (controller instanceof Controller<?> started) {
                started.getEventSourceManager().allEventSources().forEach(source -> source.stop());
            }
        }
        stop(framework);
    }

    /** The framework does not shut down its scheduled executor itself. */
    private static void stop(io.javaoperatorsdk.operator.Operator framework) {
        framework.stop();
        framework
                .getConfigurationService()
                .getExecutorServiceManager()
                .scheduledExecutorService()
                .shutdownNow();
    }

    private static void configure(
            ConfigurationServiceOverrider overrider,
            KubernetesClient client,
            Optional<LeaderElection> election,
            Consumer<Throwable> onRestartNeeded) {
        overrider.withInformerStoppedHandler((informer, cause) -> {
            if (cause != null) {
                onRestartNeeded.accept(cause);
            }
        });
        overrider
                .withKubernetesClient(client)
                .withCloseClientOnStop(false)
                .withResourceCloner(clonerExceptForRollouts(client))
                .withCacheSyncTimeout(SYNC_TIMEOUT)
                .withExecutorService(EnsembleReconciler.threads(MAX_CONCURRENT_RECONCILIATIONS))
                .withReconciliationTerminationTimeout(Duration.ZERO);
        election.ifPresent(each -> overrider.withLeaderElectionConfiguration(each.configuration()));
    }

    /**
     * The framework copies a resource through JSON twice for each reconciliation. A rollout has an entry for each of its
     * Ensembles, is reconciled every second, and is never modified in place.
     */
    private static Cloner clonerExceptForRollouts(KubernetesClient client) {
        return new Cloner() {
            @Override
            public <R extends HasMetadata> R clone(R resource) {
                return resource instanceof EnsembleRollout
                        ? resource
                        : client.getKubernetesSerialization().clone(resource);
            }
        };
    }

    private static <T extends HasMetadata> ControllerConfigurationOverrider<T> configure(
            ControllerConfigurationOverrider<T> overrider, Set<String> namespaces, Duration maxRetry) {
        if (namespaces.isEmpty()) {
            overrider.watchingAllNamespaces();
        } else {
            overrider.settingNamespaces(namespaces);
        }
        return overrider
                .withInformerListLimit(Caches.PAGE_SIZE)
                .withRetry(new GenericRetry()
                        .withoutMaxAttempts()
                        .setInitialInterval(FIRST_RETRY_MS)
                        .setIntervalMultiplier(RETRY_FACTOR)
                        .setMaxInterval(maxRetry.toMillis()));
    }

    /** Filters out updates of the status, which the operator itself writes. */
    private static boolean isRelevantUpdate(Ensemble before, Ensemble after) {
        return !Objects.equals(
                        before.getMetadata().getGeneration(),
                        after.getMetadata().getGeneration())
                || !Objects.equals(annotations(before), annotations(after))
                || !Objects.equals(
                        before.getMetadata().getUid(), after.getMetadata().getUid())
                || !Objects.equals(
                        before.getMetadata().getDeletionTimestamp(),
                        after.getMetadata().getDeletionTimestamp());
    }

    private static Map<String, String> annotations(Ensemble ensemble) {
        return Objects.requireNonNullElse(ensemble.getMetadata().getAnnotations(), Map.of());
    }

    boolean isWatching() {
        return isWatching(framework);
    }

    CollectorRegistry registry() {
        return registry;
    }

    NamespaceAccessMonitor namespaceAccess() {
        return namespaceAccess;
    }

    /** Returns the port for health checks and metrics, if there is one. */
    public Optional<Integer> httpPort() {
        return http.map(OperatorHttp::port);
    }

    /** Stops immediately. The next operator detects and completes any unfinished step. */
    @Override
    public void close() {
        namespaceAccess.close();
        cacheMonitor.close();
        http.ifPresent(OperatorHttp::close);
        election.ifPresent(LeaderElection::beginShutdown);
        stop(framework);
        election.ifPresent(LeaderElection::release);
    }
}
