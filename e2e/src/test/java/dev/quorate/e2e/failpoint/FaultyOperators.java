package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.operator.Operator;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs operators in this JVM until a test's goal is reached. Either each operator is killed after its first change, or
 * every update fails once with a conflict.
 */
public final class FaultyOperators {
    /** More than twice what any scenario needs. */
    private static final int TOO_MANY = 250;

    private FaultyOperators() {}

    /**
     * Kills each operator after its first change, and returns how many it took.
     *
     * @param members returns the members' state, which changes with every admin command
     */
    public static int crashingAfterEachChange(String server, Supplier<String> members, BooleanSupplier isDone)
            throws Exception {
        int operators = 0;
        int changes = 1;
        String last = null;
        do {
            String before = last;
            last = CrashingOperator.work(
                    server,
                    FaultInjectingProxy.Rules.cutOffAfter(changes, false).orAfterCommand(members),
                    isDone);
            // An operator that only repeated its predecessor's call may make one more.
            changes = last != null && last.equals(before) ? changes + 1 : 1;
            assertThat(++operators)
                    .as("operators, the last of which did " + last)
                    .isLessThan(TOO_MANY);
        } while (last != null);
        return operators;
    }

    /** Fails every update once with a conflict, and returns the number of conflicts. */
    public static int withConflicts(String server, BooleanSupplier isDone) throws IOException {
        try (var proxy = FaultInjectingProxy.open(
                        server, FaultInjectingProxy.Rules.failing(FaultInjectingProxy.Failure.CONFLICT));
                var connection = ModelCluster.connect(proxy.url());
                var operator = Operator.start(connection, ModelCluster.SETTINGS, lost -> {})) {
            await().atMost(ModelCluster.SETTLED_WITHIN).until(isDone::getAsBoolean);
            return proxy.failures();
        }
    }
}
