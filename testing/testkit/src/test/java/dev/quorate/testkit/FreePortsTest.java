package dev.quorate.testkit;

import static dev.quorate.testkit.FreePorts.BLOCK_PORTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    /** The kernel treats the reservations of a second allocator like those of a second JVM. */
    @Test
    void twoAllocatorsNeverReturnTheSamePort() {
        var other = new FreePorts(12_000, 30_000);
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < 2 * BLOCK_PORTS; i++) {
            ports.add(FreePorts.next());
            ports.add(other.take());
        }
        assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port > 12_000 && port < 30_000);
    }

    @Test
    void reservedBlockIsNotAvailableToAnotherAllocator() {
        int block = FreePorts.next() / BLOCK_PORTS * BLOCK_PORTS;
        assertThatIllegalStateException()
                .isThrownBy(new FreePorts(block, block + BLOCK_PORTS)::take)
                .withMessageContaining("are reserved");
    }

    @Test
    void rangeStartsAfterAPortWithAListener() throws IOException {
        var ports = new FreePorts(12_000, 30_000);
        try (var listener = new ServerSocket(ports.take() + 5, 1, InetAddress.getLoopbackAddress())) {
            int first = ports.takeRange(10);
            assertThat(first).isEqualTo(listener.getLocalPort() + 1);
            assertThat(ports.take()).isEqualTo(first + 10);
        }
    }

    @Test
    void portWithAListenerIsSkipped() throws IOException {
        var ports = new FreePorts(12_000, 30_000);
        try (var listener = new ServerSocket(ports.take() + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(IntStream.generate(ports::take).limit(3)).doesNotContain(listener.getLocalPort());
        }
    }
}
