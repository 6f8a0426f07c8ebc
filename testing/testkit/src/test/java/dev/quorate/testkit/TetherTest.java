package dev.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class TetherTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void haltsTheChildWhenItsInputCloses(boolean untilShutdown) throws Exception {
        var child = start(Waiting.class, untilShutdown);

        child.getOutputStream().close();

        assertThat(exitCode(child)).isEqualTo(Tether.PARENT_GONE);
    }

    @Test
    void leavesNoBlockedReadThatWouldDelayTheExit() throws Exception {
        assertThat(exitCode(start(Exiting.class, true))).isZero();
    }

    private static Process start(Class<?> main, boolean untilShutdown) throws Exception {
        var command = Jvm.running(Tether.class.getName(), main.getName());
        command.add(1, "-D" + Tether.UNTIL_SHUTDOWN_PROPERTY + "=" + untilShutdown);
        return new ProcessBuilder(command).start();
    }

    private static int exitCode(Process child) throws InterruptedException {
        try {
            assertThat(child.waitFor(LIMIT)).as("the child has exited").isTrue();
            return child.exitValue();
        } finally {
            child.destroyForcibly();
        }
    }

    public static final class Waiting {
        public static void main(String[] args) throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    /** Its shutdown ends only after the tether's thread. */
    public static final class Exiting {
        public static void main(String[] args) {
            var tether = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals("tether"))
                    .findAny()
                    .orElseThrow();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> join(tether)));
        }

        private static void join(Thread thread) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
