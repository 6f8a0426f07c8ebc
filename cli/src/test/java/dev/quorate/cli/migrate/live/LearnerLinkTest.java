package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.testkit.BadServer;
import dev.quorate.testkit.TcpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that ZooKeeper's leader cannot hold up a migration with a reply that never ends. */
@Tag("integration")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LearnerLinkTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int LEADERINFO = 17;
    private static final int PACKET_BYTES = 20;

    private static SourceServer leader(TcpServer server) {
        return new SourceServer(1, "localhost", server.port(), 1, 0, true);
    }

    private static LearnerLink open(TcpServer server) throws IOException {
        return LearnerLink.open(
                leader(server), new Socket(LOOPBACK, server.port()), LearnerLink.FOLLOWERINFO, 99, TIMEOUT);
    }

    /** Returns a packet up to its data. Without data, it is complete. */
    private static String packet(int type, int dataBytes) {
        var bytes = ByteBuffer.allocate(PACKET_BYTES)
                .putInt(type)
                .putLong(0)
                .putInt(dataBytes)
                .putInt(-1);
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void packetThatTricklesIsCutOff() throws Exception {
        try (var server = BadServer.trickling(packet(LEADERINFO, 1 << 20))) {
            assertThatThrownBy(() -> open(server)).hasMessageContaining("nothing for 500 ms");
            server.awaitDisconnected();
        }
    }

    @Test
    void pingsKeepAnIdleLinkOpenBeyondTheTimeout() throws Exception {
        var pings =
                new ByteArrayInputStream(
                        (packet(LEADERINFO, -1) + packet(LearnerLink.PING, -1).repeat(30))
                                .getBytes(StandardCharsets.ISO_8859_1)) {
                    @Override
                    public synchronized int read(byte[] bytes, int offset, int length) {
                        LockSupport.parkNanos(Duration.ofMillis(100).toNanos()); // the leader's pause between pings
                        return super.read(bytes, offset, Math.min(length, PACKET_BYTES));
                    }

                    @Override
                    public synchronized int available() {
                        return 0;
                    }
                };
        var socket = new Socket() {
            @Override
            public InputStream getInputStream() {
                return pings;
            }

            @Override
            public OutputStream getOutputStream() {
                return OutputStream.nullOutputStream();
            }
        };
        var leader = new SourceServer(1, "localhost", 1, 1, 0, true);
        try (var link = LearnerLink.open(leader, socket, LearnerLink.FOLLOWERINFO, 99, Duration.ofMillis(2_500))) {
            for (int i = 0; i < 30; i++) {
                assertThat(link.read().getType()).isEqualTo(LearnerLink.PING);
            }
        }
    }

    @Test
    void tlsHandshakeThatTricklesIsCutOff() throws Exception {
        String recordOf16KiB = new String(new byte[] {22, 3, 3, 64, 0}, StandardCharsets.ISO_8859_1);
        QuorumSecurity tls = QuorumSecurity.of(Map.of("sslQuorum", "true"), null);
        try (var server = BadServer.trickling(recordOf16KiB)) {
            assertThatThrownBy(() -> tls.connect(leader(server), LOOPBACK, TIMEOUT))
                    .hasMessageContaining("has not finished the handshake");
        }
    }

    @Test
    void synchronizationThatNeverEndsIsCutOff() throws Exception {
        String start = packet(LEADERINFO, -1) + packet(LearnerLink.PING, -1).repeat(2);
        try (var server = BadServer.stalling(start);
                var link = LearnerLink.open(
                        leader(server), new Socket(LOOPBACK, server.port()), LearnerLink.FOLLOWERINFO, 99)) {
            assertThatThrownBy(() -> link.readUntilNewLeader(link.read(), packet -> {}, Duration.ZERO))
                    .hasMessageContaining("has not finished the synchronization");
        }
    }
}
