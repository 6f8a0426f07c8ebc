package dev.quorate.testkit;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** A loopback server that answers any request with a fixed start, and then floods, trickles or stalls. */
public final class BadServer {
    private static final int TRICKLE_PAUSE_MS = 50;

    private BadServer() {}

    /** Sends this many spaces after the start, and ends the response. */
    public static TcpServer flooding(String start, int bytes) {
        return serve(start, socket -> {
            socket.getOutputStream().write(" ".repeat(bytes).getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
        });
    }

    /** Sends 20 bytes a second after the start, forever. */
    public static TcpServer trickling(String start) {
        return serve(start, socket -> {
            while (true) {
                Thread.sleep(TRICKLE_PAUSE_MS);
                socket.getOutputStream().write('x');
            }
        });
    }

    /** Sends nothing after the start, and keeps the connection open. */
    public static TcpServer stalling(String start) {
        return serve(start, socket -> {});
    }

    private static TcpServer serve(String start, TcpServer.Handler rest) {
        return new TcpServer(TcpServer.ANY_PORT, socket -> {
            if (socket.getInputStream().read() >= 0) {
                socket.getOutputStream().write(start.getBytes(StandardCharsets.ISO_8859_1));
                rest.serve(socket);
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        });
    }
}
