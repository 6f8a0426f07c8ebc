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
 * What a member tells its peers of where members are.
 *
 * @param members as its configuration says
 * @param seen addresses of those that it has a link to now. Names may be resolved to where a member was before: two
 *     members that were both started elsewhere find each other by what a third one sees.
 */
record PeerDirectory(Directory members, Map<Integer, InetAddress> seen) {
    private static final int MAX_MEMBERS = 1000;

    /** Version, number of members, then id, port and host of each; then the same of the seen: id and address. */
    byte[] encode() {
        var out = Unpooled.buffer();
        out.writeLong(members.version());
        out.writeShort(members.members().size());
        for (var member : members.members()) {
            out.writeInt(member.id());
            out.writeShort(member.port());
            writeBytes(member.host().getBytes(StandardCharsets.UTF_8), out);
        }
        out.writeShort(seen.size());
        seen.forEach((id, address) -> {
            out.writeInt(id);
            writeBytes(address.getAddress(), out);
        });
        return ByteBufUtil.getBytes(out);
    }

    /** @throws CorruptedFrameException when the bytes are not a directory */
    static PeerDirectory decode(ByteBuf in) {
        try {
            var members = new Directory(in.readLong(), readMembers(in));
            return new PeerDirectory(members, in.isReadable() ? readSeen(in) : Map.of()); // older builds end here
        } catch (IndexOutOfBoundsException tooShort) {
            throw new CorruptedFrameException("a directory that ends too early", tooShort);
        } catch (UnknownHostException wrongLength) {
            throw new CorruptedFrameException("a directory with an address that is none", wrongLength);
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

    private static Map<Integer, InetAddress> readSeen(ByteBuf in) throws UnknownHostException {
        int count = readCount(in);
        var seen = new LinkedHashMap<Integer, InetAddress>();
        for (int i = 0; i < count; i++) {
            int id = in.readInt();
            seen.put(id, InetAddress.getByAddress(ByteBufUtil.getBytes(in.readSlice(in.readUnsignedShort()))));
        }
        return seen;
    }

    private static int readCount(ByteBuf in) {
        int count = in.readUnsignedShort();
        if (count > MAX_MEMBERS) {
            throw new CorruptedFrameException("a directory of " + count + " members");
        }
        return count;
    }

    private static void writeBytes(byte[] bytes, ByteBuf out) {
        out.writeShort(bytes.length);
        out.writeBytes(bytes);
    }
}
