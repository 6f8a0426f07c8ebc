package dev.quorate.testkit;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The condition behind {@link NeedsLinux}. A module can also register it as a service, for all its tests. */
public final class LinuxCondition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return evaluate(System.getProperty("os.name"));
    }

    static ConditionEvaluationResult evaluate(String osName) {
        return osName.equals("Linux")
                ? ConditionEvaluationResult.enabled("runs on Linux")
                : ConditionEvaluationResult.disabled("skipped on " + osName
                        + ": needs Linux for its scripts, signals, /proc or loopback addresses other than 127.0.0.1");
    }
}
