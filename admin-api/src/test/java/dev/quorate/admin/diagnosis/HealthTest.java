package dev.quorate.admin.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.Limit;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Observation.Answer;
import dev.quorate.admin.diagnosis.Observation.Response;
import dev.quorate.admin.diagnosis.Observation.Silence;
import dev.quorate.admin.diagnosis.Problem.Code;
import dev.quorate.testkit.RecordedStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the diagnosis on statuses as members send them. */
class HealthTest {
    /** A later field overrides an earlier one of the same name. */
    private static final String STATUS = RecordedStatus.of("0.9.0")
            .replace("\"settings\":", "\"level\":LEVEL,\"role\":\"follower\",\"voters\":[1,2,3],MORE\"settings\":");

    private static final Response SERVING = answer(3, "");
    private static final Response DOWN = new Silence("connection refused", false);

    private static Response answer(int level, String fields) {
        return new Answer(Vitals.of(AdminJson.readResponse(
                STATUS.replace("LEVEL", "" + level).replace("MORE", fields), MemberStatus.class)));
    }

    private static Response tree(int level, long bytes) {
        return answer(level, "\"treeSize\":{\"bytes\":%d,\"limitBytes\":1048576,\"full\":false},".formatted(bytes));
    }

    private static Response limit(String name, long used, long max, boolean refusing) {
        return answer(
                3,
                "\"limits\":[{\"name\":\"%s\",\"tenant\":\"solr\",\"used\":%d,\"max\":%d,\"refusing\":%b}],"
                        .formatted(name, used, max, refusing));
    }

    private static Health diagnose(Response... responses) {
        return Health.of(
                IntStream.rangeClosed(1, responses.length)
                        .mapToObj(id -> new Observation(id, "Member " + id, true, false, null, null, responses[id - 1]))
                        .toList(),
                Platform.HOSTS);
    }

    private static Problem only(Health health) {
        assertThat(health.problems()).hasSize(1);
        return health.problems().getFirst();
    }

    @Test
    void servingMembersAreHealthy() {
        assertThat(diagnose(SERVING, SERVING, SERVING)).isEqualTo(new Health(List.of(), new Tolerance(1, null, null)));
    }

    @Test
    void lostMemberLeavesNoSpareVoter() {
        Health health = diagnose(SERVING, SERVING, DOWN);
        assertThat(health.problems()).map(Problem::code).containsExactly(Code.MemberUnreachable, Code.NoSpareVoter);
        assertThat(health.problems()).map(Problem::failsStatus).containsExactly(true, false);
        assertThat(health.tolerance()).isEqualTo(new Tolerance(0, null, null));
    }

    @Test
    void refusedServerIsToldTheCauseFirst() {
        String status = STATUS.replace("LEVEL", "3")
                .replace("\"inSync\":true", "\"inSync\":false")
                .replace(
                        "MORE",
                        "\"serverLines\":{\"listed\":[],\"unapplied\":[],\"separateTrees\":[],\"refused\":[],"
                                + "\"refusedBy\":[2]},");
        Problem first = Health.seenBy(AdminJson.readResponse(status, MemberStatus.class))
                .getFirst();
        assertThat(first.failsStatus()).isTrue();
        assertThat(first.withNextStep()).contains("unlisted", "quorate members").doesNotContain("disk");
    }

    @Test
    void serverLinesOfAnotherEnsembleAreNotToBeApplied() {
        String lines = "\"serverLines\":{\"listed\":[],\"unapplied\":[1],\"separateTrees\":[],\"refused\":[],"
                + "\"refusedBy\":[]},";
        assertThat(only(diagnose(SERVING, SERVING, answer(3, lines))).code()).isEqualTo(Code.ServerLinesNotApplied);
        assertThat(only(diagnose(SERVING, SERVING, answer(3, lines + "\"clusterId\":\"other\",")))
                        .code())
                .isEqualTo(Code.WrongCluster);
    }

    @Test
    void pausedMemberIsNotSaidToHaveExited() {
        assertThat(only(diagnose(new Silence("request timed out", false))).nextStep())
                .contains("paused")
                .doesNotContain("exited");
    }

