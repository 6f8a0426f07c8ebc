package dev.quorate.cli.migrate.live;

import dev.quorate.cli.connect.Sockets;
import dev.quorate.cli.migrate.live.SourceControl.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The sessions that were connected to ZooKeeper before the cut-over, as far as its servers answer {@code cons}. */
final class SourceClients {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_REPLY_BYTES = 4 << 20;
    /** A client may disconnect between the count and the list. */
    private static final int ATTEMPTS = 3;

    private static final Pattern COUNT = Pattern.compile("^Connections: (\\d{1,9})$", Pattern.MULTILINE);
    private static final Pattern CONNECTION = Pattern.compile(
            "^ [^/\\s]*/(?<address>[!-~]{1,80})\\[\\d+]\\((?:.*,sid=0x(?<session>\\p{XDigit}{1,16}),)?.*\\)$",
            Pattern.MULTILINE);

    private final Map<Long, String> addresses = new HashMap<>();
    /** Every running server has listed all its connections. */
    private boolean complete = true;

    /** Adds the connections that the running servers have now. */
    void record(SourceEnsemble zooKeeper) throws IOException {
        for (SourceServer server : zooKeeper.source().servers()) {
            if (zooKeeper.control().state(server) != State.STOPPED) {
                InetAddress address = zooKeeper.control().address(server);
                complete &= address != null && record(address, server.clientPort());
            }
        }
    }

    private boolean record(InetAddress address, int port) {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            String srvr = Probes.srvr(address, port);
            if (!Probes.isServingZooKeeper(srvr)) {
                return Probes.isNotServing(srvr);
            }
            try {
                var socket = new InetSocketAddress(address, port);
                String cons = Sockets.ask(new Socket(), socket, "cons", TIMEOUT, MAX_REPLY_BYTES);
                if (!CONNECTION.matcher(cons).find()) {
                    return false; // the word is not allowed
                } else if (add(srvr, cons)) {
                    return true;
                }
            } catch (IOException unreachable) {
                return false;
            }
        }
        return false;
    }

    /** Returns whether the list is complete. {@code cons} leaves out the TLS port, but {@code srvr} counts it. */
    boolean add(String srvr, String cons) {
        int listed = 0;
        for (Matcher line = CONNECTION.matcher(cons); line.find(); listed++) {
            if (line.group("session") != null) {
                addresses.put(Long.parseUnsignedLong(line.group("session"), 16), line.group("address"));
            }
        }
        Matcher count = COUNT.matcher(srvr);
        return count.find() && listed >= Integer.parseInt(count.group(1));
    }

    /** Returns false only if the session is known to have had no connection. */
    boolean mayHaveClient(long session) {
        return !complete || addresses.containsKey(session);
    }

    /** Returns the session's id, and its client's address if that is known. */
    String describe(long session) {
        String address = addresses.get(session);
        return "0x" + Long.toHexString(session) + (address == null ? "" : " from " + address);
    }
}
