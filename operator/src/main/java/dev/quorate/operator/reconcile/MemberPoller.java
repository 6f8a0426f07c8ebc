package dev.quorate.operator.reconcile;

import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.OldReleaseException;
import dev.quorate.admin.ReplyText;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.act.MemberStatusMapper;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.ObservedPod;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.ResourceEventAware;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the status of members in the background: often while an ensemble is changing, and rarely while it is settled.
 * A settled ensemble is polled more often while a change of its leader is likely. A reconciliation is triggered only when a report
 * differs from the previous one.
 */
final class MemberPoller extends AbstractEventSource<MemberReport, Ensemble> implements ResourceEventAware<Ensemble> {
    /** The polling periods for a changing and for a settled ensemble. */
    record Periods(Duration busy, Duration settled) {}

    /** Why the replies of a Pod cannot be used. */
    private record InvalidReply(
            String podUid, String cause, @Nullable String oldRelease) {}

    /** A condition may quote the cause once for each member. */
    private static final int MAX_CAUSE_CHARS = 200;

    /** A report is dropped after this many consecutive failures, so that one lost packet has no effect. */
    private static final int MAX_FAILURES = 2;

    private static final long LONG_AGO_MS = Long.MIN_VALUE / 2;

    /** The longest wait for the first reports, unless a first poll is still queued. It exceeds the time that two polls take to time out. */
    private static final long FIRST_REPORTS_TIMEOUT_MS = 10_000;

    /** The polling period for a settled ensemble whose leader is uncertain. */
    private static final long UNCERTAIN_PERIOD_MS = 400;

    /** That period grows if many are uncertain, so that together they get at most 100 rounds of polls a second. */
    private static final long UNCERTAIN_PERIOD_PER_ENSEMBLE_MS = 10;

    /**
     * Each further ensemble that is changing adds this to the period of all that are. Polls that time out on an
     * overloaded operator make ensembles look changing, and must not add to the load.
     */
    private static final long BUSY_PERIOD_PER_ENSEMBLE_MS = 20;

    /** Keeps the reports recent enough for a rolling update. */
    private static final long MAX_BUSY_PERIOD_MS = 2_000;

    private static final long MAX_HANDSHAKE_HOLD_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(MemberPoller.class);

