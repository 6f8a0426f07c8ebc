package dev.quorate.bench.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes the benchmark's requests as length-prefixed frames. A frame is encoded once and reused with a new xid. The
 * layout follows {@code zookeeper.jute} in Apache ZooKeeper 3.9.
 */
final class RequestBytes {
    /** The byte offset of the xid in a frame. */
    static final int XID_AT = 4;
    /** The byte offset of the path, which follows the opcode and the path length. */
    static final int PATH_AT = 16;

    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int EXISTS = 3;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int GET_CHILDREN = 8;
    private static final int SYNC = 9;
    private static final int PING = 11;
    private static final int MULTI = 14;
    private static final int CLOSE_SESSION = -11;
    private static final int ALL_PERMISSIONS = 31;
    private static final int ANY_VERSION = -1;
    private static final int PING_XID = -2;
    private static final int PERSISTENT = 0;
    private static final int EPHEMERAL = 1;
    /** More than the fields of a request need, apart from its path and its data. */
    private static final int FIELD_BYTES = 64;

    private ByteBuffer out = ByteBuffer.allocate(4 * FIELD_BYTES).position(XID_AT);

    private RequestBytes() {}

    /** The first frame of a connection; a session id of 0 asks for a new session. It has no xid. */
    static byte[] connect(int timeoutMs, long sessionId, byte[] password) {
        var frame = new RequestBytes();
        frame.out.putInt(0).putLong(0).putInt(timeoutMs).putLong(sessionId);
        return frame.bytes(password).flag(false).finish();
    }

    /** Creates a persistent znode with an open ACL. */
    static byte[] create(String path, byte[] data) {
        return create(path, data, PERSISTENT);
    }

    static byte[] createEphemeral(String path, byte[] data) {
        return create(path, data, EPHEMERAL);
    }

    private static byte[] create(String path, byte[] data, int mode) {
        RequestBytes frame = header(CREATE).string(path).bytes(data);
        frame.out.putInt(1).putInt(ALL_PERMISSIONS);
        frame.string("world").string("anyone");
        frame.out.putInt(mode);
        return frame.finish();
    }

    /** Deletes a znode, whatever its version. */
    static byte[] delete(String path) {
        RequestBytes frame = header(DELETE).string(path);
        frame.out.putInt(ANY_VERSION);
        return frame.finish();
    }

    /** Combines the frames of writes into one transaction. */
    static byte[] multi(List<byte[]> writes) {
        RequestBytes frame = header(MULTI);
        int bodyAt = PATH_AT - Integer.BYTES;
        for (byte[] write : writes) {
            frame.reserve(write.length);
            frame.out.put(write, bodyAt - Integer.BYTES, Integer.BYTES); // the opcode
            frame.flag(false).out.putInt(-1).put(write, bodyAt, write.length - bodyAt);
        }
        frame.out.putInt(-1);
        frame.flag(true).out.putInt(-1);
        return frame.finish();
    }

    /** Reads a znode's stat, without a watch. */
    static byte[] exists(String path) {
        return header(EXISTS).string(path).flag(false).finish();
    }

    static byte[] getChildren(String path) {
        return header(GET_CHILDREN).string(path).flag(false).finish();
    }

    static byte[] getDataAndWatch(String path) {
        return header(GET_DATA).string(path).flag(true).finish();
    }

    /** Returns a ping, which has its fixed xid already. */
    static byte[] ping() {
        RequestBytes frame = header(PING);
        putXid(frame.out, 0, PING_XID);
        return frame.finish();
    }

    /** Reads a znode's data and stat, without a watch. */
    static byte[] getData(String path) {
        return header(GET_DATA).string(path).flag(false).finish();
    }

    /** Sets a znode's data, whatever its version. */
    static byte[] setData(String path, byte[] data) {
        RequestBytes frame = header(SET_DATA).string(path).bytes(data);
        frame.out.putInt(ANY_VERSION);
        return frame.finish();
    }

    /** Makes the member catch up with the leader. */
    static byte[] sync(String path) {
        return header(SYNC).string(path).finish();
    }

    static byte[] closeSession() {
        return header(CLOSE_SESSION).finish();
    }

    /** Writes {@code xid} into a frame that begins at {@code frameAt} of {@code buffer}. */
    static void putXid(ByteBuffer buffer, int frameAt, int xid) {
        buffer.putInt(frameAt + XID_AT, xid);
    }

    private static RequestBytes header(int operation) {
        var frame = new RequestBytes();
        frame.out.putInt(0).putInt(operation);
        return frame;
    }

    private RequestBytes string(String value) {
        return bytes(value.getBytes(UTF_8));
    }

    private RequestBytes bytes(byte[] value) {
        reserve(value.length);
        out.putInt(value.length).put(value);
        return this;
    }

    /** Makes space for this many bytes and the fields that follow them. */
    private void reserve(int bytes) {
        if (out.remaining() < bytes + FIELD_BYTES) {
            out = ByteBuffer.allocate(2 * (out.position() + bytes + FIELD_BYTES))
                    .put(out.flip());
        }
    }

    private RequestBytes flag(boolean value) {
        out.put((byte) (value ? 1 : 0));
        return this;
    }

    private byte[] finish() {
        out.putInt(0, out.position() - XID_AT).flip();
        var frame = new byte[out.remaining()];
        out.get(frame);
        return frame;
    }
}
