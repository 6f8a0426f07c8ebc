package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a member reports when it is excluded from the quorum. */
class ExclusionRulesTest {
    /** A restored ensemble starts with one member and then grows. An empty member learns only of that first one. */
    @Test
    void emptyMemberOfAGrownEnsembleNamesTheConfiguredVoters() {
        var empty = new RecoveredState(
                0, 0, Zxid.NONE, Zxid.NONE, List.of(), 0, Rig.initialMembers(1), List.of(), "emptied");
        var rig = new Rig(PeerSettings.defaults(2, 999), Rig.configuredMembers(3), empty);

        assertThat(rig.peer.view().exclusion()).isEqualTo(new Exclusion.AwaitingResync(2, "emptied", List.of(1, 2, 3)));
    }
}
