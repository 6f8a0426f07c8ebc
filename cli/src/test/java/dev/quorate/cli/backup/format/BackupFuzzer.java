package dev.quorate.cli.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.DamagedDataException;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.OfflineTree;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A fuzz target that reads a backup, which must yield a tree or be refused with a message. The first byte of the input
 * selects the key and the layer that the other bytes replace. The layers around that one are valid.
 */
public final class BackupFuzzer {
    private static final int DIGEST_AT = 25;
    private static final Pattern ACTUAL_DIGEST = Pattern.compile("its records have 0x([0-9a-f]+)");
    private static final BackupKey KEY = key();

    private enum Layer {
        FILE,
        /** The header without its checksum. */
        HEADER,
        /** The content of the frames, which is ciphertext if there is a key. */
        FRAMES,
        COMPRESSED,
        /** The content of a snapshot, whose digest is corrected. */
        TREE
    }

    private BackupFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        accepts(input);
    }

    public static boolean accepts(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        int selector = Byte.toUnsignedInt(input[0]);
        BackupKey key = selector % 2 == 0 ? null : KEY;
        Layer layer = Layer.values()[selector / 2 % Layer.values().length];
        byte[] file = file(layer, key, Arrays.copyOfRange(input, 1, input.length));
        try {
            var reader = new BackupReader(new ByteArrayInputStream(file), "file", bytes -> {});
            assertThat(reader.readTree(key).digest()).isEqualTo(reader.header().digest());
            assertThat(reader.finish()).isEqualTo(file.length);
            return true;
        } catch (CliException refused) {
            assertThat(refused.exitCode()).isIn(ExitCode.DAMAGED, ExitCode.CONFLICT, ExitCode.DENIED, ExitCode.USAGE);
            return false;
        }
    }

    private static byte[] file(Layer layer, @Nullable BackupKey key, byte[] bytes) throws IOException {
        byte[] anyHeader = new BackupHeader(key != null, 1, 0, 0, 0, 0, 0, 0, "").encode(BackupHeader.VERSION);
        return switch (layer) {
            case FILE -> bytes;
            case HEADER -> framed(withChecksum(bytes), key, compress(new byte[0]));
            case FRAMES -> framed(anyHeader, null, bytes);
            case COMPRESSED -> framed(anyHeader, key, bytes);
            case TREE -> {
                OfflineTree tree = correctDigest(bytes);
                byte[] header = tree == null
                        ? anyHeader
                        : BackupHeader.of(tree, key != null, 0).encode(BackupHeader.VERSION);
                yield framed(header, key, compress(bytes));
            }
        };
    }

    /** Changes the digest in the content to that of its records. Returns null if it is no tree even then. */
    private static @Nullable OfflineTree correctDigest(byte[] content) throws IOException {
        try {
            return OfflineTree.read(new ByteArrayInputStream(content), "tree");
        } catch (DamagedDataException | DataConflictException refused) {
            Matcher actual = ACTUAL_DIGEST.matcher(String.valueOf(refused.getMessage()));
            if (!actual.find()) {
                return null;
            }
            ByteBuffer.wrap(content).putLong(DIGEST_AT, Long.parseUnsignedLong(actual.group(1), 16));
            return correctDigest(content);
        }
    }

    private static byte[] withChecksum(byte[] header) {
        return ByteBuffer.allocate(header.length + Integer.BYTES)
                .put(header)
                .putInt(Frames.checksum(0, header, header.length))
                .array();
    }

    static byte[] compress(byte[] content) throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(content);
        }
        return compressed.toByteArray();
    }

    static byte[] framed(byte[] header, @Nullable BackupKey key, byte[] content) throws IOException {
        var file = new ByteArrayOutputStream();
        file.write(header);
        OutputStream frames = new Frames.Output(file, header);
        try (OutputStream body = key == null ? frames : key.encrypt(frames, header)) {
            body.write(content);
        }
        return file.toByteArray();
    }

    private static BackupKey key() {
        try {
            Path file = Files.writeString(Files.createTempFile("backup", ".key"), "k".repeat(32));
            BackupKey key = BackupKey.read("key", file);
            Files.delete(file);
            return key;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
