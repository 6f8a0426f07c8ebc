package dev.quorate.ensemble.storage.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file that may have unreadable sectors. Unreadable pages are returned as zeros, so they fail their checksum
 * like any other damage and can be repaired from other members. If no part of the file is readable, the read fails: the
 * whole disk is assumed to be at fault, perhaps only temporarily.
 */
public final class BadSectorReader {
    /** The smallest unit that the operating system reads. */
    private static final int PAGE_BYTES = 4096;

    /** Kept low, because each probe can take seconds on a failing disk. */
    private static final int PROBES = 8;

    private @Nullable IOException failure;
    private long lastFailurePosition;

    /** Forgets earlier read errors. Call it before reading another file. */
    void clear() {
        failure = null;
    }

    /** Rethrows the last read error if it occurred at or after {@code position}. */
    void check(long position) throws IOException {
        if (failure != null && lastFailurePosition >= position) {
            throw failure;
        }
    }

    /** Like {@link DiskFile#read}, but fills unreadable pages with zeros. */
    public int read(DiskFile file, ByteBuffer target, long position) throws IOException {
        int start = target.position();
        try {
            return file.read(target, position);
        } catch (IOException e) {
            target.position(start);
            return readPages(file, target, position, e);
        }
    }

    private int readPages(DiskFile file, ByteBuffer target, long position, IOException cause) throws IOException {
        long end = Math.min(file.size(), position + target.remaining());
        boolean any = false;
        for (long at = position; at < end; ) {
            int length = (int) Math.min(end - at, PAGE_BYTES - at % PAGE_BYTES);
            ByteBuffer page = ByteBuffer.allocate(length);
            if (canRead(file, page, at)) {
                any = true;
            } else {
                failure = cause;
                lastFailurePosition = at;
            }
            target.put(page.clear());
            at += length;
        }
        if (!any && !canReadAnything(file)) {
            throw cause;
        }
        return (int) Math.max(0, end - position);
    }

    /** Probes positions spread over the whole file, because bad sectors tend to be adjacent. */
    private static boolean canReadAnything(DiskFile file) throws IOException {
        for (int i = 0; i <= PROBES; i++) {
            if (canRead(file, ByteBuffer.allocate(1), (file.size() - 1) * i / PROBES)) {
                return true;
            }
        }
        return false;
    }

    private static boolean canRead(DiskFile file, ByteBuffer target, long position) {
        try {
            file.read(target, position);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
