package dev.quorate.cli.migrate.files;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyCodec;

/**
 * Decompresses a {@code .snappy} snapshot: a header, then chunks that each follow their length. The library's own
 * stream allocates by unverified lengths, and reports some damage as an {@code Error}.
 */
final class SnappyChunks extends InputStream {
    private final PushbackInputStream source;
    private final DataInputStream numbers;
    private ByteArrayInputStream chunk = new ByteArrayInputStream(new byte[0]);
    private boolean started;

    SnappyChunks(InputStream file) {
        source = new PushbackInputStream(file);
        numbers = new DataInputStream(source);
    }

    @Override
    public int read() throws IOException {
        return fill() ? chunk.read() : -1;
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
        if (count == 0) {
            return 0;
        }
        return fill() ? chunk.read(target, offset, count) : -1;
    }

    private boolean fill() throws IOException {
        if (!started && !SnappyCodec.readHeader(source).isValidMagicHeader()) {
            throw new IOException("it is not compressed with Snappy");
        }
        started = true;
        while (chunk.available() == 0) {
            int next = source.read();
            if (next < 0) {
                return false;
            }
            source.unread(next);
            chunk = new ByteArrayInputStream(readChunk());
        }
        return true;
    }

    private byte[] readChunk() throws IOException {
        int length = numbers.readInt();
        if (length <= 0 || length > Transactions.MAX_RECORD_BYTES) {
            throw new IOException("a compressed chunk has the invalid length " + length);
        }
        byte[] compressed = source.readNBytes(length);
        if (compressed.length < length) {
            throw new EOFException();
        }
        if (!Snappy.isValidCompressedBuffer(compressed)) {
            throw new IOException("a compressed chunk is invalid");
        }
        return Snappy.uncompress(compressed);
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
