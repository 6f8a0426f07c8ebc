package dev.quorate.bench.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * Produces the requests of one connection by copying a template frame and changing the xid and the number at the end of
 * the path. A single template for all znodes stays in the CPU cache.
 */
final class RequestSource {
    /** The last four characters of each znode's name. */
    private static final int[] DIGITS = IntStream.range(0, Znodes.COUNT)
            .map(number ->
                    ByteBuffer.wrap("%04d".formatted(number).getBytes(US_ASCII)).getInt())
            .toArray();

    private final Load load;
    private final Load.Mix mix;
    private final InetSocketAddress member;
    /** The parent of the created znodes. It is empty for other loads. */
    private final String parent;

    private final byte[] read;
    private final byte[] write;
    /** The offset of the end of the path in both templates. */
    private final int pathEnd;

    private final int connection;
    /** The number of bytes in the output buffer that already hold copies of the template. */
    private int preparedBytes;

    /** Creates the source for the connection with this number. */
    RequestSource(Load load, int connection, InetSocketAddress member) throws IOException {
        byte[] data = Znodes.data(load.dataBytes());
        boolean creates = load.mix() == Load.Mix.CREATES;
        this.load = load;
        this.mix = load.mix();
        this.member = member;
        this.connection = connection;
        this.parent = creates ? Znodes.newParent(member) : "";
        String path = creates ? Znodes.child(parent, 0) : Znodes.path(load.dataBytes(), 0);
        this.read = mix == Load.Mix.LISTS ? RequestBytes.getChildren(Znodes.LIST) : RequestBytes.getData(path);
        this.write = creates
                ? RequestBytes.create(path, data)
                : mix == Load.Mix.MULTIS ? multi() : RequestBytes.setData(path, data);
        this.pathEnd = RequestBytes.PATH_AT + path.length();
    }

    private static byte[] multi() {
        byte[] create = RequestBytes.create("/multi", new byte[0]);
        byte[] delete = RequestBytes.delete("/multi");
        return RequestBytes.multi(IntStream.range(0, Load.MULTI_OPERATIONS)
                .mapToObj(i -> i % 2 == 0 ? create : delete)
                .toList());
    }

    Load load() {
        return load;
    }

    /** Deletes the znodes that the requests up to this xid have created, if any. */
    void deleteCreated(int lastXid) throws IOException {
        if (mix == Load.Mix.CREATES) {
            Znodes.deleteChildren(member, parent, lastXid);
        }
    }

    /**
     * Fills {@code out} with {@code count} requests. If all requests are of one kind, it reuses the copies already in
     * the buffer and changes only their numbers.
     */
    void encode(ByteBuffer out, int firstXid, int count) {
        out.clear();
        int at = 0;
        for (int xid = firstXid; xid < firstXid + count; xid++) {
            byte[] request = mix.isRead(xid + connection) ? read : write;
            if (at >= preparedBytes) {
                out.put(at, request);
                preparedBytes = mix.isUniform() ? at + request.length : 0;
            }
            RequestBytes.putXid(out, at, xid);
            if (mix == Load.Mix.CREATES) {
                putNumber(out, at + pathEnd, xid);
            } else if (mix != Load.Mix.LISTS && mix != Load.Mix.HOT_READS && mix != Load.Mix.MULTIS) {
                out.putInt(at + pathEnd - Integer.BYTES, DIGITS[anyZnode(xid ^ (connection << 22))]);
            }
            at += request.length;
        }
        out.limit(at);
    }

    /** Picks a znode pseudo-randomly with MurmurHash3's finalizer, so the order is the same in every run. */
    private static int anyZnode(int request) {
        int mixed = (request ^ (request >>> 16)) * 0x85ebca6b;
        mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
        return (int) ((Integer.toUnsignedLong(mixed ^ (mixed >>> 16)) * Znodes.COUNT) >>> Integer.SIZE);
    }

    /** Writes the digits of a number over those of a smaller one that end at {@code end}. */
    private static void putNumber(ByteBuffer out, int end, int number) {
        int at = end;
        for (int rest = number; rest > 0; rest /= 10) {
            out.put(--at, (byte) ('0' + rest % 10));
        }
    }
}
