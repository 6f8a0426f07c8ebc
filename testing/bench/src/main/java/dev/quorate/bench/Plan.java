package dev.quorate.bench;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * How long to measure.
 *
 * @param runs the number of interleaved runs of every row
 * @param ensembleWarmUp the time under a mixed load after the start of an ensemble, while its JVMs compile
 * @param warmUp the time under a workload before its first window
 * @param window the length of each measurement
 * @param leaderChanges the number of measured leader changes in each run
 * @param coldWindow the length of a measurement on members that have just started
 */
record Plan(
        int runs, Duration ensembleWarmUp, Duration warmUp, Duration window, int leaderChanges, Duration coldWindow) {
    /** The kernel counts CPU time in steps of 10 ms, so a few writes a second need a long window. */
    private static final Duration MIN_PACED_WINDOW = Duration.ofSeconds(12);

    /** Returns the length of a measurement of single writes at a fixed rate. */
    Duration pacedWindow() {
        return Collections.max(List.of(window, MIN_PACED_WINDOW));
    }

    /** Returns the length of a measurement on new members that have little or nothing to do. */
    Duration longColdWindow() {
        return coldWindow.multipliedBy(6);
    }

    /** Returns the time under load before the later windows of a workload, which only has to fill the queues. */
    Duration leadIn() {
        return Collections.min(List.of(warmUp.dividedBy(8), window.dividedBy(4)));
    }
}
