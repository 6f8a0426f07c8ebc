package dev.quorate.ensemble.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TcpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two members are linked through relays that can hold a connection's data. No link times out during a test. */
@Tag("integration")
@NeedsLinux
class LinkReplacementTest {
    private static final Duration A_FEW_TIMEOUTS = Duration.ofMillis(3L * TestPeer.TIMEOUT_MS);
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final List<InetSocketAddress> addresses = TestPeer.addresses(2);
    private final TestPeer one = newPeer(1);
    private final TestPeer two = newPeer(2);
    private final List<TcpServer> relays = new ArrayList<>();
    /** Connections, by the port of the side that dialed. */
    private final Set<Integer> seen = ConcurrentHashMap.newKeySet();

    private volatile Set<Integer> forgotten = Set.of();
    private volatile boolean holdsAll;

    LinkReplacementTest() throws IOException {}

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

    private TestPeer newPeer(int id) throws IOException {
        byte[] key = "a key that all members share".getBytes(UTF_8);
        return new TestPeer(TestPeer.defaultWatermark(id), List.of(), addresses, key, 1 << 20, 600_000)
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
