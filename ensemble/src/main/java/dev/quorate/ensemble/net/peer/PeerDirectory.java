package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The member addresses that one member reports to its peers.
 *
 * @param members the addresses in the reporter's ensemble configuration
 * @param observed the remote addresses of the reporter's current links. DNS may return stale addresses, so two members
 *     that both moved can find each other through a third.
 */
record PeerDirectory(Directory members, Map<Integer, InetAddress> observed) {
    private static final int MAX_MEMBERS = 1000;

    /**
     * Writes the version, the members (count, then id, port and host), the observed addresses (count, then id and
     * address) and, if there are any, the voters' disks (count, then id and incarnation).
     */
    byte[] encode() {
        var out = Unpooled.buffer();
        out.writeLong(members.version());
        out.writeShort(members.members().size());
        for (var member : members.members()) {
            out.writeInt(member.id());
            out.writeShort(member.port());
            writeBytes(member.host().getBytes(StandardCharsets.UTF_8), out);
        }
        out.writeShort(observed.size());
        observed.forEach((id, address) -> {
            out.writeInt(id);
            writeBytes(address.getAddress(), out);
        });
        if (!members.voterDisks().isEmpty()) {
            out.writeShort(members.voterDisks().size());
            members.voterDisks().forEach((id, incarnation) -> out.writeInt(id).writeLong(incarnation));
        }
        return ByteBufUtil.getBytes(out);
    }

    /** @throws CorruptedFrameException if the bytes are not a valid directory */
    static PeerDirectory decode(ByteBuf in) {
        try {
            long version = in.readLong();
            List<PeerAddress> members = readMembers(in);
            Map<Integer, InetAddress> observed = in.isReadable() ? readObserved(in) : Map.of();
            Map<Integer, Long> voterDisks = in.isReadable() ? readVoterDisks(in) : Map.of();
            return new PeerDirectory(new Directory(version, members, voterDisks), observed);
        } catch (IndexOutOfBoundsException tooShort) {
            throw new CorruptedFrameException("Truncated directory", tooShort);
        } catch (UnknownHostException wrongLength) {
            throw new CorruptedFrameException("Invalid IP address in a directory", wrongLength);
        }
    }

    private static List<PeerAddress> readMembers(ByteBuf in) {
        int count = readCount(in);
        var members = new ArrayList<PeerAddress>();
        for (int i = 0; i < count; i++) {
            int id = in.readInt();
            int port = in.readUnsignedShort();
            members.add(new PeerAddress(id, in.readString(in.readUnsignedShort(), StandardCharsets.UTF_8), port));
        }
        return members;
    }

    private static Map<Integer, InetAddress> readObserved(ByteBuf in) throws UnknownHostException {
        int count = readCount(in);
        var observed = new LinkedHashMap<Integer, InetAddress>();
        for (int i = 0; i < count; i++) {
            int id = in.readInt();
            observed.put(id, InetAddress.getByAddress(ByteBufUtil.getBytes(in.readSlice(in.readUnsignedShort()))));
        }
        return observed;
    }

    private static Map<Integer, Long> readVoterDisks(ByteBuf in) {
        int count = readCount(in);
        var disks = new LinkedHashMap<Integer, Long>();
        for (int i = 0; i < count; i++) {
            disks.put(in.readInt(), in.readLong());
        }
        return disks;
    }

    private static int readCount(ByteBuf in) {
        int count = in.readUnsignedShort();
        if (count > MAX_MEMBERS) {
            throw new CorruptedFrameException("Directory with " + count + " members exceeds the limit");
        }
        return count;
    }

    private static void writeBytes(byte[] bytes, ByteBuf out) {
        out.writeShort(bytes.length);
        out.writeBytes(bytes);
    }
}
