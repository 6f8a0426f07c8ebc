package dev.quorate.cli.migrate.live;

import dev.quorate.cli.connect.Sockets;
import dev.quorate.cli.migrate.live.SourceControl.State;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Probes a ZooKeeper server over the network: whether a port accepts connections, and what {@code srvr} replies. */
public final class Probes {
    private static final int TIMEOUT_MS = 500;
    private static final Pattern ZXID = Pattern.compile("^Zxid: 0x([0-9a-f]{1,16})$", Pattern.MULTILINE);

    private Probes() {}

    /** A refused connection means STOPPED. A host that does not answer proves nothing. */
    public static State port(InetAddress address, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MS);
            return State.RUNNING;
        } catch (ConnectException refused) {
            return State.STOPPED;
        } catch (IOException e) {
            return State.UNKNOWN;
        }
    }

    /** Returns the reply to the four-letter word {@code srvr}, which is empty if there is none. */
    static String srvr(InetAddress address, int clientPort) {
        if (clientPort == 0) {
            return "";
        }
        try {
            return Sockets.ask(
                    new Socket(), new InetSocketAddress(address, clientPort), "srvr", Duration.ofMillis(TIMEOUT_MS));
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns whether the ZooKeeper server has joined a quorum, and so has all the data. */
    public static boolean serves(InetAddress address, int clientPort) {
        return isServingZooKeeper(srvr(address, clientPort));
    }

    /** A Quorate member may have taken over the port. */
    static boolean isServingZooKeeper(String srvr) {
        return srvr.startsWith("Zookeeper version:") && !srvr.contains("-quorate-");
    }

    /** Returns the zxid in a reply to {@code srvr}, or -1 if it has none. */
    static long zxid(String srvr) {
        Matcher line = ZXID.matcher(srvr);
        return line.find() ? Long.parseUnsignedLong(line.group(1), 16) : -1;
    }

    static boolean isNotServing(String srvr) {
        return srvr.contains("not currently serving");
    }
}
