package dev.quorate.ensemble.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.client.ClientServer;
import dev.quorate.ensemble.net.client.FakeClients;
import dev.quorate.ensemble.settings.ClientAuth;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.TestCa;
import io.netty.channel.epoll.Epoll;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ThreadPoolExecutor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that give up while an overloaded member has not read what they have sent. */
@Tag("integration")
class AbandonedHandshakeTest {
    private final TestCa ca = new TestCa("ca");
    private final Network network = new Network(1);
    private final FakeClients member = new FakeClients();
    private final ByteBuffer output = ByteBuffer.allocate(1 << 16);
    private final ClientMetrics metrics = new ClientMetrics();
    private TlsContext context;
    private ClientServer server;
    private SSLEngine engine;
    private Socket socket;

    @BeforeEach
    void connect(@TempDir Path folder) throws Exception {
        context = TestTls.context(ca, folder);
        var limits = new ClientLimits(
                new ClientLimits.Connections(9, 9, 60_000, 60_000, 60_000, 9, 1 << 20, 1 << 20),
                new ClientLimits.Requests(1 << 20, 0, 9, 9, 1 << 20, 1 << 20));
        var tls = new PortTls(PortMode.TLS, context, ClientAuth.NONE, HostCheck.NONE, 60_000);
        server = new ClientServer(network, limits, tls, network.loop(), member, (_, _) -> {}, new Histogram(), metrics);
        var address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(60_000);
        engine = ca.anonymousContext().createSSLEngine();
        engine.setUseClientMode(true);
        engine.wrap(ByteBuffer.allocate(0), output);
        assumeTrue(Epoll.isAvailable(), "Only epoll reports the end of the input together with the data");
    }

    @AfterEach
    void closeAll() throws Exception {
        socket.close();
        server.close();
        network.close();
    }

    @Test
    void helloOfAClientThatHasGoneStartsNoComputation() throws Exception {
        sendAndGiveUp();

        assertThat(((ThreadPoolExecutor) context.handshakeThreads()).getTaskCount())
                .isZero();
    }

    @Test
    void connectRequestOfAClientThatHasGoneDoesNotReachTheMember() throws Exception {
        send();
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), output);
                default -> engine.unwrap(readRecord(), ByteBuffer.allocate(1 << 16));
            }
        }
        engine.wrap(ByteBuffer.wrap(RawClient.framed(RawClient.connectRequest())), output);
        sendAndGiveUp();

        assertThat(metrics.connectRequests.sum()).isZero();
        assertThat(context.failedHandshakes()).isZero();
    }

    private ByteBuffer readRecord() throws Exception {
        ByteBuffer record =
                ByteBuffer.allocate(1 << 16).put(socket.getInputStream().readNBytes(5));
        return record.put(socket.getInputStream().readNBytes(record.getShort(3)))
                .flip();
    }

    private void send() throws Exception {
        socket.getOutputStream().write(output.array(), output.arrayOffset(), output.position());
        output.clear();
    }

    /** Runs on the member's thread, so that it finds the data and the FIN together. */
    private void sendAndGiveUp() throws Exception {
        network.loop()
                .submit(() -> {
                    send();
                    socket.shutdownOutput();
                    return null;
                })
                .get();
        socket.getInputStream().readAllBytes();
    }
}
