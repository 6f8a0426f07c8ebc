package dev.quorate.ensemble.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that stopping the network threads closes their sockets, even if a thread is busy. */
class NetworkTest {
    private static final int TIMEOUT_MS = 10_000;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void closesTheSocketsOfABusyThread(int threads) throws Exception {
        var network = new Network(threads);
        var accepted = new CompletableFuture<Channel>();
        Channel listening = new ServerBootstrap()
                .group(network.clients())
                .channel(network.serverChannel())
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accepted.complete(channel);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        var address = (InetSocketAddress) listening.localAddress();
        try (var client = new Socket(address.getAddress(), address.getPort())) {
            client.setSoTimeout(TIMEOUT_MS);
            var thread = accepted.get(TIMEOUT_MS, TimeUnit.MILLISECONDS).eventLoop();
            var busy = new CompletableFuture<Boolean>();
            thread.execute(() -> {
                busy.complete(true);
                while (!thread.isShuttingDown()) {
                    Thread.onSpinWait();
                }
            });
            busy.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);

            network.close();

            assertThat(client.getInputStream().read()).as("end of stream").isEqualTo(-1);
            assertThat(listening.closeFuture().await(TIMEOUT_MS)).isTrue();
        }
    }
}
