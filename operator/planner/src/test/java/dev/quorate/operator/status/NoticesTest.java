package dev.quorate.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.EnsembleStatus;
import java.time.Instant;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which condition transitions are published as warnings. */
class NoticesTest {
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
        assertThat(Notices.isWarning(new Condition(type, status, reason, "", "2026-01-01T12:00:00Z", 1L), degraded))
                .isEqualTo(expected.equals("Warning"));
    }

    @Test
    void oneCauseGivesOneWarning() {
        EnsembleStatus before = status(3, condition("Ready", Status.True, "AllMembersServe"));
        EnsembleStatus drained = status(
                3,
                condition("Available", Status.True, "QuorumServes"),
                condition("Ready", Status.False, "PodTrouble"),
                condition("Progressing", Status.False, "PodTrouble"),
                condition("Degraded", Status.True, "PodTrouble"));

        assertThat(Notices.transitions(before, drained)).map(Condition::type).containsExactly("Available", "Ready");
    }

    @Test
    void onlyARiseOfAKnownFeatureLevelIsPublished() {
        assertThat(Notices.levelRaise(status(2), status(3))).get().asString().contains("from 2 to 3");
        assertThat(Notices.levelRaise(status(3), status(3))).isEmpty();
        assertThat(Notices.levelRaise(status(null), status(3))).isEmpty();
    }

    private static Condition condition(String type, Status status, String reason) {
        return new Condition(type, status, reason, "", Instant.EPOCH.toString(), 1L);
    }

    private static EnsembleStatus status(@Nullable Integer level, Condition... conditions) {
        var fields = new HashMap<String, @Nullable Object>();
        fields.put("featureLevel", level);
        fields.put("conditions", conditions);
        return new ObjectMapper().convertValue(fields, EnsembleStatus.class);
    }
}
