package dev.quorate.cli.migrate.live;

import dev.quorate.cli.connect.Sockets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * What a running ZooKeeper server tells about itself on its client port. It always answers {@code srvr}, and often
 * refuses {@code conf}. A short session then still shows the longest timeout, and from 3.5 on the members.
 *
 * @param settings by their keys in zoo.cfg; empty if the server tells nothing
 */
public record ServerReport(boolean standalone, Map<String, String> settings) {
    /** The longest that an Ensemble can grant. */
    public static final int LONGEST_SESSION_MS = 86_400_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_FRAME_BYTES = 1 << 20;

    public static ServerReport ask(InetSocketAddress clientPort) {
        var settings = new TreeMap<String, String>();
        boolean standalone = word(clientPort, "srvr").contains("Mode: standalone");
        try {
            askSession(clientPort, standalone, settings);
        } catch (IOException refused) {
            // The server may require authentication.
        }
        settings.putAll(assignments(word(clientPort, "conf")));
        return new ServerReport(standalone, settings);
    }

    /** Returns the {@code key=value} lines of a text. */
    public static Map<String, String> assignments(String text) {
        var found = new TreeMap<String, String>();
        text.lines()
                .map(line -> line.strip().split("\\s*=\\s*", 2))
                .filter(parts -> parts.length == 2 && !parts[0].startsWith("#"))
                .forEach(parts -> found.put(parts[0], parts[1]));
        return found;
    }

    /** Returns whether these lines of zoo.cfg list any server. */
    public static boolean listsServers(Map<String, String> lines) {
        return lines.keySet().stream().anyMatch(key -> key.startsWith("server."));
    }

    private static String word(InetSocketAddress clientPort, String word) {
        try {
            return Sockets.ask(new Socket(), clientPort, word, TIMEOUT);
        } catch (IOException unreachable) {
            return "";
        }
    }

    /** ZooKeeper's own client would derive its time limits from the session timeout, and wait for a day. */
    private static void askSession(InetSocketAddress clientPort, boolean standalone, Map<String, String> settings)
            throws IOException {
        try (var socket = new Socket()) {
            socket.connect(clientPort, Math.toIntExact(TIMEOUT.toMillis()));
            var unused = Sockets.closeAfter(socket, TIMEOUT);
            BinaryInputArchive granted =
                    call(socket, new ConnectRequest(0, 0, LONGEST_SESSION_MS, 0, new byte[16], false));
            granted.readInt("protocolVersion");
            int timeoutMs = granted.readInt("timeOut");
            if (timeoutMs <= 0) {
                return;
            }
            settings.put("maxSessionTimeout", Integer.toString(timeoutMs));
            // A standalone server keeps the znode from the time when it was part of an ensemble.
            if (!standalone) {
                BinaryInputArchive reply = call(
                        socket,
                        new RequestHeader(1, ZooDefs.OpCode.getData),
                        new GetDataRequest(ZooDefs.CONFIG_NODE, false));
                var header = new ReplyHeader();
                header.deserialize(reply, "header");
                byte[] members = header.getErr() == 0 ? reply.readBuffer("data") : null;
                if (members != null) {
                    settings.putAll(assignments(new String(members, StandardCharsets.UTF_8)));
                }
            }
            call(socket, new RequestHeader(2, ZooDefs.OpCode.closeSession));
        }
    }

    private static BinaryInputArchive call(Socket socket, Record... request) throws IOException {
        var body = new ByteArrayOutputStream();
        for (Record part : request) {
            part.serialize(BinaryOutputArchive.getArchive(body), "request");
        }
        var frame = new ByteArrayOutputStream();
        new DataOutputStream(frame).writeInt(body.size());
        body.writeTo(frame);
        frame.writeTo(socket.getOutputStream());
        var in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw new IOException("The reply is not one of ZooKeeper");
        }
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(in.readNBytes(length)));
    }
}
