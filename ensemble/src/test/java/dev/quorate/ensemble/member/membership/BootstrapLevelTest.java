package dev.quorate.ensemble.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the choice of a new ensemble's feature level. */
class BootstrapLevelTest {
    private final BootstrapLevel level = new BootstrapLevel(
            1,
            2,
            List.of(
                    new ConfigMember(1, 0, true, ""),
                    new ConfigMember(2, 0, true, ""),
                    new ConfigMember(3, 0, false, "")));

    @Test
    void voterCountsAsLevelOneUntilItReportsMore() {
        assertThat(level.choose()).isOne();
        level.onLinkUp(2, 3);
        assertThat(level.choose()).isEqualTo(2);
        level.onLinkUp(2, 1);
        assertThat(level.choose()).isOne();
    }

    @Test
    void olderObserverLowersTheLevelButANonMemberDoesNot() {
        level.onLinkUp(2, 2);
        level.onLinkUp(9, 1);
        assertThat(level.choose()).isEqualTo(2);
        level.onLinkUp(3, 1);
        assertThat(level.choose()).isOne();
    }
}
