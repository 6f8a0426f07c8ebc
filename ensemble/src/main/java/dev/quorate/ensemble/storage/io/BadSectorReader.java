package dev.quorate.ensemble.storage.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads files some of whose sectors the disk can't read any more. What they held reads as zeros, and so is found damaged
 * like all that is not what was written: from others it comes back. Where nothing of a file can be read it is not a
 * sector that fails but the disk, perhaps for a while.
 */
public final class BadSectorReader {
    /** What an operating system reads at once, at least. */
    private static final int PAGE_BYTES = 4096;

    /** A disk that fails may take seconds for each. */
    private static final int PROBES = 8;

    private @Nullable IOException failure;
    private long lastFailurePosition;

    /** Forgets what could not be read: the file is another one. */
    void clear() {
        failure = null;
    }

    /** @throws IOException what the disk said, when something from {@code position} on could not be read */
    void check(long position) throws IOException {
        if (failure != null && lastFailurePosition >= position) {
            throw failure;
        }
    }

    /** Like {@link DiskFile#read}. */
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
        for (long at = position; at < end;) {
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

    /** Looks at places all over the file: sectors that fail are seldom alone. */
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
