package dev.quorate.cli.migrate.files;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.DecompressionException;
import io.netty.handler.codec.compression.Snappy;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import org.xerial.snappy.SnappyCodec;

/**
 * Decompresses a {@code .snappy} snapshot: a header, then chunks that each follow their length. The library's own
 * stream allocates by unverified lengths, and loads native code from /tmp, which may have {@code noexec}. Netty's
 * decoder is plain Java.
 */
final class SnappyChunks extends InputStream {
    /** Three bytes can stand for a copy of 64. */
    private static final int MAX_RATIO = 22;

    private static final String INVALID = "a compressed chunk is invalid";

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
        return uncompress(compressed);
    }

    private static byte[] uncompress(byte[] compressed) throws IOException {
        long length = announcedLength(compressed);
        if (length > Math.min((long) MAX_RATIO * compressed.length, Transactions.MAX_RECORD_BYTES)) {
            throw new IOException(INVALID);
        }
        byte[] plain = new byte[(int) length];
        ByteBuf in = Unpooled.wrappedBuffer(compressed);
        ByteBuf out = Unpooled.wrappedBuffer(plain).clear();
        try {
            new Snappy().decode(in, out);
        } catch (DecompressionException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException(INVALID, e);
        }
        // The decoder takes a chunk that ends early for one whose rest is still to come.
        if (in.isReadable() || out.isWritable()) {
            throw new IOException(INVALID);
        }
        return plain;
    }

    /** A chunk starts with its uncompressed length, in groups of seven bits. */
    private static long announcedLength(byte[] compressed) throws IOException {
        long length = 0;
        for (int i = 0; i < Math.min(compressed.length, Integer.BYTES); i++) {
            length |= (compressed[i] & 0x7fL) << (7 * i);
            if (compressed[i] >= 0) {
                return length;
            }
        }
        throw new IOException(INVALID);
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
