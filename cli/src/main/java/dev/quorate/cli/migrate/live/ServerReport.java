package dev.quorate.cli.migrate.live;

import dev.quorate.cli.connect.Sockets;
import dev.quorate.cli.migrate.LoginRequirement;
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
import java.util.Optional;
import java.util.TreeMap;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * What a running ZooKeeper server tells about itself on its client port. It always answers {@code srvr}, and often
 * refuses {@code conf}. A short session then still shows the longest timeout, whether a login is required, and from 3.5
 * on the members.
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
            // A standalone server keeps /zookeeper/config from the time when it was part of an ensemble.
            askSession(clientPort, LONGEST_SESSION_MS, !standalone, settings);
        } catch (IOException refused) {
            // The server may accept only TLS.
        }
        settings.putAll(assignments(word(clientPort, "conf")));
        return new ServerReport(standalone, settings);
    }

    /** Returns whether the server refuses the request of a session without a login; nothing if it grants none. */
    static Optional<Boolean> requiresLogin(InetSocketAddress clientPort) {
        var settings = new TreeMap<String, String>();
        try {
            askSession(clientPort, 1, false, settings); // a refused session cannot be closed, and has to expire
        } catch (IOException unreachable) {
            return Optional.empty();
        }
        return settings.isEmpty() ? Optional.empty() : Optional.of(settings.containsKey(LoginRequirement.ENFORCE));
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
    private static void askSession(
            InetSocketAddress clientPort, int wantedTimeoutMs, boolean readsMembers, Map<String, String> settings)
            throws IOException {
        try (var socket = new Socket()) {
            socket.connect(clientPort, Math.toIntExact(TIMEOUT.toMillis()));
            var unused = Sockets.closeAfter(socket, TIMEOUT);
            BinaryInputArchive granted =
                    call(socket, new ConnectRequest(0, 0, wantedTimeoutMs, 0, new byte[16], false));
            granted.readInt("protocolVersion");
            int timeoutMs = granted.readInt("timeOut");
            if (timeoutMs <= 0) {
                return;
            }
            settings.put("maxSessionTimeout", Integer.toString(timeoutMs));
            if (readsMembers) {
                BinaryInputArchive reply = call(
                        socket,
                        new RequestHeader(1, ZooDefs.OpCode.getData),
                        new GetDataRequest(ZooDefs.CONFIG_NODE, false));
                byte[] members = readError(reply, settings) == 0 ? reply.readBuffer("data") : null;
                if (members != null) {
                    settings.putAll(assignments(new String(members, StandardCharsets.UTF_8)));
                }
            }
            readError(call(socket, new RequestHeader(2, ZooDefs.OpCode.closeSession)), settings);
        }
    }

    /** Returns the error code of a reply. No server reports a required login in another way, whatever has set it. */
    private static int readError(BinaryInputArchive reply, Map<String, String> settings) throws IOException {
        var header = new ReplyHeader();
        header.deserialize(reply, "header");
        if (header.getErr() == KeeperException.Code.SESSIONCLOSEDREQUIRESASLAUTH.intValue()) {
            settings.put(LoginRequirement.ENFORCE, "true");
        }
        return header.getErr();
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
