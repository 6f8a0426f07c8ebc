package dev.quorate.cli.migrate.files;

import dev.quorate.cli.terminal.CliException;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.Adler32;
import org.apache.zookeeper.server.TxnLogEntry;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.jspecify.annotations.Nullable;

/**
 * Reads a transaction log of ZooKeeper. ZooKeeper's own reader takes many kinds of damage for the end of the file.
 *
 * <p>A record is a checksum (8 bytes), a length (4), the transaction and an end marker (1). Zeros fill the rest of the
 * file. A record is torn if its end was never written and nothing follows it.
 */
final class LogFile implements Closeable {
    private static final int FILE_HEADER_BYTES = 16;
    private static final int RECORD_HEADER_BYTES = 12;
    private static final byte END_MARKER = 0x42;
    private static final byte[] SIGNATURE = ByteBuffer.allocate(2 * Integer.BYTES)
            .putInt(FileTxnLog.TXNLOG_MAGIC)
            .putInt(SnapshotFile.FORMAT)
            .array();

    private final Path file;
    private final InputStream in;
    private long offset;
    private boolean torn;

    LogFile(Path file) throws IOException {
        this(file, 0);
    }

    /** @param offset 0, or an earlier reader's {@link #offset()} */
    LogFile(Path file, long offset) throws IOException {
        this.file = file;
        this.offset = offset;
        in = new BufferedInputStream(
                Channels.newInputStream(Files.newByteChannel(file).position(offset)), 1 << 16);
    }

    /** Returns the position after the last complete record. */
    long offset() {
        return offset;
    }

    /** Returns the next transaction, or null at the end. */
    @Nullable
    TxnLogEntry next() throws IOException {
        if (offset == 0 && !readFileHeader()) {
            return null;
        }
        var header = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(RECORD_HEADER_BYTES), RECORD_HEADER_BYTES));
        long checksum = header.getLong();
        int length = header.getInt();
        if (checksum >>> Integer.SIZE != 0 || length < 0 || length > Transactions.MAX_RECORD_BYTES) {
            throw damaged("an invalid record header");
        }
        if (length == 0) {
            requireOnlyZeros("an empty record");
            torn = checksum != 0;
            return null;
        }
        byte[] payload = in.readNBytes(length);
        if (in.read() != END_MARKER) {
            requireOnlyZeros("a torn record");
            if (startsWithRecord(payload, checksum)) {
                throw damaged("a record with a wrong length");
            }
            torn = true;
            return null;
        }
        var computed = new Adler32();
        computed.update(payload);
        if (computed.getValue() != checksum) {
            throw damaged("a record with a wrong checksum");
        }
        TxnLogEntry entry = decode(payload);
        offset += RECORD_HEADER_BYTES + length + 1;
        return entry;
    }

    /** Returns whether the file has ended with a torn record. */
    boolean isTorn() {
        return torn;
    }

    /** Returns false if the server created the file but never completed its header, so it has no transaction. */
    private boolean readFileHeader() throws IOException {
        byte[] header = Arrays.copyOf(in.readNBytes(FILE_HEADER_BYTES), FILE_HEADER_BYTES);
        int written = Arrays.mismatch(header, 0, SIGNATURE.length, SIGNATURE, 0, SIGNATURE.length);
        if (written >= 0) {
            if (!Arrays.equals(header, Arrays.copyOf(Arrays.copyOf(SIGNATURE, written), FILE_HEADER_BYTES))) {
                throw ServerFiles.damaged(file + " is not a log of ZooKeeper 3.4 to 3.10");
            }
            requireOnlyZeros(written == 0 ? "an empty header" : "an incomplete header");
            return false;
        }
        offset = FILE_HEADER_BYTES;
        return true;
    }

    /** A damaged length makes a complete record, and all that follow it, look like one torn record. */
    private static boolean startsWithRecord(byte[] bytes, long checksum) {
        var computed = new Adler32();
        for (byte next : bytes) {
            if (next == END_MARKER && computed.getValue() == checksum) {
                return true;
            }
            computed.update(next);
        }
        return false;
    }

    private void requireOnlyZeros(String found) throws IOException {
        var block = new byte[1 << 16];
        var zeros = new byte[block.length];
        for (int count = in.read(block); count >= 0; count = in.read(block)) {
            if (!Arrays.equals(block, 0, count, zeros, 0, count)) {
                throw damaged(found + " before its end");
            }
        }
    }

    private TxnLogEntry decode(byte[] payload) {
        try {
            return Transactions.decode(payload);
        } catch (IOException e) {
            throw damaged("a record that cannot be decoded (" + CliException.describe(e) + ")");
        }
    }

    private CliException damaged(String found) {
        return ServerFiles.damaged(file + " has " + found + ", at byte " + offset + ". Use another server's files");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
