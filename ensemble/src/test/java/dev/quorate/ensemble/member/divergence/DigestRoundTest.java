package dev.quorate.ensemble.member.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberMessage.DigestReply;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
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

    /**
     * Each text has one character for each member from id 1. Voters come first, and a dash is no answer.
     * A capital letter is the digest of a copy, and 1 is digest a of a member that keeps a quarantine.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            equal trees                        | 3 | aaa   | 444   |       |   |           |
            one differs                        | 3 | aba   | 444   |       |   | 2         | 2
            an observer differs                | 3 | aaab  | 4444  |       |   | 4         | 4
            two differ from three              | 5 | abaac | 44444 |       |   | 2 5       | 2 5
            all differ                         | 3 | abc   | 444   |       |   | 1 2 3     |
            one of two answers differs         | 3 | ab-   | 444   |       |   | 1 2       |
            two of five are no majority        | 5 | aab-- | 44444 |       |   | 1 2 3     |
            observers make no majority         | 3 | ab-bb | 44444 |       |   | 1 2 4 5   |
            one voter against its observer     | 1 | ab    | 44    |       |   | 1 2       |
            mixed releases                     | 3 | aba   | 454   |       |   | 2         |
            a member of another release is up  | 5 | abaa- | 44445 |       |   | 2         |
            it agrees again                    | 3 | aa-   | 444   | 2     | 2 |           |
            it is down                         | 3 | a-a   | 444   | 2     | 2 | 2         | 2
            the majority has lost a member     | 3 | ab-   | 444   | 2     | 2 | 2         | 2
            the third member settles it        | 3 | abb   | 444   | 1 2   |   | 1         | 1
            it was removed                     | 3 | aaa   | 444   | 4     | 4 |           |
            a copy outvotes no member          | 3 | Aba   | 444   | 2 3   |   | 1 2 3     |
            nor do copies that agree           | 5 | AAabb | 44444 |       |   | 1 2 3 4 5 |
            three witnesses and a copy         | 5 | Aaaab | 44444 |       |   | 5         | 5
            a wrong copy is outvoted           | 3 | Baa   | 444   |       |   | 1         | 1
            an equal copy raises no alarm      | 3 | A-a   | 444   |       |   |           |
            a copy ends no dispute             | 3 | A-a   | 444   | 2 3   |   | 1 2 3     |
            a copy leaves the outvoted alone   | 3 | Aba   | 444   | 2     | 2 | 2         | 2
            a person has replaced the others   | 3 | AaA   | 444   | 1 2 3 |   |           |
            so too beside a voter that is down | 3 | -aA   | 444   | 2 3   |   |           |
            a snapshot ends no dispute         | 3 | A1a   | 444   | 1 2 3 |   | 1 2 3     |
            an outvoted member got a snapshot  | 3 | a1a   | 444   | 2     | 2 | 2         |
            so too without a majority          | 3 | -1a   | 444   | 2     | 2 | 2         |
            a quarantine raises the alarm      | 3 | a1a   | 444   |       |   | 2         |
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
        var releaseOf = new HashMap<Integer, String>();
        for (int id = 1; id <= digests.length(); id++) {
            releaseOf.put(id, releases.substring(id - 1, id));
        }
        var before = new DigestVerdict(1, 3, ids(differedBefore), ids(outvotedBefore));

        long sinceZxid = differing == null ? 0 : differedBefore == null ? ZXID : before.zxid();
        assertThat(round(digests).judge(before, configuration(voters, digests.length()), releaseOf))
                .isEqualTo(new DigestVerdict(1, sinceZxid, ids(differing), ids(outvoted)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a majority agrees                  | 3 | Aaa   |   | 1
            a majority, and a voter is down    | 5 | Aaaa- |   | 1
            a majority, and another differs    | 5 | Aaaab | 5 | 1
            all voters agree                   | 3 | AaA-  |   | 1 3
            a voter that is down may differ    | 3 | A-a   |   |
            copies do not confirm each other   | 5 | AAa-- |   |
            a voter differs                    | 3 | Aba   | 2 |
            an observer differs                | 3 | AaAb  | 4 |
            it keeps a quarantine              | 3 | 1aa   | 1 |
            """)
    void confirmedCopies(
            String name, int voters, String digests, @Nullable String differing, @Nullable String confirmed) {
        var verdict = new DigestVerdict(1, 3, ids(differing), List.of());

        assertThat(round(digests).confirmedCopies(verdict, configuration(voters, digests.length())))
                .containsExactlyInAnyOrderElementsOf(ids(confirmed));
    }

    @Test
    void answerForAnotherZxidOrFromAMemberThatWasNotAskedIsIgnored() {
        var round = new DigestRound(ZXID);
        round.onAsked(1, DISK);

        round.onReply(1, new DigestReply(ZXID - 1, 10, Standing.WITNESS));
        round.onReply(2, new DigestReply(ZXID, 20, Standing.WITNESS));

        assertThat(round.isComplete()).isFalse();
        assertThat(round.describeDigests()).isEmpty();
    }

    private static DigestRound round(String digests) {
        var round = new DigestRound(ZXID);
        for (int id = 1; id <= digests.length(); id++) {
            char digest = digests.charAt(id - 1);
            round.onAsked(id, DISK);
            if (digest == '1') {
                round.onReply(id, new DigestReply(ZXID, 'a', Standing.QUARANTINE));
            } else if (digest != '-') {
                Standing standing = Character.isUpperCase(digest) ? Standing.COPY : Standing.WITNESS;
                round.onReply(id, new DigestReply(ZXID, Character.toLowerCase(digest), standing));
            }
        }
        return round;
    }

    private static Configuration configuration(int voters, int size) {
        var members = new ArrayList<ConfigMember>();
        for (int id = 1; id <= size; id++) {
            members.add(new ConfigMember(id, DISK, id <= voters, ""));
        }
        return Configuration.initial(members);
    }

    private static List<Integer> ids(@Nullable String text) {
        return text == null
                ? List.of()
                : Arrays.stream(text.split(" ")).map(Integer::valueOf).toList();
    }
}
