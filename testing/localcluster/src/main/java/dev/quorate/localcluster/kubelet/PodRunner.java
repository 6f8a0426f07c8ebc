package dev.quorate.localcluster.kubelet;

import dev.quorate.testkit.ChildProcess;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one Pod on its own thread. It waits for the volumes, runs and restarts the container, probes it, reports the
 * status, and terminates it when the Pod is deleted.
 */
final class PodRunner {
    private static final System.Logger LOG = System.getLogger(PodRunner.class.getName());
    private static final long TICK_MS = 50;
    private static final long RETRY_MS = 200;
    private static final long FIRST_BACKOFF_MS = 1_000;
    private static final long LONGEST_BACKOFF_MS = 30_000;

    /** No Service lags here, so a preStop sleep only has to show that a terminating Pod still runs. */
    private static final long LONGEST_PRE_STOP_MS = 250;

    /** A container gets this long after SIGTERM, even if its hook has used up the grace period. */
    private static final long SHORTEST_STOP_MS = 2_000;

    /** What all pods of a node share. */
    record Node(
            KubernetesClient client,
            PodAddresses addresses,
            Volumes volumes,
            HostsFile hosts,
            Images images,
            Path folder) {}

    private final Node node;
    private final String address;
    private final Path folder;
    private final String startTime = PodStatuses.now();
    private final Semaphore wake = new Semaphore(0);
    private volatile Pod pod;
    private volatile boolean closed;
    private volatile boolean nodeGoesDown;
    private volatile @Nullable ChildProcess process;
    private @Nullable ContainerState last;
    private int restarts;
    private long deadlineMs = Long.MAX_VALUE;
    private long sigtermAtMs = Long.MAX_VALUE;
    private boolean hasVolumes;

    PodRunner(Node node, Pod pod) {
        this.node = node;
        this.pod = pod;
        this.address = node.addresses().next();
        this.folder = node.folder()
                .resolve("pods")
                .resolve(pod.getMetadata().getName() + "-" + pod.getMetadata().getUid());
    }

    /** Starts the runner on a platform thread, because it blocks on processes. */
    Thread start() {
        return Thread.ofPlatform()
                .daemon()
                .name("pod-" + pod.getMetadata().getName())
                .start(this::run);
    }

    /** Records a state of the Pod. Responses and watch events race, so an older state is ignored. */
    void update(Pod seen) {
        synchronized (this) {
            if (version(seen) >= version(pod)) {
                pod = seen;
            }
        }
        wake.release();
    }

    private static long version(Pod pod) {
        return Long.parseLong(pod.getMetadata().getResourceVersion());
    }

    /** kill -9 of the container's process. */
    void killProcess() {
        var running = process;
        if (running == null || !running.isAlive()) {
            throw new IllegalStateException("pod " + pod.getMetadata().getName() + " has no running process");
        }
        running.kill();
    }

    /** Sends SIGTERM because the node shuts down, and stops reporting. */
    void shutDown() {
        nodeGoesDown = true;
        stop();
    }

    private void stop() {
        closed = true;
        var running = process;
        if (running != null) {
            running.terminate();
        }
        wake.release();
    }

    /** Kills the process if it does not exit within the limit. */
    void close(long limitMs) {
        stop();
        var running = process;
        if (running != null) {
            running.awaitExit(Duration.ofMillis(limitMs));
        }
    }

