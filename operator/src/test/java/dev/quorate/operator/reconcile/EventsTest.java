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
            Ready, True, AllMembersServe, Normal
            Ready, False, Scaling, Normal
            Ready, False, Rolling, Normal
            Progressing, False, MaintenanceWindow, Normal
            Progressing, False, LevelSettling, Normal
            Ready, False, Replacing, Warning
            Progressing, False, RollHalted, Warning
            Degraded, True, MemberNotReady, Warning
            Available, Unknown, NoContact, Warning""")
    void onlyUnexpectedConditionsAreWarnings(String type, Status status, String reason, String expected) {
        assertThat(Events.type(new Condition(type, status, reason, "", "2026-01-01T12:00:00Z", 1L)))
                .isEqualTo(expected);
    }
}
