package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.wire.Program.Step;
import dev.quorate.testkit.RawClient.Reply;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/**
 * Records one server's replies and watch events during a {@link Program}, as text that is comparable between servers. A
 * zxid is named after the step that produced it, a time after its zxid, and a session after the step that opened it.
 */
final class Transcript {
    /** The errors of the writes that Quorate may reject without a transaction. */
    private static final Set<Code> REJECTIONS = Set.of(Code.BADARGUMENTS, Code.MARSHALLINGERROR, Code.RECONFIGDISABLED);

    private static final String BEFORE_PROGRAM = "old";

    private record Packet(int number, Step step, Reply reply) {
        boolean isEvent() {
            return reply.xid() == ClientCodec.EVENT_XID;
        }
    }

    private final List<Packet> packets = new ArrayList<>();
    private final List<String> handshakes = new ArrayList<>();
    private final NavigableMap<Long, String> zxidNames = new TreeMap<>();
    private final NavigableMap<Long, Long> zxidsByStep = new TreeMap<>();
    private final Map<Long, String> sessionNames = new HashMap<>();
    private final NavigableMap<Long, Long> timesByZxid = new TreeMap<>();
    private final Set<Long> closeZxids = new HashSet<>();

    /** @param zxid the server's last zxid after the handshake */
    void onConnected(int number, ConnectResponse response, long zxid) {
        String name = "session@" + number;
        if (sessionNames.putIfAbsent(response.getSessionId(), name) == null) {
            zxidNames.put(zxid, name);
        }
        zxidsByStep.putIfAbsent((long) number, zxid);
        handshakes.add("#" + number + " connected: " + sessionNames.get(response.getSessionId()) + " timeout "
                + response.getTimeOut() + " password bytes " + response.getPasswd().length);
    }

    /** Records a reply to the step, or an event that preceded the reply. */
    void onPacket(int number, Step step, Reply reply) {
        Packet packet = new Packet(number, step, reply);
        packets.add(packet);
        if (packet.isEvent() || reply.zxid() <= 0) {
            return;
        }
        boolean isNew =
                zxidsByStep.isEmpty() || reply.zxid() > zxidsByStep.lastEntry().getValue();
        if (isNew && !REJECTIONS.contains(Code.get(reply.error()))) {
            zxidNames.put(reply.zxid(), "z" + number);
        }
        if (isNew) {
            zxidsByStep.put((long) number, reply.zxid());
        }
        if (step.opcode() == OpCode.closeSession) {
            closeZxids.add(reply.zxid());
        }
    }

    /** Returns the server's last zxid after a step. */
    long zxidAt(long number) {
        return zxidsByStep.floorEntry(Math.max(0, number)).getValue();
    }

    List<String> lines() throws IOException {
        List<String> lines = new ArrayList<>();
        int firstOfZxid = 0;
        for (int i = 0; i < packets.size(); i++) {
            Packet packet = packets.get(i);
            lines.add(line(packet));
            if (!packet.isEvent() || !closeZxids.contains(packet.reply().zxid())) {
                firstOfZxid = i + 1;
            } else if (packet.reply().zxid() != packets.get(firstOfZxid).reply().zxid()) {
                firstOfZxid = i;
            } else {
                // A closing session's ephemerals are deleted in no particular order.
                lines.subList(firstOfZxid, i + 1).sort(null);
            }
        }
        lines.addAll(handshakes);
        return lines;
    }

    private String line(Packet packet) throws IOException {
        Reply reply = packet.reply();
        String header = "#" + packet.number() + " xid " + reply.xid() + " at " + zxid(reply.zxid()) + " "
                + Code.get(reply.error());
        if (packet.isEvent()) {
            return header + " event " + text(decode(reply.body(), new WatcherEvent()));
        }
        return header + " " + (reply.error() == 0 ? body(packet.step().opcode(), reply.body()) : hex(reply.body()));
    }

