package dev.quorate.ensemble.member.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which members a round of digests names, and which of them it outvotes. */
class DigestRoundTest {
    private static final long ZXID = 77;
    private static final long DISK = 5;

    /** Each text has one character for each member from id 1. Voters come first, and a dash is no answer. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            equal trees                        | 3 | aaa   | 444   |     |     |       |
            one differs                        | 3 | aba   | 444   |     |     | 2     | 2
            an observer differs                | 3 | aaab  | 4444  |     |     | 4     | 4
            two differ from three              | 5 | abaac | 44444 |     |     | 2 5   | 2 5
            all differ                         | 3 | abc   | 444   |     |     | 1 2 3 |
            one of two answers differs         | 3 | ab-   | 444   |     |     | 1 2   |
            two of five are no majority        | 5 | aab-- | 44444 |     |     | 1 2 3 |
            observers make no majority         | 3 | ab-bb | 44444 |     |     | 1 2 4 5 |
            one voter against its observer     | 1 | ab    | 44    |     |     | 1 2   |
            mixed releases                     | 3 | aba   | 454   |     |     | 2     |
            a member of an old release is up   | 5 | abaa- | 4444. |     |     | 2     |
            it agrees again                    | 3 | aa-   | 444   | 2   | 2   |       |
            it is down                         | 3 | a-a   | 444   | 2   | 2   | 2     | 2
            the majority has lost a member     | 3 | ab-   | 444   | 2   | 2   | 2     | 2
            the third member settles it        | 3 | abb   | 444   | 1 2 |     | 1     | 1
            it was removed                     | 3 | aaa   | 444   | 4   | 4   |       |
            it has returned to an old release  | 3 | a-a   | 4.4   | 2   |     |       |
            """)
    void verdict(
            String name,
            int voters,
            String digests,
            String releases,
            @Nullable String differedBefore,
            @Nullable String outvotedBefore,
            @Nullable String differing,
            @Nullable String outvoted) {
        var round = new DigestRound(ZXID);
        var members = new ArrayList<ConfigMember>();
        var releaseOf = new HashMap<Integer, String>();
        for (int id = 1; id <= digests.length(); id++) {
            members.add(new ConfigMember(id, DISK, id <= voters, ""));
            releaseOf.put(id, releases.substring(id - 1, id).replace(".", ""));
            round.onAsked(id, DISK);
            if (digests.charAt(id - 1) != '-') {
                round.onDigest(id, ZXID, digests.charAt(id - 1));
            }
        }
        var before = new DigestVerdict(1, 3, ids(differedBefore), ids(outvotedBefore));

        long sinceZxid = differing == null ? 0 : differedBefore == null ? ZXID : before.zxid();
        assertThat(round.judge(before, Configuration.initial(members), releaseOf))
                .isEqualTo(new DigestVerdict(1, sinceZxid, ids(differing), ids(outvoted)));
    }

    @Test
    void answerForAnotherZxidOrFromAMemberThatWasNotAskedIsIgnored() {
        var round = new DigestRound(ZXID);
        round.onAsked(1, DISK);

        round.onDigest(1, ZXID - 1, 10);
        round.onDigest(2, ZXID, 20);

        assertThat(round.isComplete()).isFalse();
        assertThat(round.describeDigests()).isEmpty();
    }

    private static List<Integer> ids(@Nullable String text) {
        return text == null
                ? List.of()
                : Arrays.stream(text.split(" ")).map(Integer::valueOf).toList();
    }
}
