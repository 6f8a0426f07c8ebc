package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.Cli;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.NeedsLinux;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when a live migration counts a ZooKeeper server outside Kubernetes as stopped. Three sockets act as election
 * ports.
 */
@NeedsLinux
class HostControlTest {
    private static final InetAddress OLD_HOST = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress MEMBER_HOST = InetAddress.ofLiteral("127.0.0.2");
    private static final int LEADERINFO = 17;

    private final List<ServerSocket> ports = new ArrayList<>();
    private final List<SourceServer> servers = new ArrayList<>();
    private final Map<String, InetAddress> movedNames = new HashMap<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Admin noMembers = new Admin(List.of(), false, () -> "", null, Duration.ofSeconds(1));

    @BeforeEach
    void listen() throws IOException {
        for (int id = 1; id <= 3; id++) {
            ports.add(new ServerSocket(0, 50, OLD_HOST));
            servers.add(new SourceServer(id, "zk" + id, 0, ports.getLast().getLocalPort(), 0, true));
        }
    }

    @AfterEach
    void close() throws IOException {
        noMembers.close();
        for (ServerSocket port : ports) {
            port.close();
        }
    }

    private HostControl control(Long... assumedStopped) {
        var terminal = Cli.pipedTo(output);
        var source = new Source(servers, QuorumSecurity.NONE);
        HostControl.Resolver resolver = host -> movedNames.getOrDefault(host, OLD_HOST);
        return new HostControl(
                source,
                resolver,
                new HostControl.Hooks(null, null, null, Duration.ZERO),
                new HostControl.Limits(Duration.ZERO, Duration.ZERO),
                new ClientAddresses(source, Map.of(), Set.of(), noMembers, resolver, terminal),
                Set.of(assumedStopped),
                null,
                terminal);
    }

    @Test
    void addressThatCannotBeCheckedNeedsATerminalOrTheFlag() {
        assertThatThrownBy(control()::requireUsable).hasMessageContaining("--assume-redirected 1");
    }

    @Test
    void abortGivesTheAddressBackBeforeTheStartAndNamesTheServerThatStaysDown() throws Exception {
        ports.getFirst().close();
        HostControl control = control();

        control.restore();

        assertThat(output.toString(StandardCharsets.UTF_8))
                .containsSubsequence("back to ZooKeeper", "ACTION: start ZooKeeper server 1");
        assertThat(control.awaitRestored()).singleElement().asString().endsWith("ZooKeeper server 1 (zk1)");
    }

    @Test
    void leaderIsAwaitedBeyondTheLimitWhileAQuorumRunsAndNoneServes() throws Exception {
        int quorumPort = FreePorts.next();
        servers.set(0, new SourceServer(1, "zk1", quorumPort, servers.getFirst().electionPort(), 0, true));
        var zooKeeper = new SourceEnsemble(new Source(servers, QuorumSecurity.NONE), control());
        var joining = new FutureTask<>(() -> zooKeeper.joinLeader(Duration.ofSeconds(2)));
        Thread.ofPlatform().daemon().start(joining);

        assertThatThrownBy(() -> joining.get(3, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

        try (var port = new ServerSocket(quorumPort, 1, OLD_HOST)) {
            port.setSoTimeout(60_000);
            try (var leader = port.accept()) {
                new QuorumPacket(LEADERINFO, Zxid.of(7, 0), null, null)
                        .serialize(BinaryOutputArchive.getArchive(leader.getOutputStream()), "");
                try (LearnerLink link = joining.get()) {
                    assertThat(link.epoch()).isEqualTo(7);
                }
            }
        }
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
