package dev.quorate.cli.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.testkit.TcpServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Relays a client port, and lets another client win the race against a chosen request. */
final class RacingRelay implements AutoCloseable {
    private final TcpServer listener;
    private final AtomicReference<@Nullable Race> race = new AtomicReference<>();

    private record Race(String text, Callable<?> winner) {}

    RacingRelay(InetSocketAddress target) {
        listener = new TcpServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), client -> {
            try (var server = new Socket(target.getAddress(), target.getPort())) {
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                Thread.ofPlatform().daemon().start(() -> copyReplies(server, client));
                var in = new DataInputStream(client.getInputStream());
                while (true) {
                    byte[] request = in.readNBytes(in.readInt());
                    Race next = race.get();
                    if (next != null && new String(request, ISO_8859_1).contains(next.text())) {
                        race.set(null);
                        win(next);
                    }
                    server.getOutputStream()
                            .write(ByteBuffer.allocate(4 + request.length)
                                    .putInt(request.length)
                                    .put(request)
                                    .array());
                }
            }
        });
    }

    private static void win(Race race) throws IOException {
        try {
            race.winner().call();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private static void copyReplies(Socket server, Socket client) {
        try (client) {
            server.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException closed) {
            // The other direction has ended.
        }
    }

    String address() {
        return listener.address();
    }

    /** Holds the next request that contains the text back, until the winner has returned. */
    void before(String text, Callable<?> winner) {
        race.set(new Race(text, winner));
    }

    @Override
    public void close() {
        listener.close();
    }
}
