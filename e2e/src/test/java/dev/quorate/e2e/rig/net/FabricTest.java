package dev.quorate.e2e.rig.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A network that shaped nothing would let every scenario pass. This checks the router, and netem where it exists. */
public class FabricTest {
    private static final int MAX_MARKERS = 600;
    private static final int SMALL_BYTES = 100;
    private static final int LARGE_BYTES = 1_250;

    @Test
    void linksDelayAndDropPackets() throws Exception {
        Sandbox.assumeAvailable();
        System.out.println(Programs.succeed(Sandbox.running(FabricTest.class, List.of())));
    }

    public static void main(String[] arguments) throws Exception {
        check(new Router());
        if (Netem.isAvailable()) {
            check(new Netem());
        }
    }

    /** Times have only lower limits, which a busy machine cannot break. */
    private static void check(Fabric fabric) throws Exception {
        try (var network = new Network(fabric)) {
            Host one = network.addHost();
            Host other = network.addHost();
            network.shape(other, one, Link.CUT); // The other direction must not notice.
            var forth = new Direction(network, one, other);
            assertThat(forth.arrivals(Link.PERFECT, 40, LARGE_BYTES)).isEqualTo(40);

            assertThat(forth.arrivals(Link.PERFECT.withLossPercent(50), 100, SMALL_BYTES))
                    .isBetween(20, 80);
            assertThat(forth.arrivals(Link.SMALL_PACKETS_ONLY, 40, LARGE_BYTES)).isZero();
            assertThat(forth.arrivals(Link.SMALL_PACKETS_ONLY, 40, SMALL_BYTES)).isEqualTo(40);
            assertThat(Durations.time(() -> forth.arrivals(Link.ofDelayMs(300), 1, SMALL_BYTES)))
                    .isGreaterThan(Duration.ofMillis(300));
            assertThat(Durations.time(() -> forth.arrivals(Link.PERFECT.withRate(1, 1_000), 40, LARGE_BYTES)))
                    .isGreaterThan(Duration.ofMillis(390));
            checkForgottenConnection(network, one, other);
        }
        System.out.println(fabric.getClass().getSimpleName() + " works");
    }

    private static void checkForgottenConnection(Network network, Host one, Host other) throws Exception {
        network.shapeBothWays(one, other, Link.PERFECT);
        try (var atTarget = other.enter();
                var listener = new ServerSocket(0);
                var atSource = one.enter();
                var old = new Socket(other.address(), listener.getLocalPort());
                var oldPeer = listener.accept()) {
            assertThat(network.forgetConnections(one, other, listener.getLocalPort()))
                    .isOne();
            old.getOutputStream().write(1);
            oldPeer.getOutputStream().write(1);
            try (var fresh = new Socket(other.address(), listener.getLocalPort());
                    var freshPeer = listener.accept()) {
                fresh.getOutputStream().write(2);
                assertThat(freshPeer.getInputStream().read()).isEqualTo(2);
            }
            // A link keeps its order, so the earlier bytes would have arrived.
            assertThat(oldPeer.getInputStream().available()).isZero();
            assertThat(old.getInputStream().available()).isZero();
        }
    }

    private record Direction(Network network, Host from, Host to) {
        /** Sends datagrams, and counts those that arrive before a marker of one byte, which follows them. */
        int arrivals(Link link, int count, int bytes) throws IOException, InterruptedException {
            try (var atTarget = to.enter();
                    var receiver = new DatagramSocket(0);
                    var atSource = from.enter();
                    var sender = new DatagramSocket(new InetSocketAddress(from.address(7), 0))) {
                sender.connect(new InetSocketAddress(to.address(), receiver.getLocalPort()));
                receiver.setSoTimeout(100);
                network.shape(from, to, link);
                for (int i = 0; i < count; i++) {
                    sender.send(new DatagramPacket(new byte[bytes], bytes));
                }
                int arrived = 0;
                for (int markers = 0; markers < MAX_MARKERS; ) {
                    var packet = new DatagramPacket(new byte[bytes], bytes);
                    try {
                        receiver.receive(packet);
                        if (packet.getLength() == 1) {
                            return arrived;
                        }
                        arrived++;
                    } catch (SocketTimeoutException quiet) {
                        sender.send(new DatagramPacket(new byte[1], 1));
                        markers++;
                    }
                }
                throw new AssertionError("Nothing passes a link of " + link);
            }
        }
    }
}
