package dev.quorate.ensemble.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.ensemble.CapturedLog;
import dev.quorate.ensemble.settings.ClientAuth;
import dev.quorate.testkit.TestCa;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests handshakes that wait or are refused. The client, admin and peer ports all use the gate. */
@Tag("integration")
class TlsGateTest {
    private static final int ATTEMPTS = 10;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** A handshake record whose message is not a valid ClientHello. */
    private static final byte[] BAD_HELLO = {0x16, 3, 3, 0, 5, 1, 0, 0, 1, 0};

    private final TestCa ca = new TestCa("ca");
    private final AtomicInteger closed = new AtomicInteger();
    private final CompletableFuture<SocketChannel> firstAccepted = new CompletableFuture<>();

    @Test
    void handshakeThatWaitsForTheMemberDoesNotTimeOut(@TempDir Path folder) throws Exception {
        var context = TestTls.context(ca, folder);
        var threads = (ThreadPoolExecutor) context.handshakeThreads();
        var release = occupy(threads);
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (var client = Executors.newVirtualThreadPerTaskExecutor()) {
            var sockets = ca.anonymousContext().getSocketFactory();
            var address = listen(group, context, 5_000);
            var handshake = client.submit(() -> {
                try (var socket = (SSLSocket) sockets.createSocket(address.getAddress(), address.getPort())) {
                    socket.startHandshake();
                    return socket.getSession().isValid();
                }
            });
            await().atMost(LIMIT).until(() -> !threads.getQueue().isEmpty());
            // A later connection that sends nothing shows that the timeout has passed.
            try (var silent = new Socket(address.getAddress(), address.getPort())) {
                assertThat(silent.getInputStream().read()).isEqualTo(-1);
            }
            release.complete(true);
            assertThat(handshake.get()).isTrue();
            assertThat(context.failedHandshakes()).isOne();
            assertThat(context.hasFailedWithin(LIMIT.toMillis()))
                    .as("a silent connection is no client")
                    .isFalse();
        } finally {
            release.complete(true);
            group.shutdownGracefully(0, LIMIT.toSeconds(), TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void handshakeThatFailsAfterTheCloseLogsNoStackTrace(@TempDir Path folder) throws Exception {
        var context = TestTls.context(ca, folder);
        var threads = (ThreadPoolExecutor) context.handshakeThreads();
        var nettyLog = new CapturedLog(DefaultChannelPipeline.class.getName(), Level.WARN);
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            var address = listen(group, context, (int) LIMIT.toMillis());
            for (int i = 0; i < ATTEMPTS; i++) {
                try (var socket = new Socket(address.getAddress(), address.getPort())) {
                    // The second record is still buffered when the first one fails.
                    socket.getOutputStream()
                            .write(ByteBuffer.allocate(2 * BAD_HELLO.length)
                                    .put(BAD_HELLO)
                                    .put(BAD_HELLO)
                                    .array());
                    socket.getInputStream().readAllBytes();
                }
            }
            await().atMost(LIMIT).until(() -> closed.get() == ATTEMPTS);
            await().atMost(LIMIT).until(() -> threads.getCompletedTaskCount() == threads.getTaskCount());
        } finally {
            group.shutdownGracefully(0, LIMIT.toSeconds(), TimeUnit.SECONDS).sync();
            nettyLog.close();
        }
        assertThat(nettyLog.messages()).isEmpty();
        assertThat(context.failedHandshakes()).isEqualTo(ATTEMPTS);
        assertThat(context.hasFailedWithin(LIMIT.toMillis())).isTrue();
        assertThat(context.hasFailedWithin(0)).isFalse();
        assertThat(context.outstandingHandshakes()).isZero();
    }

    @Test
    void abandonedHandshakeGetsNoAnswerAndLogsNothing(@TempDir Path folder) throws Exception {
        var context = TestTls.context(ca, folder);
        var threads = (ThreadPoolExecutor) context.handshakeThreads();
        var release = occupy(threads);
        var engine = ca.anonymousContext().createSSLEngine();
        engine.setUseClientMode(true);
        var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (var nettyLog = new CapturedLog(SslHandler.class.getName(), Level.WARN);
                var socket = new Socket()) {
            socket.connect(listen(group, context, (int) LIMIT.toMillis()));
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            await().atMost(LIMIT).until(() -> !threads.getQueue().isEmpty());
            SocketChannel channel = firstAccepted.get();
            channel.config().setAllowHalfClosure(true); // as on the client port
            socket.shutdownOutput();
            await().atMost(LIMIT).until(channel::isInputShutdown);
            release.complete(true);

            assertThat(socket.getInputStream()).isEmpty();
            assertThat(nettyLog.messages()).isEmpty();
        } finally {
            release.complete(true);
            group.shutdownGracefully(0, LIMIT.toSeconds(), TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void handshakesThatHaveBegunGoFirstAndThenTheNewest() {
        List<HandshakeTasks.Task> order = List.of(
                new HandshakeTasks.Task(true, 2, () -> {}), new HandshakeTasks.Task(true, 3, () -> {}),
                new HandshakeTasks.Task(false, 4, () -> {}), new HandshakeTasks.Task(false, 1, () -> {}));

        assertThat(order.reversed().stream().sorted()).containsExactlyElementsOf(order);
    }

    /** Keeps all threads busy until the result is completed. */
    private static CompletableFuture<Boolean> occupy(ThreadPoolExecutor threads) {
        var release = new CompletableFuture<Boolean>();
        for (int i = 0; i < threads.getCorePoolSize(); i++) {
            threads.execute(new HandshakeTasks.Task(true, 0, release::join));
        }
        return release;
    }

    private InetSocketAddress listen(EventLoopGroup group, TlsContext context, int timeoutMs) throws Exception {
        var tls = new PortTls(PortMode.TLS, context, ClientAuth.NONE, HostCheck.NONE, timeoutMs);
        return (InetSocketAddress) new ServerBootstrap()
                .group(group)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        firstAccepted.complete(channel);
                        tls.accept(channel, reason -> {});
                        channel.closeFuture().addListener(done -> closed.incrementAndGet());
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel()
                .localAddress();
    }
}
