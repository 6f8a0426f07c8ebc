package dev.quorate.ensemble.net;

import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.net.peer.TestPeer;
import dev.quorate.testkit.NeedsLinux;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that an open listening port can move to the wildcard address or to another port number. */
class ListeningPortTest {
    private final Network network = new Network(1);
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private int number;
    private ListeningPort port;

    @BeforeEach
    void listenOnOneAddress() throws IOException {
        port = new ListeningPort(
                "members",
                new ServerBootstrap()
                        .group(network.peers())
                        .channel(network.serverChannel())
                        .childHandler(new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {}
                        }),
                loop);
        var address = TestPeer.addresses(1).getFirst();
        number = address.getPort();
        port.listen(address);
    }

    @AfterEach
    void close() {
        port.close();
        loop.shutdown();
        network.close();
    }

    @Test
    @NeedsLinux
    void movesFromOneAddressToTheWildcardOnTheSamePort() {
        loop.execute(() -> port.moveTo(new InetSocketAddress(number)));
        await().ignoreExceptions().until(() -> isReachable("127.0.0.2", number));
    }

    @Test
    void movesToAnotherPort() throws IOException {
        int other = TestPeer.addresses(1).getFirst().getPort();
        loop.execute(() -> port.moveTo(other));
        await().ignoreExceptions().until(() -> isReachable("127.0.0.1", other));
    }

    private static boolean isReachable(String host, int number) throws IOException {
        try (var socket = new Socket(InetAddress.getByName(host), number)) {
            return socket.isConnected();
        }
    }
}
