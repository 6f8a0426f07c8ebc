package dev.quorate.cli.backup.format;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.OfflineTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The first bytes of a backup, which are never encrypted. Numbers are big-endian, and sizes are in bytes.
 *
 * <pre>
 * header = magic 8 ("QUORBKUP"), version 4, length 4 (of the fields), fields, CRC32C 4 (of all before it)
 * fields = encrypted 1, feature level 4, zxid 8, timeMs 8, createdMs 8, digest 8, znodes 8, sessions 8,
 *          cluster id (the rest, in UTF-8)
 * </pre>
 *
 * <p>Later versions keep the first line, so that a reader can tell a new format from damage.
 *
 * @param zxid the backup is exactly the tree after this transaction
 * @param timeMs the time of that transaction, in milliseconds since 1970
 * @param createdMs when the backup was written
 */
public record BackupHeader(
        boolean encrypted,
        int level,
        long zxid,
        long timeMs,
        long createdMs,
        long digest,
        long znodes,
        long sessions,
        String clusterId) {
    static final int VERSION = 1;

    /** The size of the largest header. */
    public static final int MAX_BYTES = 64 << 10;

    private static final byte[] MAGIC = "QUORBKUP".getBytes(StandardCharsets.US_ASCII);
    private static final int PREFIX_BYTES = 16;
    private static final int FIXED_FIELD_BYTES = 53;

    static BackupHeader of(OfflineTree tree, boolean encrypted, long createdMs) {
        return new BackupHeader(
                encrypted,
                tree.level(),
                tree.lastZxid(),
                tree.lastTimeMs(),
                createdMs,
                tree.digest(),
                tree.znodeCount(),
                tree.sessionCount(),
                tree.clusterId());
    }

    byte[] encode(int version) {
        byte[] id = clusterId.getBytes(StandardCharsets.UTF_8);
        byte[] bytes = new byte[PREFIX_BYTES + FIXED_FIELD_BYTES + id.length + Integer.BYTES];
        ByteBuffer buffer = ByteBuffer.wrap(bytes).put(MAGIC).putInt(version).putInt(FIXED_FIELD_BYTES + id.length);
        buffer.put((byte) (encrypted ? 1 : 0)).putInt(level).putLong(zxid).putLong(timeMs);
        buffer.putLong(createdMs).putLong(digest).putLong(znodes).putLong(sessions);
        buffer.put(id).putInt(Frames.checksum(0, bytes, bytes.length - Integer.BYTES));
        return bytes;
    }

    /**
     * @param name the backup's location, for messages
     * @throws CliException if the bytes are not the header of a backup in a known format
     */
    public static BackupHeader read(InputStream in, String name) throws IOException {
        byte[] prefix = in.readNBytes(PREFIX_BYTES);
        int compared = Math.min(prefix.length, MAGIC.length);
        if (compared == 0 || !Arrays.equals(prefix, 0, compared, MAGIC, 0, compared)) {
            throw new CliException(ExitCode.DAMAGED, name + (compared == 0 ? " is empty" : " is not a Quorate backup"));
        }
        if (prefix.length < PREFIX_BYTES) {
            throw Frames.truncated(name);
        }
        int length = ByteBuffer.wrap(prefix).getInt(PREFIX_BYTES - Integer.BYTES);
        if (length < 0 || length > MAX_BYTES - PREFIX_BYTES - Integer.BYTES) {
            throw Frames.damaged(name, 0);
        }
        byte[] bytes = Arrays.copyOf(prefix, PREFIX_BYTES + length + Integer.BYTES);
        if (in.readNBytes(bytes, PREFIX_BYTES, length + Integer.BYTES) < length + Integer.BYTES) {
            throw Frames.truncated(name);
        }
        return decode(bytes, name);
    }

    private static BackupHeader decode(byte[] bytes, String name) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        int crcAt = bytes.length - Integer.BYTES;
        if (buffer.getInt(crcAt) != Frames.checksum(0, bytes, crcAt)) {
            throw Frames.damaged(name, 0);
        }
        int version = buffer.getInt(MAGIC.length);
        if (version != VERSION) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    name + " has backup format " + version + ", but this release reads only format " + VERSION
                            + ": use the release that wrote it, or a later one");
        }
        int idAt = PREFIX_BYTES + FIXED_FIELD_BYTES;
        if (crcAt < idAt) {
            throw Frames.damaged(name, 0);
        }
        buffer.position(PREFIX_BYTES);
        return new BackupHeader(
                buffer.get() != 0,
                buffer.getInt(),
                buffer.getLong(),
                buffer.getLong(),
                buffer.getLong(),
                buffer.getLong(),
                buffer.getLong(),
                buffer.getLong(),
                new String(bytes, idAt, crcAt - idAt, StandardCharsets.UTF_8));
    }
}
