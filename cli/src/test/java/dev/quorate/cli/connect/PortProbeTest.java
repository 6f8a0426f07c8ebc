package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.FreePorts;
import org.junit.jupiter.api.Test;

class PortProbeTest {
    @Test
    void serversAreNamedAsInAConnectString() {
        String ipv4 = "127.0.0.1:" + FreePorts.next();
        String ipv6 = "[::1]:" + FreePorts.next();

        assertThat(PortProbe.ofAll(ipv4 + "," + ipv6, null)).containsOnlyKeys(ipv4, ipv6);
    }
}
