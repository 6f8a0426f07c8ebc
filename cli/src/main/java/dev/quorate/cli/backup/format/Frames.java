package dev.quorate.cli.backup.format;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * The checksummed frames that follow a backup's header. They lie outside the encryption, so that damage is found
 * without the key and is never mistaken for a wrong key.
 *
 * <pre>
 * frame = length 4 (at most 1 MiB), crc 4, content
 * crc   = CRC32C of the previous crc 4 (the header's for the first frame) and the content
 * </pre>
 *
 * <p>A frame without content ends the file.
 */
final class Frames {
    private static final int MAX_CONTENT_BYTES = 1 << 20;
    static final int PREFIX_BYTES = 8;

    private Frames() {}

    static int checksum(int previous, byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, previous));
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    static CliException truncated(String name) {
        return new CliException(ExitCode.DAMAGED, name + " is truncated: the end of the backup is missing");
    }

    static CliException damaged(String name, long position) {
        return new CliException(ExitCode.DAMAGED, name + " is damaged: a checksum is wrong after byte " + position);
    }

    private static int lastInt(byte[] header) {
        return ByteBuffer.wrap(header).getInt(header.length - Integer.BYTES);
    }

    /** Writes frames. Closing it writes the last frame, and leaves the target open. */
    static final class Output extends OutputStream {
        private final DataOutputStream target;
        private final byte[] content = new byte[MAX_CONTENT_BYTES];
        private int length;
        private int crc;

        Output(OutputStream target, byte[] header) {
            this.target = new DataOutputStream(target);
            crc = lastInt(header);
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            for (int done = 0; done < count; ) {
                int part = Math.min(count - done, content.length - length);
                System.arraycopy(bytes, offset + done, content, length, part);
                length += part;
                done += part;
                if (length == content.length) {
                    writeFrame();
                }
            }
        }

        private void writeFrame() throws IOException {
            crc = checksum(crc, content, length);
            target.writeInt(length);
            target.writeInt(crc);
            target.write(content, 0, length);
            length = 0;
        }

        @Override
        public void close() throws IOException {
            if (length > 0) {
                writeFrame();
            }
            writeFrame();
        }
    }

    /**
     * Returns only verified content. Its failures are unchecked, so that they differ from those of the decryption and
     * decompression that read from it.
     */
    static final class Input extends InputStream {
        private final DataInputStream source;
        private final String name;
        private final LongConsumer onBytes;
        private final byte[] content = new byte[MAX_CONTENT_BYTES];
        private long fileBytes;
        private int position;
        private int length;
        private int crc;
        private boolean ended;

        Input(InputStream source, byte[] header, String name, LongConsumer onBytes) {
            this.source = new DataInputStream(source);
            this.name = name;
            this.onBytes = onBytes;
            fileBytes = header.length;
            crc = lastInt(header);
        }

        @Override
        public int read() {
            return fill() ? Byte.toUnsignedInt(content[position++]) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int count) {
            if (count == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int part = Math.min(count, length - position);
            System.arraycopy(content, position, target, offset, part);
            position += part;
            return part;
        }

        /** Verifies the remaining frames, and returns the size of the file. */
        long finish() {
            while (fill()) {
                position = length;
            }
            return fileBytes;
        }

        private boolean fill() {
            try {
                if (position == length && !ended) {
                    readFrame();
                }
                return position < length;
            } catch (EOFException early) {
                throw truncated(name);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }

        private void readFrame() throws IOException {
            int declared = source.readInt();
            int expected = source.readInt();
            if (declared < 0 || declared > MAX_CONTENT_BYTES) {
                throw damaged(name, fileBytes);
            }
            source.readFully(content, 0, declared);
            if (checksum(crc, content, declared) != expected) {
                throw damaged(name, fileBytes);
            }
            crc = expected;
            position = 0;
            length = declared;
            ended = declared == 0;
            fileBytes += PREFIX_BYTES + declared;
            onBytes.accept(PREFIX_BYTES + declared);
            if (ended && source.read() >= 0) {
                throw new CliException(ExitCode.DAMAGED, name + " is damaged: other data follows byte " + fileBytes);
            }
        }
    }
}
