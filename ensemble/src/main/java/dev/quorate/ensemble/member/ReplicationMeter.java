package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;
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
            case Effect.Commit commit when isLearner() -> metrics.commitsReceived.add(commit.entries().size());
            case Effect.Send send when send.message() instanceof Message.Diff
                    || send.message() instanceof Message.Trunc -> metrics.diffsSent.increment();
            case Effect.SendSnapshot _ -> metrics.snapshotsSent.increment();
            case Effect.RoleChanged changed -> onRoleChanged(changed.view());
            case Effect.Activated _ -> {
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
            return;
        }
        for (int i = 0; i < entries.size(); i++) {
            metrics.proposalBytes.record(entries.get(i).payload().size());
        }
    }

    private void onRoleChanged(PeerView view) {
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
