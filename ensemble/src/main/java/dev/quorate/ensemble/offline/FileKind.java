package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.snapshot.SnapshotReader;
import java.nio.ByteBuffer;

/** Which of a member's files a file is, judged by its first bytes. It may still be damaged. */
public enum FileKind {
    LOG_SEGMENT,
    SNAPSHOT,
    OTHER;

    public static final int MAGIC_BYTES = Long.BYTES;

    /** @param start the first {@link #MAGIC_BYTES} of the file, or all of a shorter one */
    public static FileKind of(byte[] start) {
        if (start.length < MAGIC_BYTES) {
            return OTHER;
        }
        long magic = ByteBuffer.wrap(start).getLong();
        if (magic == LogFormat.SEGMENT_MAGIC) {
            return LOG_SEGMENT;
        }
        return SnapshotReader.isMagic(magic) ? SNAPSHOT : OTHER;
    }
}
