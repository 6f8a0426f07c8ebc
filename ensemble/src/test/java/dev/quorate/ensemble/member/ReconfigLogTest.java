package dev.quorate.ensemble.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.tree.model.Command;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the log lines for committed, abandoned and refused reconfigs. */
class ReconfigLogTest {
    private static final Origin ORIGIN = new Origin(1, 11, 1);

    private final RecordingLogger log = new RecordingLogger();
    private final ReconfigLog reconfigs = new ReconfigLog(log);

    private void apply(long zxid, long timeMs, Outcome outcome, long configVersion) {
        var configuration = new Configuration(
                configVersion,
                1,
                2,
                List.of(new ConfigMember(1, 11, true, ""), new ConfigMember(2, 0, false, "")),
                null);
        reconfigs.onApplied(
                new Entry(zxid, timeMs, new Payload(new byte[1])), outcome, new Membership(configuration, 0, null));
    }

    @Test
    void committedReconfigIsLoggedWithMembersAndDuration() {
        apply(0x10, 1000, new Outcome.ChangeAccepted(), 1);
        apply(0x11, 1020, new Outcome.ChangeBegun(), 0x11);
        apply(0x12, 1030, new Outcome.Deleted(), 0x11);
        apply(0x13, 1045, new Outcome.ChangeDone(ORIGIN, 1, new Outcome.Configured()), 0x13);
        apply(0x14, 9000, new Outcome.Configured(), 0x14);
        assertThat(log.lines())
                .containsExactly(
                        "INFO Reconfig committed at zxid 0x13 after 45 ms: voters [1], observers [2], feature level 1",
                        "INFO Reconfig committed at zxid 0x14: voters [1], observers [2], feature level 1");
    }

    @Test
    void abandonedReconfigIsLoggedWithItsError() {
        apply(0x10, 1000, new Outcome.ChangeAccepted(), 1);
        apply(0x11, 3000, new Outcome.ChangeDone(ORIGIN, 1, new Outcome.Failed(ErrorCode.NEW_CONFIG_NO_QUORUM)), 1);
        assertThat(log.lines())
                .containsExactly("INFO Reconfig abandoned at zxid 0x11 after 2000 ms:"
                        + " NEW_CONFIG_NO_QUORUM. A new voter, or a quorum of the new voters, was not in sync with the leader"
                        + " in time; or a member does not support the requested feature level");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BAD_ARGUMENTS        | server.6=0.0.0.0:1:2;3 | other members cannot connect to 0.0.0.0
            BAD_ARGUMENTS        | server.4=b:1:2;3       | server.4 cannot join: a new id must exceed 5
            BAD_ARGUMENTS        | server.4=b:1:2;3       | start it with an empty data directory as server.6
            BAD_ARGUMENTS        | server.6=b:1:2         | has no client port
            BAD_VERSION          | server.6=b:1:2;3       | expects configuration version 0x7, but the current one is 0x8
            RECONFIG_IN_PROGRESS | server.6=b:1:2;3       | another change has not finished
            NO_AUTH              | server.6=b:1:2;3       | may not write /zookeeper/config
            SESSION_EXPIRED      | server.6=b:1:2;3       | session has expired or moved
            SESSION_MOVED        | server.6=b:1:2;3       | session has expired or moved
            CONNECTION_LOSS      | server.6=b:1:2;3       | closed to clients for a migration or an export
            UNIMPLEMENTED        | server.6=b:1:2;3       | needs a higher feature level
            SYSTEM_ERROR         | server.6=b:1:2;3       | could not be applied
            """)
    void refusedReconfigIsLoggedWithItsReason(ErrorCode error, String joining, String reason) {
        var configuration = new Configuration(8, 2, 5, List.of(new ConfigMember(1, 11, true, "a:1:2;3")), null);
        reconfigs.onRefused(0x10, new Command.Reconfig(joining, "", null, 7), error, configuration, 0);
        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("WARN Reconfig refused at zxid 0x10 with " + error)
                .contains(reason);
    }

    @Test
    void repeatedRefusalIsLoggedOnce() {
        var configuration = new Configuration(8, 2, 5, List.of(new ConfigMember(1, 11, true, "a:1:2;3")), null);
        for (int zxid = 1; zxid <= 20; zxid++) {
            reconfigs.onRefused(zxid, new Command.Reconfig("", "1", null, -1), ErrorCode.NO_AUTH, configuration, zxid);
        }
        assertThat(log.lines()).hasSize(1);
    }
}
