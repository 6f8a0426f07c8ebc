package dev.quorate.ensemble.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.net.tls.TestTls;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TcpServer;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two members are linked through relays that can hold a connection's data. No link times out during a test. */
@Tag("integration")
@NeedsLinux
@ParameterizedClass
@ValueSource(booleans = {false, true})
class LinkReplacementTest {
    private static final Duration A_FEW_TIMEOUTS = Duration.ofMillis(3L * TestPeer.TIMEOUT_MS);
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final List<InetSocketAddress> addresses = TestPeer.addresses(2);
    private final TestPeer one;
    private final TestPeer two;
    private final boolean usesTls;
    private final List<TcpServer> relays = new ArrayList<>();
    /** Connections, by the port of the side that dialed. */
    private final Set<Integer> seen = ConcurrentHashMap.newKeySet();

    private volatile Set<Integer> forgotten = Set.of();
    private volatile boolean holdsAll;

    LinkReplacementTest(boolean usesTls, @TempDir Path folder) throws Exception {
        this.usesTls = usesTls;
        var tls = usesTls ? PeerTls.of(TestTls.betweenMembers(new TestCa("ca"), folder), true) : PeerTls.NONE;
        one = newPeer(1, tls);
        two = newPeer(2, tls);
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
        relays.forEach(TcpServer::close);
    }

    /** A member that does not dial stands for one of release 0.6.0. */
    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true"})
    void forgottenConnectionIsReplaced(boolean oneDials, boolean twoDials) {
        link(oneDials, twoDials);
        forgotten = Set.copyOf(seen);

        awaitDelivery();

        for (TestPeer peer : List.of(one, two)) {
            assertThat(peer.transport.counters().refused()).isZero();
            assertThat(peer.onLoop(peer.twins::twins)).isEmpty();
        }
    }

    @Test
    void linkThatResumesTogetherWithTheNewConnectionStays() {
        link(true, false);
        holdsAll = true;
        await().atMost(LIMIT).during(A_FEW_TIMEOUTS).until(() -> seen.size() == 2);

        holdsAll = false;

        // Outlasts the grace, which is three times as long as the hello has taken.
        await().atMost(LIMIT).during(A_FEW_TIMEOUTS.multipliedBy(4)).until(() -> one.link(2) == 1);
        awaitDelivery();
    }

    /** The handshakes would use up the CPU time of a peer that is silent because it has little. */
    @Test
    void slowPeerGetsNoHandshake() {
        assumeTrue(usesTls);
        link(true, false);
        var firstBytes = new CopyOnWriteArrayList<Integer>();
        answerNewConnections(connection -> {
            int first = connection.getInputStream().read();
            holdsAll = false;
            int delivered = one.messages.size();
            two.send(1, new MemberMessage.SyncRequest(1));
            await().atMost(LIMIT).until(() -> one.messages.size() > delivered);
            firstBytes.add(first);
        });
        holdsAll = true;

        await().atMost(LIMIT).during(A_FEW_TIMEOUTS).until(() -> !firstBytes.isEmpty());

        assertThat(firstBytes).containsOnly(-1);
        assertThat(one.link(2)).isEqualTo(1);
    }

    @Test
    void linkThatHasJustResumedIsReplacedLater() {
        link(true, false);
        holdsAll = true;
        await().atMost(LIMIT).during(A_FEW_TIMEOUTS).until(() -> seen.size() == 2);
        holdsAll = false;
        two.send(1, new MemberMessage.SyncRequest(1));
        await().atMost(LIMIT).until(() -> !one.messages.isEmpty());

        forgotten = Set.copyOf(seen);

        await().atMost(LIMIT).during(A_FEW_TIMEOUTS).until(() -> seen.size() == 2);
        awaitDelivery();
    }

    /** A proxy may end an empty connection by itself. */
    @Test
    void pausedPeerBehindAProxyGetsOneHandshakeAtATime() {
        link(true, false);
        var handshakes = new AtomicInteger();
        answerNewConnections(connection -> {
            if (connection.getInputStream().read() >= 0) {
                handshakes.incrementAndGet();
                connection.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        });
        holdsAll = true;

        await().atMost(LIMIT).during(A_FEW_TIMEOUTS).until(() -> handshakes.get() == 1);
    }

    @Test
    void catchUpKeepsItsLink() {
        one.catchesUp = true;
        link(true, false);
        forgotten = Set.copyOf(seen);
        await().atMost(LIMIT).during(A_FEW_TIMEOUTS).until(() -> seen.size() == 1);

        one.catchesUp = false;
        awaitDelivery();
    }

    @Test
    void pausedReadingIsNoSilence() {
        link(true, false);
        one.diskIsFull = true;
        two.send(1, PeerTransportTest.propose(1, 1, 100));
        await().atMost(LIMIT).until(() -> !one.messages.isEmpty());

        await().atMost(LIMIT).during(A_FEW_TIMEOUTS).until(() -> one.link(2) == 1);
    }

    /** Sends the further connections of member 1 to the handler instead of member 2. */
    private void answerNewConnections(TcpServer.Handler handler) {
        var server = new TcpServer(new InetSocketAddress(Relay.HOST, 0), handler);
        relays.add(server);
        one.setPeers(2, List.of(new PeerAddress(two.id, Relay.HOST, server.port())));
    }

    private TestPeer newPeer(int id, PeerTls tls) throws IOException {
        byte[] key = "a key that all members share".getBytes(UTF_8);
        return new TestPeer(TestPeer.defaultWatermark(id), List.of(), addresses, key, 1 << 20, 600_000, tls)
                .startWithoutDialing(id, "c");
    }

    private void link(boolean oneDials, boolean twoDials) {
        if (oneDials) {
            dial(one, two);
        }
        if (twoDials) {
            dial(two, one);
        }
    }

    private void dial(TestPeer from, TestPeer to) {
        int port = addresses.get(to.id - 1).getPort();
        relays.add(Relay.delaying(port, Duration.ZERO, connection -> {
            seen.add(connection);
            return holdsAll || forgotten.contains(connection);
        }));
        from.setPeers(1, List.of(new PeerAddress(to.id, Relay.HOST, port)));
        from.awaitLink(to.id);
        to.awaitLink(from.id);
    }

    private void awaitDelivery() {
        await().atMost(LIMIT).until(() -> {
            one.send(2, new MemberMessage.SyncRequest(1));
            return !two.messages.isEmpty();
        });
    }
}