    @Test
    void memberWhoseAdminPortIsUnknownStillCountsIfTheLeaderHearsIt() {
        Health health = diagnose(SERVING, SERVING, new Silence("no endpoint", true));
        assertThat(only(health).code()).isEqualTo(Code.MemberUnreachable);
        assertThat(health.tolerance()).isEqualTo(new Tolerance(1, null, null));
    }

    @Test
    void silenceIsNoProofOfALostQuorum() {
        Health health = diagnose(DOWN, DOWN, DOWN);
        assertThat(health.problems()).map(Problem::code).containsOnly(Code.MemberUnreachable);
        assertThat(health.tolerance()).isNull();
    }

    /** Each letter is the zone of a voter. A capital one is down. */
    @ParameterizedTest
    @CsvSource({
        "a, 0, 0, false",
        "abc, 1, 1, false",
        "abb, 1, 0, true",
        "aaa, 1, 0, true",
        "abC, 0, 0, false",
        "aabc, 1, 0, false",
        "aabbc, 2, 1, false",
        "aabbC, 1, 0, false",
        "abcde, 2, 2, false",
        "aaabc, 2, 0, true"
    })
    void toleranceAssumesTheWorstFailures(String layout, int members, int domains, boolean crowded) {
        var voters = new ArrayList<Observation>();
        for (int i = 0; i < layout.length(); i++) {
            char letter = layout.charAt(i);
            String domain = String.valueOf(Character.toLowerCase(letter));
            Response response = Character.isLowerCase(letter) ? SERVING : DOWN;
            voters.add(new Observation(voters.size() + 1, "Member", true, false, domain, domain, response));
        }
        voters.add(new Observation(9, "Observer", false, false, "a", null, SERVING));
        Health health = Health.of(voters, Platform.KUBERNETES);

        assertThat(health.tolerance()).isEqualTo(new Tolerance(members, domains, domains));
        assertThat(health.problems())
                .filteredOn(problem -> problem.code().name().startsWith("Majority"))
                .hasSize(crowded ? 2 : 0)
                .noneMatch(Problem::failsStatus);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HOSTS      | 2 | 2 members
            HOSTS      | 1 | 2 members, at most 1 host
            HOSTS      | 0 | 2 members, 0 hosts
            KUBERNETES | 2 | 2 members, 2 nodes
            """)
    void differentHostNamesAreNotTakenForDifferentMachines(Platform platform, int nodes, String expected) {
        assertThat(new Tolerance(2, nodes, null).sentence(platform)).endsWith(": " + expected);
    }

    @ParameterizedTest
    @CsvSource({
        "3, 800000, TreeNearLimit, false, has reached 75% of its size limit of 1 MiB",
        "3, 950000, TreeNearLimit, true, has reached 90%",
        "3, 1048500, TreeFull, true, The tree is full and refuses writes",
        "1, 2000000, TreeNearLimit, true, has reached 90%"
    })
    void treeHasOneProblemForAllMembers(int level, long bytes, Code code, boolean failsStatus, String message) {
        Problem problem = only(diagnose(tree(level, bytes), tree(level, bytes), tree(level, bytes)));
        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.failsStatus()).isEqualTo(failsStatus);
        assertThat(problem.message()).contains(message);
        assertThat(problem.nextStep()).contains("quorate du");
    }

    @Test
    void wrongTreeOfTheLeaderIsNotBlamedOnItsFollowers() {
        var vitals = ((Answer) answer(
                        3, "\"divergence\":{\"zxid\":\"0x1\",\"members\":[1],\"outvoted\":[1],\"quarantined\":false},"))
                .vitals();
        var follower = new Answer(vitals, true, null);
        Problem problem = only(diagnose(new Answer(vitals), follower, follower));
        assertThat(problem.code()).isEqualTo(Code.TreesDiffer);
        assertThat(problem.member()).isEqualTo(1);
    }

    @Test
    void quarantinedTreeIsNamed() {
        Response keeper =
                answer(3, "\"divergence\":{\"zxid\":\"0x1\",\"members\":[1],\"outvoted\":[],\"quarantined\":true},");
        assertThat(only(diagnose(keeper, SERVING, SERVING)).message())
                .contains("replaced that of member 1, which is kept in the folder 'disputed'");
    }

    @Test
    void tenantIsNamedWithItsLimit() {
        Response full = limit("bytes", (64 << 20) - 100, 64 << 20, false);
        Problem problem = only(diagnose(full, full, SERVING));
        assertThat(problem.message()).startsWith("Tenant solr is at its limit of 64 MiB,");
        assertThat(problem.nextStep()).contains("quorate tenant solr --max-bytes");
        assertThat(problem.failsStatus()).isFalse();
    }

    @Test
    void refusalOnOneMemberOutranksAWarningOfAnother() {
        Problem problem = only(diagnose(limit("watches", 80, 100, false), limit("watches", 100, 100, true), SERVING));
        assertThat(problem.code()).isEqualTo(Code.TenantAtLimit);
        assertThat(problem.member()).isEqualTo(2);
    }

    @Test
    void textDoesNotChangeWithTheLoad() {
        assertThat(limit("znodes", 76, 100, false)).isEqualTo(limit("znodes", 89, 100, false));
    }

    @ParameterizedTest
    @EnumSource
    void everyLimitIsAProblemAtAndBeforeIt(Limit limit) {
        Problem at = only(diagnose(limit(limit.id(), 0, 0, true)));
        Problem near = only(diagnose(limit(limit.id(), 80, 100, false)));
        assertThat(at.code()).isIn(Code.AtLimit, Code.TenantAtLimit, Code.TreeFull);
        assertThat(near.code()).isIn(Code.NearLimit, Code.TenantNearLimit, Code.TreeNearLimit);
        assertThat(List.of(at, near)).allSatisfy(problem -> {
            assertThat(problem.limit()).isEqualTo(limit.id());
            assertThat(problem.tenant()).isEqualTo(limit == Limit.TREE_BYTES ? null : "solr");
            assertThat(problem.failsStatus()).isFalse();
        });
    }

    @Test
    void limitOfALaterReleaseIsReportedByItsName() {
        Problem problem = only(diagnose(limit("quorate.laterLimit", 0, 0, true)));
        assertThat(problem.code()).isEqualTo(Code.AtLimit);
        assertThat(problem.message()).contains("quorate.laterLimit", "solr");
    }

    @Test
    void twinIsOneProblemThatNamesItsHost() {
        var reporter = answer(3, "\"twins\":[{\"member\":3,\"host\":\"192.0.2.7\"}],");
        Problem twin = only(diagnose(reporter, reporter, SERVING));
        assertThat(twin.code()).isEqualTo(Code.TwinMember);
        assertThat(twin.message()).isEqualTo("A process at 192.0.2.7 claims to be member 3, and is refused");
        assertThat(twin.failsStatus()).isFalse();
    }

    @Test
    void slowLinkIsOneProblemThatNamesBothMembers() {
        String link = "\"slowLinks\":[{\"member\":%d,\"flapping\":%b}],";
        Problem slow = only(diagnose(answer(3, link.formatted(3, false)), SERVING, answer(3, link.formatted(1, true))));
        assertThat(slow.code()).isEqualTo(Code.SlowLink);
        assertThat(slow.message()).isEqualTo("The link between members 1 and 3 is slow");
        assertThat(slow.failsStatus()).isFalse();
        assertThat(only(diagnose(SERVING, answer(3, link.formatted(1, true)), SERVING))
                        .message())
                .isEqualTo(
                        "The link between members 1 and 2 is flapping: it was interrupted three times in the last two minutes");
    }

    @Test
    void memberWithoutALeaderSaysWhyItCannotReachAPeerThatResponds() {
        String fields = """
                "inSync":false,"leader":%d,"dialFailures":[{"member":2,"kind":"refused","message":"an effect"},
                {"member":3,"kind":"unresolved","message":"no such name"}],""";
        assertThat(diagnose(answer(3, fields.formatted(0)), DOWN, SERVING).problems())
                .map(Problem::message)
                .contains("Member 1 is not in sync with a quorum, and cannot connect to member 3: no such name");
        assertThat(diagnose(answer(3, fields.formatted(3)), DOWN, SERVING).problems())
                .map(Problem::message)
                .contains("Member 1 is not in sync with a quorum");
    }
}
