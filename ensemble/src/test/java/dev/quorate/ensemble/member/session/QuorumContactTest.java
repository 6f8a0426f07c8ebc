package dev.quorate.ensemble.member.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.settings.SettingValues;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for how long a member without a quorum keeps its clients. */
class QuorumContactTest {
    @ParameterizedTest
    @CsvSource({"false, false, 5000", "true, false, 15000", "true, true, 5000"})
    void silentPeersGetTheSyncLimitUnlessALimitIsSet(boolean silent, boolean limitIsSet, int limitMs) {
        QuorumContact state = inSync(limitIsSet);
        if (silent) {
            state.update(QuorumContact.State.SUSPECTING, 0);
            assertThat(state.answersReads()).isTrue();
        }
        state.update(QuorumContact.State.CUT_OFF, 0);
        assertThat(state.mayHaveClients(limitMs)).isTrue();
        assertThat(state.mayHaveClients(limitMs + 1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 19000", "true, 5000"})
    void answerDuringAJoinRestartsTheLimitUnlessItIsSet(boolean limitIsSet, int endMs) {
        QuorumContact state = inSync(limitIsSet);
        state.update(QuorumContact.State.SUSPECTING, 0);
        state.onQuorumHeard(4_000);
        assertThat(state.mayHaveClients(endMs)).isTrue();
        assertThat(state.mayHaveClients(endMs + 1)).isFalse();
    }

    private static QuorumContact inSync(boolean limitIsSet) {
        var state = new QuorumContact(
                MemberSettings.builder(1, "", () -> SettingValues.DEFAULTS)
                        .noQuorumLimitIsSet(limitIsSet)
                        .build(),
                0);
        state.update(QuorumContact.State.IN_SYNC, 0);
        return state;
    }
}
