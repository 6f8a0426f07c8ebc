package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.operator.Operator;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Operators of this JVM for which something goes wrong at each change. They work at an API server until all is done. */
public final class TroubledOperators {
    /** Operators that die after one change: no story takes half of them. */
    private static final int TOO_MANY = 250;

    private TroubledOperators() {}

    /**
     * Each is killed after the first thing that it changes; tells how many it took.
     *
     * @param members tells a state of theirs that is another one after each command
     */
    public static int dying(String server, Supplier<String> members, BooleanSupplier isDone) throws Exception {
        int operators = 0;
        int changes = 1;
        String last = null;
        do {
            String before = last;
            last = CrashingOperator.work(server,
                    FaultInjectingProxy.Rules.shutAfter(changes, false).orAfterACommand(members), isDone);
            // Who only does again what the one before has done may go one step further.
            changes = last != null && last.equals(before) ? changes + 1 : 1;
            assertThat(++operators).as("operators, the last of which did " + last).isLessThan(TOO_MANY);
        } while (last != null);
        return operators;
    }

    /** Each update meets a conflict at first; tells how many there were. */
    public static int inConflict(String server, BooleanSupplier isDone) throws IOException {
        try (var door = FaultInjectingProxy.open(server,
                FaultInjectingProxy.Rules.failing(FaultInjectingProxy.Failure.CONFLICT));
                var connection = ModelCluster.connect(door.url());
                var operator = Operator.start(connection, ModelCluster.SETTINGS, lost -> {})) {
            await().atMost(ModelCluster.SETTLED_WITHIN).until(isDone::getAsBoolean);
            return door.failures();
        }
    }
}
