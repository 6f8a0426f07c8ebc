package dev.quorate.cli.console;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Data in the format of RFC 1952. The JDK's stream does not serve, because it drops the header and any trailing bytes
 * without notice.
 *
 * @param trailingBytes how many follow the last intact gzip member; 0 if {@code content} is only the start
 */
record Gzip(byte[] content, int trailingBytes) {
    private static final int FIXED_HEADER_BYTES = 10;
    private static final int TRAILER_BYTES = 8;
    private static final int HAS_CRC = 2;
    private static final int HAS_EXTRA = 4;
    private static final int HAS_NAME = 8;
    private static final int HAS_COMMENT = 16;

    /** Stand for the end of a member. */
    private static final int DAMAGED = -1;

    private static final int CUT = -2;

    /**
     * Returns null unless the data is gzip. It stops at the limit, because a small value can expand a thousandfold.
     *
     * @param partial whether the data is only the start of a value
     */
    static @Nullable Gzip read(byte[] data, boolean partial, int maxBytes) {
        var content = new ByteArrayOutputStream();
        int start = 0;
        while (true) {
            var member = new ByteArrayOutputStream();
            int end = inflate(data, start, member, maxBytes - content.size());
            if (end == DAMAGED && !(partial && member.size() > 0)) {
                return start == 0 ? null : new Gzip(content.toByteArray(), partial ? 0 : data.length - start);
            }
            content.writeBytes(member.toByteArray());
            if (end < 0) {
                return new Gzip(content.toByteArray(), 0);
            }
            start = end;
        }
    }

    /** Returns the end of the member at {@code start}. */
    private static int inflate(byte[] data, int start, ByteArrayOutputStream out, int maxBytes) {
        int body = headerEnd(data, start);
        if (body == DAMAGED) {
            return DAMAGED;
        }
        var crc = new CRC32();
        byte[] buffer = new byte[1024];
        try (var inflater = new Inflater(true)) {
            inflater.setInput(data, body, data.length - body);
            while (!inflater.finished()) {
                if (out.size() >= maxBytes) {
                    return CUT;
                }
                int count = inflater.inflate(buffer);
                if (count == 0 && !inflater.finished()) {
                    return DAMAGED;
                }
                out.write(buffer, 0, count);
                crc.update(buffer, 0, count);
            }
            var rest = ByteBuffer.wrap(data, data.length - inflater.getRemaining(), inflater.getRemaining())
                    .order(ByteOrder.LITTLE_ENDIAN);
            return rest.remaining() >= TRAILER_BYTES
                            && rest.getInt() == (int) crc.getValue()
                            && rest.getInt() == out.size()
                    ? rest.position()
                    : DAMAGED;
        } catch (DataFormatException e) {
            return DAMAGED;
        }
    }

    private static int headerEnd(byte[] data, int start) {
        int at = start + FIXED_HEADER_BYTES;
        if (at + 2 > data.length || data[start] != 0x1f || data[start + 1] != (byte) 0x8b || data[start + 2] != 8) {
            return DAMAGED;
        }
        int flags = data[start + 3];
        if ((flags & HAS_EXTRA) != 0) {
            at += 2 + Byte.toUnsignedInt(data[at]) + (Byte.toUnsignedInt(data[at + 1]) << 8);
        }
        for (int text : new int[] {HAS_NAME, HAS_COMMENT}) {
            boolean more = (flags & text) != 0;
            while (more && at < data.length) {
                more = data[at++] != 0;
            }
        }
        at += (flags & HAS_CRC) != 0 ? 2 : 0;
        return at < data.length ? at : DAMAGED;
    }

    /** Gives newly compressed data the header of the data that it replaces, which may have a name or a comment. */
    static byte[] withHeaderOf(byte[] replaced, byte[] zipped) {
        int header = headerEnd(replaced, 0);
        int body = headerEnd(zipped, 0);
        return ByteBuffer.allocate(header + zipped.length - body)
                .put(replaced, 0, header)
                .put(zipped, body, zipped.length - body)
                .array();
    }
}
