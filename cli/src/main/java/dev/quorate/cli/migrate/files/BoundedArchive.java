package dev.quorate.cli.migrate.files;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.apache.jute.BinaryInputArchive;
import org.jspecify.annotations.Nullable;

/** Reads ZooKeeper's records. Unlike ZooKeeper's reader, it allocates a field only as its bytes arrive. */
final class BoundedArchive extends BinaryInputArchive {
    private final InputStream in;

    /** Thrown when the input ends within a string or a buffer. */
    static final class ShortFieldException extends EOFException {
        private static final long serialVersionUID = 1;

        ShortFieldException(int declaredBytes, int foundBytes) {
            super("a field of " + declaredBytes + " bytes ends after " + foundBytes);
        }
    }

    BoundedArchive(InputStream in) {
        super(new DataInputStream(in));
        this.in = in;
    }

    @Override
    public byte @Nullable [] readBuffer(String tag) throws IOException {
        int length = readInt(tag);
        if (length == -1) {
            return null;
        }
        if (length < 0 || length > Transactions.MAX_RECORD_BYTES) {
            throw new IOException("a field has the invalid length " + length);
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new ShortFieldException(length, bytes.length);
        }
        return bytes;
    }

    @Override
    public @Nullable String readString(String tag) throws IOException {
        byte[] bytes = readBuffer(tag);
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }
}
