package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.MemberStatus;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Flag;
import dev.quorate.operator.plan.state.MemberReport.QuarantinedData;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.TestReport;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the conversion of a member's status into the planner's report. */
class MemberStatusMapperTest {
    @Test
    void statusIsConvertedToAReport() {
        MemberReport report = report("""
                {"supportedLevel":2,"role":"follower","epoch":2,"leader":1,"lastLoggedZxid":"0x200000007",
                "configVersion":"0x200000001","highestId":5,"voters":[1,2,3],"observers":[4],
                "change":[{"id":1,"role":"voter","address":"a","incarnation":"1"},
                {"id":5,"role":"voter","address":"e","incarnation":"5"}],
                "inSync":true,"settings":{"snapCount":"500"},"diskShort":true,
                "treeSize":{"bytes":95,"limitBytes":100,"full":true},"later":{}}""");
        assertThat(report)
                .isEqualTo(new MemberReport(
                        7,
                        "uid",
                        Set.of(Flag.BOOTSTRAPPED, Flag.IN_SYNC, Flag.LOW_ON_DISK, Flag.TREE_FULL),
                        new MemberReport.Release("v1", "0.9.0", 2),
                        new MemberReport.Election(Role.FOLLOWER, 1, null, 0),
                        new MemberReport.Data("c", 2, 0x200000007L, null, 95),
                        new Committed(0x200000001L, 1, 5, List.of(1, 2, 3), List.of(4), true, List.of(1, 5), List.of()),
                        new MemberReport.Loaded(new TreeMap<>(Map.of("snapCount", "500")), null, List.of()),
                        0,
                        TestReport.vitals("c", report.flags(), null)));
    }

    @Test
    void failedHandshakesAreReported() {
        assertThat(report("""
                {"tls":{"secureClientPort":2181,"clientPort":"tls","peerPort":"plain","adminPort":"plain","client":null,
                "quorum":null,"dialsWithTls":false,"plainSessions":0,"tlsSessions":0,"clientHandshakesFail":true}}""").flags()).contains(Flag.CLIENT_HANDSHAKES_FAIL);
    }

    @Test
    void memberIsUnfitToLeadOnlyIfEveryQuorumNeedsASlowLink() {
        String status = """
                {"inSync":true,"voters":[1,2,3],
                "slowLinks":[{"member":3,"flapping":false},{"member":%d,"flapping":true}]}""";
        assertThat(report(status.formatted(4)).isFitToLead()).isTrue();
        assertThat(report(status.formatted(1)).isFitToLead()).isFalse();
    }

    @Test
    void memberWithASlowDiskIsUnfitToLead() {
        MemberReport report = report("""
                {"inSync":true,"diskSlow":true,"connections":12}""");
        assertThat(report.flags()).contains(Flag.SLOW_DISK);
        assertThat(report.isFitToLead()).isFalse();
        assertThat(report.connections()).isEqualTo(12);
        assertThat(report.withoutProgress().connections()).isZero();
    }

    @Test
    void excludedMemberIsNotInSyncAlthoughItHasAllData() {
        MemberReport report = report("""
                {"inSync":true,"stayOutReason":"another disk","awaitsReadmission":true}""");
        assertThat(report.inSync()).isFalse();
        assertThat(report.awaitsReadmission()).isTrue();
    }

    @Test
    void quarantinedDataIsReported() {
        assertThat(report("""
                {"setAside":{"reason":"copy","epoch":2,"lastZxid":"0x3","damage":"gap"}}""").data().quarantined()).isEqualTo(new QuarantinedData(2, 3, true));
    }

    @Test
    void everyRoleKeepsItsName() {
        for (Role role : Role.values()) {
            assertThat(report("{\"role\":\"" + role.text() + "\"}").election().role())
                    .isEqualTo(role);
        }
    }

    @Test
    void roleOfALaterReleaseIsUnknown() {
        assertThat(report("{\"role\":\"witness\"}").election().role()).isEqualTo(Role.UNKNOWN);
    }

    private static MemberReport report(String fields) {
        return MemberStatusMapper.toReport(
                AdminJson.readResponse(MemberStatuses.with(fields), MemberStatus.class), "uid", 7);
    }

    @Test
    void longTextsAreShortened() {
        MemberReport report = report("""
                {"apiVersion":"%1$s","version":"%1$s","clusterId":"%1$s","stayOutReason":"%1$s",
                "tls":{"secureClientPort":0,"clientPort":"tls","peerPort":"tls","adminPort":"tls","dialsWithTls":true,
                "plainSessions":0,"tlsSessions":0,"clientHandshakesFail":false,"quorum":null,
                "client":{"sha256":"a","subject":"","notAfter":"","trustedSha256":[],"reloadError":"%1$s"}}}""".formatted("a\\n\\ud800".repeat(10_000)));

        assertThat(report.toString().length()).isLessThan(4000);
        assertThat(report.toString()).doesNotContain("\n", "\ud800");
    }

    @Test
    void impossibleStatusIsRefused() {
        List<Integer> many = IntStream.rangeClosed(1, 2000).boxed().toList();
        String member = "{\"id\":1,\"role\":\"voter\",\"address\":\"a\",\"incarnation\":\"1\"}";
        for (String fields : List.of(
                "\"voters\":" + many,
                "\"observers\":" + many,
                "\"voters\":[1,2],\"observers\":[2]",
                "\"voters\":[-1]",
                "\"highestId\":" + Integer.MAX_VALUE,
                "\"change\":" + Collections.nCopies(2, member),
                "\"peerKeyIds\":" + Collections.nCopies(2000, "\"\""),
                "\"settings\":{\"a\":\"" + "x".repeat(100_000) + "\"}")) {
            assertThatThrownBy(() -> report("{" + fields + "}"), "%.40s", fields)
                    .isInstanceOf(MalformedBodyException.class)
                    .hasMessageContaining("status");
        }
    }
}
