package dev.quorate.ensemble.storage.snapshot;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Defines the format and the names of snapshot files. Numbers are big-endian, and sizes are in bytes.
 *
 * <pre>
 * file    = header, chunk*, trailer
 * header  = magic 8 ("QUORSNAP"), zxid 8, crc 4
 * chunk   = content length 4 (1 to 262144), crc 4, content
 * trailer = -1 as 4 bytes, crc 4, timeMs 8 of the transaction with that zxid, total content length 8
 * </pre>
 *
 * <p>Each crc is the CRC32C of its whole header, chunk or trailer, computed with a seed in the crc field. The seed is 0
 * for the header, and the preceding crc otherwise. The concatenated content has the format of {@code SnapshotCodec}.
 */
public final class SnapshotFormat {
    static final long MAGIC = 0x5155_4F52_534E_4150L;
    static final int HEADER_BYTES = 20;
    static final int HEADER_CRC_SLOT = 16;
    static final int CHUNK_HEADER_BYTES = 8;
    static final int CHUNK_CRC_SLOT = 4;
    static final int TRAILER_BYTES = 24;
    static final int TRAILER_LENGTH = -1;
    static final int MAX_CHUNK_BYTES = 256 << 10;

    public static final String TEMP_FILE_NAME = "snapshot.tmp";
    static final String DAMAGED_FILE_NAME = "snapshot.damaged";
    private static final String PREFIX = "snapshot-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{16}");

    private SnapshotFormat() {}

    static String name(long zxid) {
        return PREFIX + HexFormat.of().toHexDigits(zxid);
    }

    /** Parses the zxid from a file name. Returns null if it is not a snapshot's name. */
    static @Nullable Long zxid(String name) {
        return NAME.matcher(name).matches() ? Long.parseLong(name, PREFIX.length(), name.length(), 16) : null;
    }
}
