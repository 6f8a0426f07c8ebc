package dev.quorate.cli.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A znode's data as a page shows it.
 *
 * @param content decompressed if {@code gzip} is true
 * @param storedBytes the size in the tree
 * @param trailingBytes how many follow the gzip data, and are not in {@code content}
 * @param cut whether {@code content} is only the start
 */
record Value(byte[] content, int storedBytes, boolean gzip, int trailingBytes, boolean cut) {
    static final int MAX_BYTES = 1 << 20;

    static @Nullable Value of(byte @Nullable [] stored) {
        return stored == null ? null : of(stored, stored.length, MAX_BYTES);
    }

    /** @param start the stored data, or its start */
    static Value of(byte[] start, int storedBytes, int maxBytes) {
        boolean partial = start.length < storedBytes;
        Gzip gzip = Gzip.read(start, partial, maxBytes + 1);
        byte[] content = gzip == null ? start : gzip.content();
        return new Value(
                content.length > maxBytes ? Arrays.copyOf(content, maxBytes) : content,
                storedBytes,
                gzip != null,
                gzip == null ? 0 : gzip.trailingBytes(),
                partial || content.length > maxBytes);
    }

    static byte[] gzip(byte[] content) {
        var out = new ByteArrayOutputStream();
        try (var zip = new GZIPOutputStream(out)) {
            zip.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
