package dev.quorate.bench.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;

/** Sends ZooKeeper's four-letter words to a member. */
final class FourLetterWord {
    private static final int TIMEOUT_MS = 2_000;
    private static final String MODE = "Mode: ";

    private FourLetterWord() {}

    /**
     * Returns the mode that {@code srvr} reports (leader, follower, standalone), or empty if the member is not serving.
     */
    static Optional<String> mode(InetSocketAddress member) {
        try {
            return ask(member, "srvr")
                    .lines()
                    .filter(line -> line.startsWith(MODE))
                    .map(line -> line.substring(MODE.length()).strip())
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String ask(InetSocketAddress member, String word) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(member, TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(word.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
