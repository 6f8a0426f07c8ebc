package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.reconcile.StepRunner.Outcome;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StepBackoffTest {
    private final StepBackoff backoff = new StepBackoff();

    private long delayMsAfterDeleting(String pod) {
        var step = new Step.DeleteObject("Pod", pod, "u", "it has terminated");
        return backoff.next(Outcome.of(new Decision(RuleName.REMOVE_ENDED_POD, step), Duration.ofMillis(1)))
                .toMillis();
    }

    @Test
    void repeatedStepBacksOffToTenSecondsAndAnotherStepDoesNotWait() {
        assertThat(LongStream.range(0, 10).map(i -> delayMsAfterDeleting("zk-1")))
                .containsExactly(1L, 100L, 200L, 400L, 800L, 1600L, 3200L, 6400L, 10_000L, 10_000L);
        assertThat(delayMsAfterDeleting("zk-2")).isEqualTo(1);
    }

    @Test
    void firstLongWaitAfterAFailedStatusWriteIsShort() {
        var idle = Outcome.of(new Decision(RuleName.REMOVE_ENDED_POD, new Step.Done()), Duration.ofSeconds(30));
        backoff.recheckAfterNext();
        assertThat(delayMsAfterDeleting("zk-1")).isEqualTo(1);
        assertThat(backoff.next(idle)).hasSeconds(1);
        assertThat(backoff.next(idle)).hasSeconds(30);
    }
}
