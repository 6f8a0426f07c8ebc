package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.e2e.Conditions;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.operator.client.LeaseTimes;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs an Ensemble's whole life cycle while the watches of one kind fall silent in every stage. No stage may stop more
 * Pods or give up more PVCs than it needs to, and each must end Ready without help.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class FrozenCacheTest {
    /** The long form has those that the short one leaves out. {@code -Dquorate.test.kinds=pods,services} selects any. */
    private static final List<String> KINDS = List.of(System.getProperty(
                    "quorate.test.kinds",
                    Boolean.getBoolean("quorate.full")
                            ? "ensembles,configmaps,services,serviceaccounts,poddisruptionbudgets"
                            : "pods,persistentvolumeclaims")
            .split(","));

    /** How many changes an operator makes in a stage before its cache freezes midway. */
    private static final int MIDWAY = Integer.getInteger("quorate.test.freezeAfterChanges", 4);

    /** Shorter than the five minutes after which the library reopens a watch by itself. */
    private static final Duration LIMIT = Duration.ofSeconds(280);

    /** No operator loses this Lease on a busy machine. */
    private static final LeaseTimes LONG_LEASE = new LeaseTimes(Duration.ofMinutes(3), Duration.ofMinutes(2));

    private static final AtomicInteger NETWORKS = new AtomicInteger();

    private record Losses(int pods, int pvcs) {}

    private static final Map<String, Losses> NEEDED = Map.of(
            "bootstrapped", new Losses(0, 0),
            "scaled", new Losses(0, 0),
            "updated", new Losses(5, 0),
            "scaled down, with larger volumes", new Losses(5, 2),
            "a member is replaced", new Losses(1, 1),
            "moved to another StorageClass", new Losses(3, 3),
            "recreated", new Losses(3, 0),
            "recovered from a lost quorum", new Losses(2, 2),
            "restored", new Losses(3, 3));

    enum Freeze {
        HOLDER_BEFORE_THE_STAGE,
        HOLDER_MIDWAY,
        /** The standby misses the whole stage, and then takes over. */
        STANDBY
    }

    /** The kinds run at the same time, because each mostly waits until its watch is replaced. */
    @ParameterizedTest
    @EnumSource
    void lifeCycleLosesNothingThatTheSpecNeeds(Freeze freeze, @TempDir Path folder) {
        try (var threads = Executors.newCachedThreadPool()) {
            Assertions.assertAll(KINDS.stream()
                    .map(kind -> threads.submit(() -> {
                        try (var run = new Run(freeze, kind, folder.resolve(kind))) {
                            new LifecycleScenarios(run.cluster).runAll(run::drive);
                            assertThat(run.frozenStages).isGreaterThan(NEEDED.size() / 2);
                        }
                        return kind;
                    }))
                    .<Executable>map(result -> result::get)
                    .toList());
        }
    }

    private static final class Replica {
        private final String identity;
        private final FaultInjectingProxy proxy;
        private final KubernetesClient connection;
        private final Settings settings;
        private CompletableFuture<Throwable> restartNeeded = new CompletableFuture<>();
        private Operator operator;

        Replica(String identity, FaultInjectingProxy proxy) {
            this.identity = identity;
            this.proxy = proxy;
            connection = ModelCluster.connect(proxy.url());
            settings = new Settings(
                    ModelCluster.SETTINGS.namespaces(),
                    Optional.of(new Settings.Lease("default", "operator", identity, LONG_LEASE)),
                    Optional.empty(),
                    ModelCluster.SETTINGS.busyPoll(),
                    ModelCluster.SETTINGS.settledPoll());
            operator = Operator.start(connection, settings, restartNeeded::complete);
        }

        /** Does what the operator's process does for a stale cache. */
        void restartIfNeeded() {
            if (restartNeeded.isDone()) {
                operator.close();
                restartNeeded = new CompletableFuture<>();
                operator = Operator.start(connection, settings, restartNeeded::complete);
            }
        }

        void close() {
            operator.close();
            connection.close();
            proxy.close();
        }
    }

    private static final class Run implements AutoCloseable {
        private final Freeze freeze;
        private final String kind;
        private final ModelCluster cluster;

        /** Names by uid. */
        private final Map<String, String> lostPods = new ConcurrentHashMap<>();

        private final Map<String, String> lostPvcs = new ConcurrentHashMap<>();
        private final AtomicInteger changesInStage = new AtomicInteger();
        private Losses allowed = new Losses(0, 0);
        private int replicas;
        private int frozenStages;
        private Replica holder;
        private Optional<Replica> standby = Optional.empty();

        Run(Freeze freeze, String kind, Path folder) throws IOException {
            this.freeze = freeze;
            this.kind = kind;
            cluster = ModelCluster.start(folder, "127.68." + NETWORKS.getAndIncrement());
            cluster.client().pods().watch(recordingLosses(lostPods));
            cluster.client().persistentVolumeClaims().watch(recordingLosses(lostPvcs));
            holder = startReplica();
            await().atMost(LIMIT).until(() -> holdsLease(holder));
            prepareStage();
        }

        private static <T extends HasMetadata> Watcher<T> recordingLosses(Map<String, String> lost) {
            return new Watcher<>() {
                @Override
                public void eventReceived(Action action, T object) {
                    var metadata = object.getMetadata();
                    // A restore's new PVC has this annotation too, until the switch.
                    boolean removed = Labels.annotation(object, Labels.REMOVED)
                            .filter(mark -> !mark.equals(Labels.STAGED))
                            .isPresent();
                    if (action == Action.DELETED || object.isMarkedForDeletion() || removed) {
                        lost.put(metadata.getUid(), metadata.getName());
                    }
                }

                @Override
                public void onClose(WatcherException cause) {}
            };
        }

        private Replica startReplica() throws IOException {
            String identity = "replica-" + ++replicas;
            var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
            var replica = new Replica(identity, proxy);
            await().atMost(LIMIT).until(() -> proxy.liveWatches(kind) > 0);
            return replica;
        }

        private boolean holdsLease(Replica replica) {
            var lease = cluster.client().leases().withName("operator").get();
            return lease != null && replica.identity.equals(lease.getSpec().getHolderIdentity());
        }

        /** Runs at the end of the previous stage, because a stage has begun when it is driven. */
        private void prepareStage() throws IOException {
            changesInStage.set(0);
            switch (freeze) {
                case HOLDER_BEFORE_THE_STAGE -> holder.proxy.silenceWatches(kind);
                case HOLDER_MIDWAY ->
                    holder.proxy.beforeChange(path -> {
                        if (!path.contains("/leases") && changesInStage.incrementAndGet() == MIDWAY) {
                            holder.proxy.silenceWatches(kind);
                        }
                    });
                case STANDBY -> {
                    standby = Optional.of(startReplica());
                    standby.get().proxy.silenceWatches(kind);
                }
            }
        }

        void drive(String stage, BooleanSupplier isDone) throws IOException {
            Losses needed = Objects.requireNonNull(NEEDED.get(stage));
            allowed = new Losses(allowed.pods() + needed.pods(), allowed.pvcs() + needed.pvcs());
            String what = freeze + " of " + kind + ": " + stage;
            awaitWithoutLosses(what, () -> isDone.getAsBoolean() && isReady());
            if (freeze != Freeze.HOLDER_MIDWAY || changesInStage.get() >= MIDWAY) {
                frozenStages++;
            }
            if (standby.isPresent()) {
                holder.close();
                holder = standby.get();
                standby = Optional.empty();
                awaitWithoutLosses(
                        what + ", after the takeover",
                        () -> holdsLease(holder)
                                && holder.proxy.liveWatches(kind) > 0
                                && isDone.getAsBoolean()
                                && isReady());
            }
            prepareStage();
        }

        private boolean isReady() {
            return Conditions.isReady(cluster.client()
                    .resources(Ensemble.class)
                    .withName("zk")
                    .require()
                    .getStatus());
        }

        private void awaitWithoutLosses(String what, BooleanSupplier isReached) {
            await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(500)).until(() -> {
                holder.restartIfNeeded();
                standby.ifPresent(Replica::restartIfNeeded);
                boolean reached = isReached.getAsBoolean();
                assertThat(lostPods.values()).as("stopped Pods, " + what).hasSizeLessThanOrEqualTo(allowed.pods());
                assertThat(lostPvcs.values()).as("lost PVCs, " + what).hasSizeLessThanOrEqualTo(allowed.pvcs());
                return reached;
            });
        }

        @Override
        public void close() {
            standby.ifPresent(Replica::close);
            holder.close();
            cluster.close();
        }
    }
}