    private void run() {
        try {
            Files.createDirectories(folder);
            while (!isTerminating() && runContainer() && mayRestart()) {
                backOff();
            }
            while (!closed && isDeleted() && !confirmDeletion()) {
                sleep(RETRY_MS);
            }
        } catch (IOException failed) {
            LOG.log(Level.ERROR, "pod " + pod.getMetadata().getName() + " can't run", failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            if (!nodeGoesDown) {
                close(0);
            }
            node.addresses().free(address);
        }
    }

    /** Confirms the Pod's deletion to the API server. Returns false if that does not answer. */
    private boolean confirmDeletion() {
        try {
            node.client().resource(pod).withGracePeriod(0).delete();
            return true;
        } catch (KubernetesClientException unanswered) {
            LOG.log(
                    Level.DEBUG,
                    "Deletion of Pod {0} not confirmed: {1}",
                    pod.getMetadata().getName(),
                    unanswered.getMessage());
            return false;
        }
    }

    /** Runs the container once. Returns false if the Pod was terminated before it started. */
    private boolean runContainer() throws IOException, InterruptedException {
        var container = pod.getSpec().getContainers().getFirst();
        while (!isTerminating()) {
            try {
                var mounts = node.volumes().mount(pod, container, folder);
                hasVolumes = true;
                var environment = new Environment(node.client()).of(pod, container, address);
                process = EntryPoint.start(
                        node.images().command(container),
                        environment,
                        container,
                        address,
                        node.hosts().path(),
                        mounts,
                        folder);
                supervise(container, Objects.requireNonNull(process));
                return true;
            } catch (Images.Missing missing) {
                reportWaiting(container, "ImagePullBackOff", missing);
            } catch (Volumes.MissingDependency missing) {
                reportWaiting(container, missing.reason(), missing);
            } catch (KubernetesClientException unanswered) {
                reportWaiting(container, "ContainerCreating", unanswered);
            }
        }
        return false;
    }

    private void reportWaiting(Container container, String reason, Exception why) throws InterruptedException {
        report(
                "Pending",
                observe(container, PodStatuses.waiting(reason, Objects.toString(why.getMessage())), false, false));
        sleep(RETRY_MS);
    }

    private void supervise(Container container, ChildProcess running) throws InterruptedException {
        var startedAt = PodStatuses.now();
        var startup = new Prober(container.getStartupProbe(), container, address, nowMs());
        @Nullable Prober liveness = null;
        @Nullable Prober readiness = null;
        while (running.isAlive() && !closed) {
            long now = nowMs();
            if (!startup.succeeds()) {
                startup.run(now);
            }
            if (startup.succeeds() && liveness == null) {
                liveness = new Prober(container.getLivenessProbe(), container, address, now);
                readiness = new Prober(container.getReadinessProbe(), container, address, now);
            }
            if (liveness != null && readiness != null) {
                readiness.run(now);
                liveness.run(now);
            }
            boolean dead = startup.hasGivenUp(now) || (liveness != null && liveness.hasGivenUp(now));
            if (dead || isDeleted() || deadlineMs != Long.MAX_VALUE) {
                terminate(container, running, now);
            }
            boolean ready = readiness != null && readiness.succeeds();
            report("Running", observe(container, PodStatuses.running(startedAt), startup.succeeds(), ready));
            sleep(TICK_MS);
        }
        if (!closed) {
            deadlineMs = Long.MAX_VALUE;
            var terminated = PodStatuses.terminated(running.exitCode(), startedAt);
            report(
                    isDeleted() || mayRestart() ? "Running" : phase(running.exitCode()),
                    observe(container, terminated, false, false));
            last = terminated;
        }
    }

    /** Sleeps for the preStop hook, sends SIGTERM, and SIGKILL after the grace period. Called repeatedly until the process exits. */
    private void terminate(Container container, ChildProcess running, long nowMs) {
        if (deadlineMs == Long.MAX_VALUE) {
            var metadata = pod.getMetadata();
            var grace = metadata.getDeletionGracePeriodSeconds() == null
                    ? pod.getSpec().getTerminationGracePeriodSeconds()
                    : metadata.getDeletionGracePeriodSeconds();
            long graceMs = 1000 * Objects.requireNonNullElse(grace, 30L);
            sigtermAtMs = nowMs + Math.min(graceMs, preStopMs(container));
            deadlineMs = Math.max(nowMs + graceMs, sigtermAtMs + SHORTEST_STOP_MS);
        }
        if (nowMs >= sigtermAtMs) {
            sigtermAtMs = Long.MAX_VALUE;
            running.terminate();
        }
        if (nowMs >= deadlineMs) {
            running.kill();
        }
    }

    private static long preStopMs(Container container) {
        return Optional.ofNullable(container.getLifecycle())
                .map(Lifecycle::getPreStop)
                .map(LifecycleHandler::getSleep)
                .map(sleep -> Math.min(1000 * sleep.getSeconds(), LONGEST_PRE_STOP_MS))
                .orElse(0L);
    }

    private void backOff() throws InterruptedException {
        var container = pod.getSpec().getContainers().getFirst();
        // The first restart is immediate, as on a real node.
        long waitMs = restarts == 0 ? 0 : Math.min(LONGEST_BACKOFF_MS, FIRST_BACKOFF_MS << Math.min(restarts - 1, 10));
        long end = nowMs() + waitMs;
        while (nowMs() < end && !isTerminating()) {
            report(
                    "Running",
                    observe(
                            container,
                            PodStatuses.waiting(
                                    "CrashLoopBackOff", "back-off " + waitMs + " ms restarting failed container"),
                            false,
                            false));
            sleep(RETRY_MS);
        }
        restarts++;
    }

    private PodStatuses.ObservedContainer observe(
            Container container, ContainerState state, boolean started, boolean ready) {
        var running = process;
        return new PodStatuses.ObservedContainer(
                container,
                state,
                last,
                restarts,
                started,
                ready,
                running == null ? "" : "process://" + running.handle().pid());
    }

    /** Writes the status if it changed. A failed write is retried in the next round. */
    private void report(String phase, PodStatuses.ObservedContainer seen) {
        var current = pod;
        var status = PodStatuses.of(current, phase, hasVolumes ? address : null, startTime, seen);
        if (closed || status.equals(current.getStatus())) {
            return;
        }
        // The merge patch carries the UID, because other clients update the Pod concurrently and a new Pod may have its
        // name by now.
        var patch = new PodBuilder()
                .withNewMetadata()
                .withUid(current.getMetadata().getUid())
                .endMetadata()
                .withStatus(status)
                .build();
        try {
            update(node.client()
                    .pods()
                    .resource(current)
                    .subresource("status")
                    .patch(PatchContext.of(PatchType.JSON_MERGE), Serialization.asJson(patch)));
        } catch (KubernetesClientException failed) {
            if (failed.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                    || failed.getCode() == HttpURLConnection.HTTP_CONFLICT) {
                closed = true; // the pod is gone
            } else {
                LOG.log(
                        Level.DEBUG,
                        "status of pod {0} not written: {1}",
                        current.getMetadata().getName(),
                        failed.getMessage());
            }
        }
    }

    private boolean mayRestart() {
        var running = process;
        return switch (Objects.requireNonNullElse(pod.getSpec().getRestartPolicy(), "Always")) {
            case "Never" -> false;
            case "OnFailure" -> running != null && running.exitCode() != 0;
            default -> true;
        };
    }

    private static String phase(int exitCode) {
        return exitCode == 0 ? "Succeeded" : "Failed";
    }

    private boolean isDeleted() {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }

    private boolean isTerminating() {
        return closed || isDeleted();
    }

    private void sleep(long ms) throws InterruptedException {
        if (wake.tryAcquire(ms, TimeUnit.MILLISECONDS)) {
            wake.drainPermits();
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