    private String body(int opcode, byte[] body) throws IOException {
        return switch (opcode) {
            case OpCode.create -> decode(body, new CreateResponse()).getPath();
            case OpCode.create2, OpCode.createContainer, OpCode.createTTL -> {
                Create2Response response = decode(body, new Create2Response());
                yield response.getPath() + stat(response.getStat());
            }
            case OpCode.exists, OpCode.setData, OpCode.setACL -> stat(decode(body, new Stat()));
            case OpCode.getData -> {
                GetDataResponse response = decode(body, new GetDataResponse());
                yield data(response.getData()) + stat(response.getStat());
            }
            case OpCode.getChildren ->
                sorted(decode(body, new GetChildrenResponse()).getChildren());
            case OpCode.getChildren2 -> {
                GetChildren2Response response = decode(body, new GetChildren2Response());
                yield sorted(response.getChildren()) + stat(response.getStat());
            }
            case OpCode.getACL -> {
                GetACLResponse response = decode(body, new GetACLResponse());
                yield acl(response.getAcl()) + stat(response.getStat());
            }
            case OpCode.getEphemerals ->
                sorted(decode(body, new GetEphemeralsResponse()).getEphemerals());
            case OpCode.whoAmI ->
                sorted(decode(body, new WhoAmIResponse()).getClientInfo().stream()
                        .map(info -> info.getAuthScheme() + ":" + info.getUser())
                        .toList());
            case OpCode.multi, OpCode.multiRead -> multi(decode(body, new MultiResponse()));
            default -> hex(body);
        };
    }

    private String multi(MultiResponse response) {
        StringBuilder text = new StringBuilder();
        for (OpResult result : response.getResultList()) {
            text.append(result.getType())
                    .append(':')
                    .append(
                            switch (result) {
                                case OpResult.CreateResult create -> create.getPath() + stat(create.getStat());
                                case OpResult.SetDataResult set -> stat(set.getStat());
                                case OpResult.GetDataResult get -> data(get.getData()) + stat(get.getStat());
                                case OpResult.GetChildrenResult get -> sorted(get.getChildren());
                                case OpResult.ErrorResult error -> Code.get(error.getErr());
                                default -> "";
                            })
                    .append("; ");
        }
        return text.toString();
    }

    private String stat(@Nullable Stat stat) {
        if (stat == null) {
            return "";
        }
        return " {czxid " + zxid(stat.getCzxid()) + time(stat.getCzxid(), stat.getCtime())
                + ", mzxid " + zxid(stat.getMzxid()) + time(stat.getMzxid(), stat.getMtime())
                + ", pzxid " + zxid(stat.getPzxid()) + ", version " + stat.getVersion()
                + ", cversion " + stat.getCversion() + ", aversion " + stat.getAversion()
                + ", owner " + sessionNames.getOrDefault(stat.getEphemeralOwner(), "" + stat.getEphemeralOwner())
                + ", bytes " + stat.getDataLength() + ", children " + stat.getNumChildren() + "}";
    }

    /** The zxid of a rejected write or of a resumed session has no name of its own, and takes the previous one. */
    private String zxid(long zxid) {
        if (zxid <= 0) {
            return Long.toString(zxid);
        }
        Map.Entry<Long, String> name = zxidNames.floorEntry(zxid);
        return name == null ? BEFORE_PROGRAM : name.getValue();
    }

    /** Returns nothing for a time that is set, and is the same wherever its zxid appears. */
    private String time(long zxid, long timeMs) {
        return timeMs > 0 && timesByZxid.computeIfAbsent(zxid, unused -> timeMs) == timeMs ? "" : " time " + timeMs;
    }

    private static String acl(List<ACL> acl) {
        return sorted(acl.stream()
                .map(entry -> entry.getPerms() + ":" + entry.getId().getScheme() + ":"
                        + entry.getId().getId())
                .toList());
    }

    private static String data(byte @Nullable [] data) {
        return data == null ? "null" : "'" + new String(data, StandardCharsets.UTF_8) + "'";
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static String sorted(List<String> names) {
        return names.stream().sorted().toList().toString();
    }

    private static String text(WatcherEvent event) {
        return EventType.fromInt(event.getType()) + " " + event.getPath() + " state " + event.getState();
    }

    /** Decodes a record that must use all of the bytes. */
    static <T extends Record> T decode(byte[] bytes, T record) throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        record.deserialize(BinaryInputArchive.getArchive(in), "record");
        if (in.available() > 0) {
            throw new IOException(in.available() + " bytes follow " + record);
        }
        return record;
    }
}
