package dev.quorate.ensemble.member.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Message;
import org.junit.jupiter.api.Test;

/** Tests how the log lines of a synchronization name the peer. {@code MemberTest} covers their other contents. */
class CatchUpLogTest {
    private static final class StoppedClock implements Clock {
        @Override
        public long monotonicMs() {
            return 0;
        }

        @Override
        public long wallMs() {
            return 0;
        }
    }

    @Test
    void serverZeroIsLoggedUnderItsNumber() {
        var logger = new RecordingLogger();
        var log = new CatchUpLog(new StoppedClock(), logger);

        log.onSent(MemberIds.SERVER_ZERO, new Message.NewEpoch(1));
        log.onSent(MemberIds.SERVER_ZERO, new Message.Snap(1));
        log.onReceived(MemberIds.SERVER_ZERO, false, new Message.AckNewLeader(1, 5));

        assertThat(logger.lines())
                .containsExactly(
                        "INFO Sending a snapshot to learner 0 in epoch 1 (SNAP)",
                        "INFO Synchronized learner 0 up to zxid 0x5 in epoch 1 in 0 ms: SNAP");
    }
}
