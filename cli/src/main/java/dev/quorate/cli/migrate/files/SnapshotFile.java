package dev.quorate.cli.migrate.files;

import dev.quorate.cli.terminal.CliException;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import org.apache.jute.BinaryInputArchive;
import org.apache.zookeeper.server.persistence.FileHeader;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot file of ZooKeeper and verifies its checksums. The snapshot is fuzzy: it has all transactions up to
 * the zxid in its name, and any part of those that were applied while it was written.
 *
 * @param highestZxid the newest transaction that has left a trace in it
 * @param digest null if it has none
 */
record SnapshotFile(
        ZooKeeperState state, long highestZxid, @Nullable Digest digest) {
    static final int FORMAT = 2;

    // The trailers have no tags, and each depends on a setting of the server. Their sizes include a checksum.
    private static final int DIGEST_TRAILER_BYTES = 33;
    private static final int ZXID_TRAILER_BYTES = 21;

    /** ZooKeeper's digest of its tree after a transaction. */
    record Digest(long zxid, int version, long value) {}

    /** Returns null if the file ends early, as it does when the server was killed while writing it. */
    static @Nullable SnapshotFile read(Path file) throws IOException {
        try (InputStream readable = Files.newInputStream(file)) {
            // Snappy's own header has 16 bytes, and its decoder does not report a shorter file as ending early.
            if (readable.readNBytes(16).length < 16) {
                return null;
            }
        }
        try (var in = new BufferedInputStream(decompress(file), 1 << 16)) {
            return read(in);
        } catch (EOFException e) {
            return null;
        } catch (IOException | RuntimeException | StackOverflowError e) { // gunzip recurses at each empty member
            if (endsWithZeros(file)) {
                return null;
            }
            throw ServerFiles.damaged(file + " is damaged: " + CliException.describe(e) + ". Use another server's"
                    + " files, or a copy without this snapshot, which is then rebuilt from an older one and the logs");
        }
    }

    /** After a power failure, a file can have its full size and zeros in place of what never reached the disk. */
    private static boolean endsWithZeros(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Files.size(file) - Long.BYTES);
            return Arrays.equals(in.readNBytes(Long.BYTES), new byte[Long.BYTES]);
        }
    }

    private static SnapshotFile read(BufferedInputStream buffered) throws IOException {
        // The checksum must cover only what is consumed, so it is computed above the buffer.
        var in = new CheckedInputStream(buffered, new Adler32());
        var archive = Transactions.reader(in);
        var header = new FileHeader();
        header.deserialize(archive, "header");
        if (header.getMagic() != FileSnap.SNAP_MAGIC || header.getVersion() != FORMAT) {
            throw new IOException("it is not a snapshot of ZooKeeper 3.4 to 3.10");
        }
        ZooKeeperState state = ZooKeeperState.read(archive);
        checkSeal(in, archive);

        int trailerBytes = DIGEST_TRAILER_BYTES + ZXID_TRAILER_BYTES;
        buffered.mark(trailerBytes + 1);
        int rest = buffered.readNBytes(trailerBytes + 1).length;
        buffered.reset();
        Digest digest = null;
        if (rest == DIGEST_TRAILER_BYTES || rest >= trailerBytes) {
            digest = new Digest(archive.readLong("zxid"), archive.readInt("version"), archive.readLong("digest"));
            checkSeal(in, archive);
        }
        if (rest != 0 && rest != DIGEST_TRAILER_BYTES) {
            if (rest != ZXID_TRAILER_BYTES && rest < trailerBytes) {
                throw new EOFException();
            }
            archive.readLong("lastZxid");
            checkSeal(in, archive);
        }
        return new SnapshotFile(state, state.highestLoadedZxid(), digest);
    }

    private static InputStream decompress(Path file) throws IOException {
        return file.toString().endsWith(".snappy")
                ? new SnappyChunks(Files.newInputStream(file))
                : SnapStream.getInputStream(file.toFile());
    }

    private static void checkSeal(CheckedInputStream in, BinaryInputArchive archive) throws IOException {
        long computed = in.getChecksum().getValue();
        if (archive.readLong("checksum") != computed || !"/".equals(archive.readString("end"))) {
            throw new IOException("wrong checksum");
        }
    }
}
