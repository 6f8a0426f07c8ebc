package dev.quorate.ensemble.wire.history;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes the response to {@code POST /v1/history}, which streams a member's snapshot and log for a backup.
 * Numbers are big-endian, and sizes are in bytes.
 *
 * <pre>
 * frame = length 4 (of type and fields), CRC32C 4 (of type and fields), type 1, fields
 *
 * 1 SNAPSHOT  a part of the snapshot's content
 * 2 LOG       for each entry: zxid 8, timeMs 8, payload length 4, payload
 * 3 END       zxid 8, hasDigest 1, digest 8
 * 4 ERROR     why the member cannot continue, in UTF-8
 * </pre>
 *
 * <p>A response is complete only if its last frame is END.
 */
public final class HistoryCodec {
    public static final String CONTENT_TYPE = "application/vnd.quorate.history.v1";

    private static final byte SNAPSHOT = 1;
    private static final byte LOG = 2;
    private static final byte END = 3;
    private static final byte ERROR = 4;
    private static final int PREFIX_BYTES = 8;
    private static final int ENTRY_HEADER_BYTES = 20;
    /** Above the largest transaction plus the entries that may precede it in a frame. */
    private static final int MAX_FRAME_BYTES = 128 << 20;

    private static final int USUAL_FRAME_BYTES = 4 << 20;
    private static final int MAX_ERROR_BYTES = 1000;

    private HistoryCodec() {}

    public static byte[] encode(HistoryPiece piece) {
        return switch (piece) {
            case HistoryPiece.Snapshot snapshot ->
                seal(begin(SNAPSHOT, snapshot.bytes().size())
                        .put(snapshot.bytes().bytes()));
            case HistoryPiece.Log log -> encodeLog(log.entries());
            case HistoryPiece.End end ->
                seal(begin(END, 2 * Long.BYTES + 1)
                        .putLong(end.zxid())
                        .put((byte) (end.digest().isPresent() ? 1 : 0))
                        .putLong(end.digest().orElse(0)));
        };
    }

    public static byte[] encodeError(String message) {
        byte[] text = message.getBytes(StandardCharsets.UTF_8);
        return seal(begin(ERROR, text.length).put(text));
    }

    private static byte[] encodeLog(List<Entry> entries) {
        int bytes = 0;
        for (Entry entry : entries) {
            bytes += ENTRY_HEADER_BYTES + entry.payload().size();
        }
        ByteBuffer frame = begin(LOG, bytes);
        for (Entry entry : entries) {
            frame.putLong(entry.zxid()).putLong(entry.timeMs());
            frame.putInt(entry.payload().size()).put(entry.payload().bytes());
        }
        return seal(frame);
    }

    private static ByteBuffer begin(byte type, int fieldBytes) {
        return ByteBuffer.wrap(new byte[PREFIX_BYTES + 1 + fieldBytes])
                .putInt(1 + fieldBytes)
                .putInt(0)
                .put(type);
    }

    @SuppressWarnings("ByteBufferBackingArray") // begin() wraps a whole array
    private static byte[] seal(ByteBuffer frame) {
        byte[] bytes = frame.array();
        frame.putInt(Integer.BYTES, checksum(bytes, PREFIX_BYTES));
        return bytes;
    }

    private static int checksum(byte[] bytes, int from) {
        var crc = new CRC32C();
        crc.update(bytes, from, bytes.length - from);
        return (int) crc.getValue();
    }

    /** @throws IOException if the stream ends, is damaged, or reports an error */
    public static HistoryPiece read(DataInputStream in) throws IOException {
        try {
            return decode(ByteBuffer.wrap(readFrame(in)));
        } catch (BufferUnderflowException e) {
            throw new IOException("The response has a frame that is shorter than its fields", e);
        }
    }

    private static HistoryPiece decode(ByteBuffer frame) throws IOException {
        byte type = frame.get();
        return switch (type) {
            case SNAPSHOT -> new HistoryPiece.Snapshot(new Payload(take(frame, frame.remaining())));
            case LOG -> decodeLog(frame);
            case END ->
                new HistoryPiece.End(
                        frame.getLong(), frame.get() == 0 ? OptionalLong.empty() : OptionalLong.of(frame.getLong()));
            case ERROR ->
                throw new IOException(
                        new String(take(frame, Math.min(frame.remaining(), MAX_ERROR_BYTES)), StandardCharsets.UTF_8));
            default -> throw new IOException("The response has a frame of the unknown type " + type);
        };
    }

    private static byte[] readFrame(DataInputStream in) throws IOException {
        try {
            int length = in.readInt();
            int crc = in.readInt();
            // Every frame has fields, so an endless response cannot consist of empty ones.
            if (length < 2 || length > MAX_FRAME_BYTES) {
                throw new IOException("The response is not a member's history");
            }
            byte[] frame = new byte[Math.min(length, USUAL_FRAME_BYTES)];
            in.readFully(frame);
            while (frame.length < length) { // a large frame grows only with the bytes that arrive
                int arrived = frame.length;
                frame = Arrays.copyOf(frame, Math.min(length, 2 * arrived));
                in.readFully(frame, arrived, frame.length - arrived);
            }
            if (checksum(frame, 0) != crc) {
                throw new IOException("The response was damaged in transit");
            }
            return frame;
        } catch (EOFException early) {
            throw new IOException("The response ended before the history was complete", early);
        }
    }

    private static HistoryPiece decodeLog(ByteBuffer frame) {
        var entries = new ArrayList<Entry>();
        while (frame.hasRemaining()) {
            entries.add(new Entry(frame.getLong(), frame.getLong(), new Payload(take(frame, frame.getInt()))));
        }
        return new HistoryPiece.Log(entries);
    }

    private static byte[] take(ByteBuffer frame, int length) {
        if (length < 0 || length > frame.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        frame.get(bytes);
        return bytes;
    }
}
