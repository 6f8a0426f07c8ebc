package dev.quorate.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Owner;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateTerminatedBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests what the status quotes from a termination message, which is the server's reason or the end of its log. */
class ServerExitTest {
    private static final String LOG = "2026-01-01T12:00:00.000Z INFO  [main] Server: Started member 1\n";

    @Test
    void crashingMemberHasItsReasonQuoted() {
        Pod pod = Serialization.unmarshal("""
                metadata: {name: zk-1, uid: u}
                spec: {nodeName: n1}
                status:
                  containerStatuses:
                  - name: member
                    state: {waiting: {reason: CrashLoopBackOff}}
                    lastState: {terminated: {exitCode: 11, message: "Permission denied: /data/lock\\n"}}""", Pod.class);
        var status = ObservedStateMapper.pod(1, pod, new Owner("zk", "cr"), 0).status();

        String expected = "the server cannot use its data directory (exit code 11): \"Permission denied: /data/lock\"";
        assertThat(Objects.requireNonNull(status.trouble()).text()).endsWith(expected);
        assertThat(status.detail()).isEqualTo(expected);
    }

    @Test
    void refusalOfTheJvmIsQuotedWithoutItsOptions() {
        assertThat(describe(
                        1, "Picked up JAVA_TOOL_OPTIONS: -Dkey=secret\nUnrecognized VM option 'Foo'\nError: Fatal\n"))
                .isEqualTo("the container terminated (exit code 1): \"Unrecognized VM option 'Foo' Error: Fatal\"");
    }

    @Test
    void logLinesAreNoCause() {
        assertThat(describe(3, LOG + "Terminating due to java.lang.OutOfMemoryError\n"))
                .contains(": \"Terminating due to", "raise spec.resources.limits.memory");
        assertThat(describe(12, LOG)).endsWith("(exit code 12); see the container log");
        assertThat(describe(12, "{\"level\":\"INFO\"}\n")).endsWith("(exit code 12); see the container log");
        assertThat(describe(137, "WARNING: from the start\n"))
                .contains("liveness probe")
                .doesNotContain("WARNING");
    }

    @Test
    void lineThatTheKubeletHasCutIsNotQuoted() {
        assertThat(describe(1, "secret".repeat(400) + "\nError: Fatal\n")).endsWith(": \"Error: Fatal\"");
    }

    @Test
    void quoteIsOneShortLine() {
        assertThat(describe(2, "a\u001bb" + "c".repeat(1000)))
                .contains("\"a bc")
                .hasSizeLessThan(700);
    }

    private static String describe(int code, String message) {
        ContainerStateTerminated exit = new ContainerStateTerminatedBuilder()
                .withExitCode(code)
                .withMessage(message)
                .build();
        return ServerExit.describe(exit);
    }
}
