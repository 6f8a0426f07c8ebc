package dev.quorate.bench.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Loads the agent into another JVM, which allocates a known number of bytes. */
class AllocationAgentTest {
    private static final int BYTES = 10_000_000;

    /** Allocates for each byte of its input, and prints a line when it waits for the next one. */
    static final class Allocator {
        private Allocator() {}

        public static void main(String[] args) throws IOException {
            do {
                System.out.println(new byte[BYTES].length);
            } while (System.in.read() >= 0);
        }
    }

    @Test
    void countsTheBytesOfAnotherProcess() throws IOException {
        AllocationAgent agent = AllocationAgent.pack();
        String classes = Path.of("target", "test-classes").toString();
        Process jvm = new ProcessBuilder(Jvm.JAVA, agent.flag(), "-cp", classes, Allocator.class.getName()).start();
        try {
            assertThat(jvm.inputReader().readLine()).isEqualTo(Integer.toString(BYTES));
            agent.allocatedBytes(jvm.pid()); // the first answer loads classes
            long beforeBytes = agent.allocatedBytes(jvm.pid());
            jvm.getOutputStream().write(0);
            jvm.getOutputStream().flush();
            jvm.inputReader().readLine();
            assertThat(agent.allocatedBytes(jvm.pid()) - beforeBytes).isBetween((long) BYTES, BYTES + 100_000L);
        } finally {
            jvm.destroyForcibly();
        }
    }
}
