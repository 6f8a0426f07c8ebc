package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.metrics.ReplicationMetrics;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Records the {@link ReplicationMetrics} by observing the effects of the protocol. */
final class ReplicationMeter {
    private final ReplicationMetrics metrics = new ReplicationMetrics();
    private final Clock clock;
    private final long startedNs;
    private RoleName role = RoleName.LOOKING;
    private boolean inSync;
    private long syncStartedNs;
    private boolean hasLostSync;
    private long syncLostNs;

    ReplicationMeter(Clock clock) {
        this.clock = clock;
        this.startedNs = clock.monotonicNs();
    }

    ReplicationMetrics metrics() {
        return metrics;
    }

    void onLoaded() {
        metrics.loadNs.record(clock.monotonicNs() - startedNs);
    }

    void observe(Effect effect) {
        switch (effect) {
            case Effect.Append append -> onAppend(append.entries());
            case Effect.Commit commit -> onCommit(commit.entries());
            case Effect.Send send -> {
                if (send.message() instanceof Message.Diff || send.message() instanceof Message.Trunc) {
                    metrics.diffsSent.increment();
                }
            }
            case Effect.SendSnapshot unused -> metrics.snapshotsSent.increment();
            case Effect.RoleChanged changed -> onRoleChanged(changed.view());
            case Effect.Activated unused -> {
                metrics.leaderSinceUptimeMs = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - startedNs);
                metrics.proposalBytes.reset();
            }
            default -> {
                // Other effects are not measured.
            }
        }
    }

    private void onAppend(List<Entry> entries) {
        if (isLearner()) {
            metrics.proposalsReceived.add(entries.size());
            recordAges(entries, metrics.proposalLatencyNs);
            return;
        }
        for (int i = 0; i < entries.size(); i++) {
            metrics.proposalBytes.record(entries.get(i).payload().size());
        }
    }

    private void onCommit(List<Entry> entries) {
        if (isLearner()) {
            metrics.commitsReceived.add(entries.size());
        }
        recordAges(entries, metrics.propagationLatencyNs);
    }

    /** Records once per run of equal timestamps. Catch-up is left out, because its transactions may be days old. */
    private void recordAges(List<Entry> entries, Histogram agesNs) {
        if (!inSync) {
            return;
        }
        long nowMs = clock.wallMs();
        int start = 0;
        for (int end = 1; end <= entries.size(); end++) {
            long timeMs = entries.get(start).timeMs();
            if (end == entries.size() || entries.get(end).timeMs() != timeMs) {
                agesNs.record(TimeUnit.MILLISECONDS.toNanos(Math.max(0, nowMs - timeMs)), end - start);
                start = end;
            }
        }
    }

    private void measureUnavailability(PeerView view) {
        if (inSync && !view.inSync()) {
            hasLostSync = true;
            syncLostNs = clock.monotonicNs();
        } else if (hasLostSync && !inSync && view.inSync()) {
            long durationNs = clock.monotonicNs() - syncLostNs;
            metrics.unavailableNs.record(durationNs);
            if (view.role() == RoleName.LEADING) {
                metrics.leaderUnavailableNs.record(durationNs);
            }
        }
    }

    private void onRoleChanged(PeerView view) {
        measureUnavailability(view);
        if (view.role() != role || (inSync && !view.inSync())) {
            syncStartedNs = clock.monotonicNs();
        }
        if (view.isSyncedLearner() && !inSync) {
            var durations = view.role() == RoleName.FOLLOWING ? metrics.followerSyncNs : metrics.observerSyncNs;
            durations.record(clock.monotonicNs() - syncStartedNs);
        }
        role = view.role();
        inSync = view.inSync();
    }

    private boolean isLearner() {
        return role == RoleName.FOLLOWING || role == RoleName.OBSERVING;
    }
}
