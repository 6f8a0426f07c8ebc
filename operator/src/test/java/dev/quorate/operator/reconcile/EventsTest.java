package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which condition transitions are published as warnings. */
class EventsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            Ready, True, AllMembersServe, false, Normal
            Ready, False, Scaling, false, Normal
            Ready, False, Rolling, false, Normal
            Ready, False, Replacing, false, Normal
            Ready, False, EvictionRefused, false, Normal
            Ready, False, MemberNotReady, false, Normal
            Available, False, NoQuorum, false, Normal
            Progressing, False, MaintenanceWindow, false, Normal
            Progressing, False, LevelSettling, false, Normal
            Ready, False, VolumeCannotGrow, false, Warning
            Progressing, False, RollHalted, true, Warning
            Degraded, True, MemberNotReady, true, Warning
            Available, False, NoQuorum, true, Warning
            Available, Unknown, NoContact, true, Warning""")
    void onlyUnexpectedConditionsAreWarnings(
            String type, Status status, String reason, boolean degraded, String expected) {
        assertThat(Events.type(new Condition(type, status, reason, "", "2026-01-01T12:00:00Z", 1L), degraded))
                .isEqualTo(expected);
    }
}
