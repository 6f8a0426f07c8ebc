package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.health.SlowDiskDetector;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import org.slf4j.Logger;

/** Starts a hand-over (Raft's leadership transfer): on request, or when the leader's disk is slow or low on space. */
final class HandOverTrigger {
    /** Requests within this time count as one hand-over in the log. A shutdown makes two requests, for example. */
    private static final long LOG_INTERVAL_MS = 5_000;

    private final PeerDriver driver;
    private final SlowDiskDetector slowDisk;
    private final DiskPressure diskPressure;
    private final CatchUpSender catchUp;
    private final Clock clock;
    private final Logger log;

    private long loggedEpoch = -1;
    private long loggedMs;

    HandOverTrigger(
            PeerDriver driver,
            SlowDiskDetector slowDisk,
            DiskPressure diskPressure,
            CatchUpSender catchUp,
            Clock clock,
            Logger log) {
        this.driver = driver;
        this.slowDisk = slowDisk;
        this.diskPressure = diskPressure;
        this.catchUp = catchUp;
        this.clock = clock;
        this.log = log;
    }

    /** Called on every tick of an activated leader. */
    void checkDisk(PeerView view, long nowMs) {
        if (slowDisk.shouldHandOver(view, catchUp.isSending(), nowMs)) {
            request("the disk is slow (" + slowDisk + ")");
        } else if (diskPressure.shouldHandOver(view, nowMs)) {
            request("the disk is low on space");
        }
    }

    void request(String reason) {
        PeerView view = driver.view();
        // Only a leader has learners, and it needs a voter among them to hand over to.
        if (view.learners().stream().anyMatch(learner -> learner.voter() && learner.inSync())) {
            logRequest(view, reason);
        }
        driver.step(new Event.HandOver(diskPressure.unfitSuccessors(view)));
    }

    private void logRequest(PeerView view, String reason) {
        long nowMs = clock.monotonicMs();
        if (view.epoch() == loggedEpoch && nowMs - loggedMs < LOG_INTERVAL_MS) {
            return;
        }
        loggedEpoch = view.epoch();
        loggedMs = nowMs;
        log.info(
                "Handing over leadership of epoch {} at zxid {}: {}",
                view.epoch(),
                Zxid.text(view.lastLoggedZxid()),
                reason);
    }
}
