package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.function.Consumer;

/**
 * Encodes and decodes ZooKeeper's client protocol. Each packet is a 4-byte big-endian length followed by jute records,
 * as defined in ZooKeeper's {@code zookeeper.jute}. A request is xid (4 bytes), {@link OpCode} (4) and a body. A reply
 * is xid (4), zxid (8), error code (4) and a body. Encoders write the length; decoders expect it to be stripped.
 */
public final class ClientCodec {
    /** The xid of watch events, which answer no request. */
    public static final int EVENT_XID = -1;

    public static final int PING_XID = -2;
    public static final int AUTH_XID = -4;
    public static final int SET_WATCHES_XID = -8;

    private static final int SYNC_CONNECTED = 3;

    private ClientCodec() {}

    /**
     * A request and its client-assigned xid, which the reply echoes.
     *
     * @param heapBytes what the request holds while it waits, and at least its size on the wire
     */
    public record Packet(int xid, Request request, int heapBytes) {}

    /**
     * Decodes the first packet of a connection.
     *
     * @param packet the packet without its length; fully consumed
     */
    public static ConnectRequest decodeConnect(ByteBuf packet) throws MalformedPacketException {
        ByteReader in = reader(packet);
        int protocolVersion = in.readInt();
        long lastZxidSeen = in.readLong();
        int timeoutMs = in.readInt();
        long sessionId = in.readLong();
        Bytes password = in.readNullableBytes();
        boolean hasReadOnly = in.remaining() > 0;
        boolean readOnly = hasReadOnly && in.readBoolean();
        return new ConnectRequest(
                protocolVersion,
                lastZxidSeen,
                timeoutMs,
                sessionId,
                password == null ? Bytes.EMPTY : password,
                readOnly,
                hasReadOnly);
    }

    public static void encodeConnect(ConnectResponse response, ByteBuf out) {
        int start = begin(out);
        out.writeInt(0);
        out.writeInt(response.timeoutMs());
        out.writeLong(response.sessionId());
        JuteWriter.bytes(response.password(), out);
        if (response.withReadOnly()) {
            out.writeBoolean(response.readOnly());
        }
        end(start, out);
    }

    /**
     * Decodes a request. An invalid body yields a {@link Request.Malformed}, so that its error reply keeps its place in
     * the order.
     *
     * @param packet the packet without its length; the request keeps no reference to it
     * @throws MalformedPacketException if the packet is too short for the xid and the opcode
     */
    public static Packet decodeRequest(ByteBuf packet) throws MalformedPacketException {
        return decodeRequest(ByteBufUtil.getBytes(packet), Integer.MAX_VALUE);
    }

    /**
     * Decodes a request that may share the array.
     *
     * @throws MultiReadTooLargeException if it is a multiRead of more than {@code maxReads} operations
     */
    public static Packet decodeRequest(byte[] packet, int maxReads) throws MalformedPacketException {
        var in = new ByteReader(packet, 0, packet.length);
        int xid = in.readInt();
        int opcode = in.readInt();
        Request request = RequestReader.read(opcode, in, maxReads);
        return new Packet(xid, request, Math.clamp(in.heapBytes(), packet.length, Integer.MAX_VALUE));
    }

    public static boolean isMultiRead(int opcode) {
        return opcode == OpCode.MULTI_READ;
    }

    /**
     * Writes the reply to a request.
     *
     * @param zxid the server's last applied zxid
     */
    public static void encodeReply(int xid, long zxid, Response response, ByteBuf out) {
        encodeReply(
                xid,
                zxid,
                response,
                out,
                content -> out.writeBytes(content.array(), content.offset(), content.length()));
    }

    static void encodeReply(int xid, long zxid, Response response, ByteBuf out, Consumer<Bytes> content) {
        int start = begin(out);
        out.writeInt(xid);
        out.writeLong(zxid);
        out.writeInt(response.error().code());
        ResponseWriter.write(response, out, content);
        end(start, out);
    }

    public static void encodeEvent(WatchEvent event, ByteBuf out) {
        int start = begin(out);
        out.writeInt(EVENT_XID);
        out.writeLong(event.zxid());
        out.writeInt(0);
        out.writeInt(event.type().code());
        out.writeInt(SYNC_CONNECTED);
        JuteWriter.string(event.path(), out);
        end(start, out);
    }

    /** Copies the packet once. All decoded buffers share that copy. */
    private static ByteReader reader(ByteBuf packet) {
        byte[] bytes = new byte[packet.readableBytes()];
        packet.readBytes(bytes);
        return new ByteReader(bytes, 0, bytes.length);
    }

    private static int begin(ByteBuf out) {
        int start = out.writerIndex();
        out.writeInt(0);
        return start;
    }

    private static void end(int start, ByteBuf out) {
        out.setInt(start, out.writerIndex() - start - 4);
    }
}
