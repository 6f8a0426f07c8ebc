package dev.quorate.ensemble.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the log lines for committed and abandoned reconfigs. */
class ReconfigLogTest {
    private static final Origin ORIGIN = new Origin(1, 11, 1);

    private final RecordingLogger log = new RecordingLogger();
    private final ReconfigLog reconfigs = new ReconfigLog(log);

    private void apply(long zxid, long timeMs, Outcome outcome, long configVersion) {
        var configuration = new Configuration(configVersion, 1, 2,
                List.of(new ConfigMember(1, 11, true, ""), new ConfigMember(2, 0, false, "")), null);
        reconfigs.onApplied(new Entry(zxid, timeMs, new Payload(new byte[1])), outcome,
                new Membership(configuration, 0, null));
    }

    @Test
    void committedReconfigIsLoggedWithMembersAndDuration() {
        apply(0x10, 1000, new Outcome.ChangeAccepted(), 1);
        apply(0x11, 1020, new Outcome.ChangeBegun(), 0x11);
        apply(0x12, 1030, new Outcome.Deleted(), 0x11);
        apply(0x13, 1045, new Outcome.ChangeDone(ORIGIN, 1, new Outcome.Configured()), 0x13);
        apply(0x14, 9000, new Outcome.Configured(), 0x14);
        assertThat(log.lines()).containsExactly(
                "INFO Reconfig committed at zxid 0x13 after 45 ms: voters [1], observers [2], feature level 1",
                "INFO Reconfig committed at zxid 0x14: voters [1], observers [2], feature level 1");
    }

    @Test
    void abandonedReconfigIsLoggedWithItsError() {
        apply(0x10, 1000, new Outcome.ChangeAccepted(), 1);
        apply(0x11, 3000, new Outcome.ChangeDone(ORIGIN, 1, new Outcome.Failed(ErrorCode.NEW_CONFIG_NO_QUORUM)), 1);
        assertThat(log.lines())
                .containsExactly("INFO Reconfig abandoned at zxid 0x11 after 2000 ms: NEW_CONFIG_NO_QUORUM");
    }
}
