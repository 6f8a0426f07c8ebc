package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Disk;
import dev.quorate.operator.plan.state.MemberReport.Role;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MemberClientTest {
    @Test
    void theStatusOfAMemberIsRead() {
        try (var admin = new MemberClient()) {
            MemberReport answer = admin.parse(
                    """
                            {"apiVersion":"v1","version":"0.1.0","id":2,"clusterId":"c","incarnation":"ab","boot":3,"level":1,"supportedLevel":2,
                            "role":"follower","epoch":2,"leader":1,"lastLoggedZxid":"0x200000007","committedZxid":"0x200000001",
                            "appliedZxid":"0x200000001","configVersion":"0x200000001","highestId":5,"voters":[1,2,3],"observers":[4],
                            "change":[{"id":1},{"id":5}],
                            "learners":[],"founded":true,"inSync":true,"stayOutReason":null,"clientAddress":"zk-2:2181",
                            "sessions":0,"settings":{"snapCount":"500"},"diskShort":true,"writesRefused":false,"later":{}}""",
                    "uid", 7);
            assertThat(answer).isEqualTo(new MemberReport(7, "uid", "v1", "0.1.0", "c", Role.FOLLOWER, 1, 2,
                    0x200000007L,
                    new Committed(0x200000001L, 1, 5, List.of(1, 2, 3), List.of(4), true, List.of(1, 5)), true, true,
                    null, 2, new TreeMap<>(Map.of("snapCount", "500")), null, new Disk(true, false), false));
        }
    }

    @Test
    void aMemberThatHasAllDataButStaysOutIsInNoQuorum() {
        try (var admin = new MemberClient()) {
            MemberReport answer = admin.parse("""
                    {"inSync":true,"stayOutReason":"another disk","awaitsReadmission":true}""", "uid", 0);
            assertThat(answer.inSync()).isFalse();
            assertThat(answer.awaitsReadmission()).isTrue();
        }
    }

    @Test
    void aRoleOfALaterReleaseIsUnknown() {
        try (var admin = new MemberClient()) {
            assertThat(admin.parse("{\"role\":\"witness\"}", "uid", 0).role()).isEqualTo(Role.UNKNOWN);
        }
    }

    @Test
    void whatIsNoJsonIsNoAnswer() {
        try (var admin = new MemberClient()) {
            assertThatThrownBy(() -> admin.parse("<html>", "uid", 0)).isInstanceOf(UncheckedIOException.class);
        }
    }
}