    private final AdminClients admin;
    private final LongSupplier clockMs;
    private final Periods periods;
    private final Consumer<Ensemble> onDeleted;
    private final Map<ResourceID, PolledEnsemble> ensembles = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("member-poller").daemon().factory());

    private final HandshakeQueue handshakes = new HandshakeQueue(MAX_HANDSHAKE_HOLD_MS, timer);

    /** @param onDeleted called for each deleted Ensemble */
    MemberPoller(AdminClients admin, LongSupplier clockMs, Periods periods, Consumer<Ensemble> onDeleted) {
        super(MemberReport.class, "member-reports");
        this.onDeleted = onDeleted;
        this.admin = admin;
        this.clockMs = clockMs;
        this.periods = periods;
    }

    @Override
    public void start() {
        super.start();
        long periodMs = periods.busy().toMillis();
        var unused = timer.scheduleWithFixedDelay(this::pollDue, periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void stop() {
        super.stop();
        timer.shutdownNow();
        admin.close();
    }

    @Override
    public Set<MemberReport> getSecondaryResources(Ensemble primary) {
        return Set.copyOf(
                latestReports(ResourceID.fromResource(primary), List.of()).values());
    }

    @Override
    public void onResourceDeleted(Ensemble ensemble) {
        ensembles.remove(ResourceID.fromResource(ensemble));
        onDeleted.accept(ensemble);
    }

    /** Returns the latest reports of these Pods, by member id. */
    SortedMap<Integer, MemberReport> latestReports(ResourceID ensemble, Collection<ObservedPod> pods) {
        var reports = new TreeMap<Integer, MemberReport>();
        PolledEnsemble polled = ensembles.get(ensemble);
        if (polled != null) {
            for (ObservedPod pod : pods) {
                MemberReport report = polled.report(pod.id());
                if (report != null && report.podUid().equals(pod.uid())) {
                    reports.put(pod.id(), report);
                }
            }
        }
        return reports;
    }

    /** Adds to a Pod why its member's replies cannot be used, if that is so. */
    ObservedPod withInvalidReply(ResourceID ensemble, ObservedPod pod) {
        PolledEnsemble polled = ensembles.get(ensemble);
        InvalidReply reply = polled == null ? null : polled.invalidReplies.get(pod.id());
        return reply != null && reply.podUid().equals(pod.uid())
                ? pod.withInvalidReply(reply.cause(), reply.oldRelease())
                : pod;
    }

    /**
     * Returns whether this operator has polled all Pods of the ensemble, or has tried for long enough. Until then, the
     * status and labels that the previous operator wrote must stay. Ask before reading the reports.
     */
    boolean hasInitialReports(ResourceID ensemble) {
        PolledEnsemble polled = ensembles.get(ensemble);
        return polled != null
                && (polled.reconciled
                        || (clockMs.getAsLong() - polled.sinceMs >= FIRST_REPORTS_TIMEOUT_MS
                                && polled.pods.stream().allMatch(polled::wasTried))
                        || polled.pods.stream().allMatch(polled::wasPolled));
    }

    /** Sets the Pods to poll for an ensemble, replacing the previous ones. */
    PolledEnsemble setPods(ResourceID ensemble, Collection<ObservedPod> pods) {
        return ensembles.compute(ensemble, (id, known) -> {
            PolledEnsemble polled = known == null ? new PolledEnsemble(clockMs.getAsLong()) : known;
            polled.pods = List.copyOf(pods);
            return polled;
        });
    }

    /** Like {@link #setPods}, after a complete reconciliation. Pods that appear from now on are not waited for. */
    void track(ResourceID ensemble, Collection<ObservedPod> pods, boolean settled) {
        PolledEnsemble polled = setPods(ensemble, pods);
        polled.settled = settled;
        polled.reconciled = true;
    }

    /** Polls all members of an ensemble after this delay, in addition to the polls that are due until then. */
    void pollAfter(ResourceID ensemble, Duration delay) {
        PolledEnsemble polled = ensembles.get(ensemble);
        if (polled != null && delay.isZero()) {
            polled.polledAtMs = LONG_AGO_MS;
        } else if (polled != null) {
            polled.requestedAtMs = clockMs.getAsLong() + delay.toMillis();
        }
    }

    private void pollDue() {
        try {
            long nowMs = clockMs.getAsLong();
            List<PolledEnsemble> uncertain = ensembles.values().stream()
                    .filter(PolledEnsemble::isLeaderUncertain)
                    .toList();
            long uncertainPeriodMs = Math.max(UNCERTAIN_PERIOD_MS, uncertain.size() * UNCERTAIN_PERIOD_PER_ENSEMBLE_MS);
            for (PolledEnsemble polled : uncertain) {
                if (nowMs - polled.polledAtMs >= uncertainPeriodMs) {
                    polled.polledAtMs = LONG_AGO_MS;
                }
            }
            long busy = ensembles.values().stream()
                    .filter(polled -> !polled.settled)
                    .count();
            long busyPeriodMs = Math.min(MAX_BUSY_PERIOD_MS, (busy - 1) * BUSY_PERIOD_PER_ENSEMBLE_MS);
            ensembles.forEach((id, polled) -> {
                long periodMs = polled.settled ? periods.settled().toMillis() : busyPeriodMs;
                boolean requested = polled.polledAtMs < polled.requestedAtMs && polled.requestedAtMs <= nowMs;
                if (requested || nowMs - polled.polledAtMs >= periodMs) {
                    polled.polledAtMs = nowMs;
                    polled.pods.forEach(pod -> poll(id, polled, pod));
                }
            });
        } catch (RuntimeException e) {
            // A scheduled task that throws never runs again, which would stop all polling.
            LOG.error("Failed to poll members; retrying", e);
        }
    }

    private void poll(ResourceID id, PolledEnsemble polled, ObservedPod pod) {
        String ip = pod.status().ip();
        if (ip == null || !polled.inFlight.add(pod.uid())) {
            return;
        }
        // A member without a report has no open connection.
        if (polled.report(pod.id()) == null && admin.usesTls(pod.uid())) {
            handshakes.add(() -> send(id, polled, pod, ip), polled.failures.containsKey(pod.id()));
        } else {
            var unused = send(id, polled, pod, ip);
        }
    }

    private CompletableFuture<?> send(ResourceID id, PolledEnsemble polled, ObservedPod pod, String ip) {
        long atMs = clockMs.getAsLong();
        AdminClients.Endpoint endpoint = admin.of(pod.uid(), ip);
        return endpoint.client()
                .status(endpoint.address())
                .thenApply(status -> MemberStatusMapper.toReport(status, pod.uid(), atMs))
                .handle((report, failure) -> {
                    polled.inFlight.remove(pod.uid());
                    if (failure != null) {
                        LOG.debug("Failed to poll Pod {}: {}", pod.name(), failure.getMessage());
                    }

                    if (report == null && polled.report(pod.id()) != null) {
                        polled.polledAtMs = LONG_AGO_MS; // Clients are sent to the member until a second poll fails.
                    }
                    boolean changed = polled.update(pod.id(), report);
                    changed |= polled.updateInvalidReply(pod, invalidReply(pod, failure));
                    if (changed && ensembles.get(id) == polled && isRunning()) {
                        polled.polledAtMs =
                                LONG_AGO_MS; // If one member's state has changed, the others' may change too.
                        getEventHandler().handleEvent(new Event(id));
                    }
                    return null;
                });
    }

    /** Returns what is wrong with the reply, or null if it is valid or none arrived. */
    private static @Nullable InvalidReply invalidReply(ObservedPod pod, @Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OldReleaseException old) {
                return new InvalidReply(pod.uid(), "its release " + old.release() + " is too old", old.release());
            }
            if (cause instanceof MalformedBodyException
                    || cause instanceof RequestRefusedException
                    || cause instanceof ProtocolException) {
                return new InvalidReply(
                        pod.uid(), ReplyText.shorten(String.valueOf(cause.getMessage()), MAX_CAUSE_CHARS), null);
            }
        }
        return null;
    }

    /** The polling state and the latest reports of one ensemble. */
    static final class PolledEnsemble {
        private final Map<Integer, MemberReport> reports = new ConcurrentHashMap<>();
        private final Map<Integer, Integer> failures = new ConcurrentHashMap<>();
        private final Map<Integer, InvalidReply> invalidReplies = new ConcurrentHashMap<>();
        private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
        private volatile List<ObservedPod> pods = List.of();
        private volatile boolean settled;
        private volatile long polledAtMs = LONG_AGO_MS;

        private volatile long requestedAtMs = LONG_AGO_MS;
        private final long sinceMs;
        private volatile boolean reconciled;

        PolledEnsemble(long sinceMs) {
            this.sinceMs = sinceMs;
        }

        /** Returns whether a Pod has responded, has failed repeatedly, or has no IP address. */
        boolean wasPolled(ObservedPod pod) {
            return pod.status().ip() == null
                    || reports.containsKey(pod.id())
                    || failures.getOrDefault(pod.id(), 0) >= MAX_FAILURES;
        }

        private boolean wasTried(ObservedPod pod) {
            return wasPolled(pod) || failures.containsKey(pod.id());
        }

        /** Returns the Pod of a member whose latest report has the role leader. */
        private Optional<ObservedPod> leader() {
            return pods.stream()
                    .filter(pod -> {
                        MemberReport report = reports.get(pod.id());
                        return report != null
                                && report.election().role() == Role.LEADER
                                && report.podUid().equals(pod.uid());
                    })
                    .findFirst();
        }

        /** Returns whether no leader is known, its Pod is not ready or is being deleted, or it has not answered its last poll. */
        boolean isLeaderUncertain() {
            return leader().filter(pod -> pod.ready() && !pod.terminating())
                    .filter(pod -> !failures.containsKey(pod.id()) && !inFlight.contains(pod.uid()))
                    .isEmpty();
        }

        @Nullable
        MemberReport report(int id) {
            return reports.get(id);
        }

        /** Records a report, or a failure if it is null. Returns whether the member's known state has changed. */
        boolean update(int id, @Nullable MemberReport report) {
            if (report == null) {
                int consecutive = failures.merge(id, 1, Integer::sum);
                return consecutive >= MAX_FAILURES && reports.remove(id) != null;
            }
            failures.remove(id);
            MemberReport before = reports.put(id, report);
            return before == null || !Objects.equals(before.withoutProgress(), report.withoutProgress());
        }

        /** Records the cause once the member has no report. Returns whether the recorded cause has changed. */
        private boolean updateInvalidReply(ObservedPod pod, @Nullable InvalidReply reply) {
            if (reply == null || reports.containsKey(pod.id())) {
                return invalidReplies.remove(pod.id()) != null;
            }
            return !reply.equals(invalidReplies.put(pod.id(), reply));
        }
    }
}
