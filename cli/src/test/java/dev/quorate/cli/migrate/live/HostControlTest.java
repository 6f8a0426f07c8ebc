package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Terminal.Device;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when a live migration counts a ZooKeeper server outside Kubernetes as stopped. Three sockets act as election
 * ports.
 */
class HostControlTest {
    private static final InetAddress OLD_HOST = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress MEMBER_HOST = InetAddress.ofLiteral("127.0.0.2");

    private final List<ServerSocket> ports = new ArrayList<>();
    private final List<SourceServer> servers = new ArrayList<>();
    private final Map<String, InetAddress> movedNames = new HashMap<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @BeforeEach
    void listen() throws IOException {
        for (int id = 1; id <= 3; id++) {
            ports.add(new ServerSocket(0, 50, OLD_HOST));
            servers.add(new SourceServer(id, "zk" + id, 0, ports.getLast().getLocalPort(), 0, true));
        }
    }

    @AfterEach
    void close() throws IOException {
        for (ServerSocket port : ports) {
            port.close();
        }
    }

    private HostControl control(Long... assumedStopped) {
        var devices = new Terminal.Devices(Device.PIPE, Device.PIPE, Device.PIPE);
        return new HostControl(
                new Source(servers, QuorumSecurity.NONE),
                host -> movedNames.getOrDefault(host, OLD_HOST),
                new HostControl.Hooks(null, null, null, Duration.ZERO),
                Set.of(assumedStopped),
                null,
                new Terminal(InputStream.nullInputStream(), output, output, devices, Map.of()));
    }

    @Test
    void runningServerCannotBeAssumedStopped() throws IOException {
        assertThatThrownBy(() -> control(2L)).hasMessageContaining("server 2 (zk2) is running");

        ports.get(1).close();

        assertThat(control(2L).state(servers.get(1))).isEqualTo(State.STOPPED);
    }

    @Test
    void wholeEnsembleIsNotRetiredForAnEarlierCommit() {
        assertThatThrownBy(control()::retire).hasMessageContaining("a quorum of ZooKeeper is running");
        assertThat(output.toString(StandardCharsets.UTF_8)).doesNotContain("ACTION");
    }

    @Test
    void restartedServerIsFoundAlthoughAnEarlierRunHadMovedItsName() throws Exception {
        SourceServer server = servers.getFirst();
        movedNames.put("zk1", MEMBER_HOST);
        HostControl control = control();

        control.restore();
        movedNames.clear();
        assertThat(control.state(server)).isEqualTo(State.RUNNING);

        movedNames.put("zk1", MEMBER_HOST);
        assertThat(control.state(server)).isEqualTo(State.RUNNING);
    }

    @Test
    void serverThatCountsAsStoppedIsNotJoined() throws IOException {
        ports.getFirst().close();
        var zooKeeper = new SourceEnsemble(new Source(servers, QuorumSecurity.NONE), control());

        assertThatThrownBy(() -> zooKeeper.joinLeader(Duration.ZERO)).hasMessageContaining("server 1 (zk1) is stopped");
    }

    @Test
    void memberOnTheQuorumPortOfAStoppedServerIsNoLeader() throws IOException {
        ports.getFirst().close();
        try (var member = new ServerSocket(0, 50, OLD_HOST)) {
            servers.set(
                    0,
                    new SourceServer(
                            1, "zk1", member.getLocalPort(), servers.getFirst().electionPort(), 0, true));

            assertThat(new SourceEnsemble(new Source(servers, QuorumSecurity.NONE), control()).hasLeader())
                    .isFalse();
        }
    }
}
