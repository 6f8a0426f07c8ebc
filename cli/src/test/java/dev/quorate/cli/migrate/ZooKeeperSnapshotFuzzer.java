package dev.quorate.cli.migrate;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.Adler32;
import java.util.zip.CheckedOutputStream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.server.persistence.SnapStream;

/**
 * A fuzz target that imports a snapshot of ZooKeeper, which must yield a tree or be refused as damaged. The first byte
 * of the input selects what follows: a whole file, plain or compressed, or a file that still needs its checksum.
 */
public final class ZooKeeperSnapshotFuzzer {
    /** The zxid is so high that most snapshots need no log. */
    static final String NAME = "snapshot.7fff000000000000";

    private ZooKeeperSnapshotFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        accepts(input);
    }

    public static boolean accepts(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        byte[] rest = Arrays.copyOfRange(input, 1, input.length);
        String refusal = switch (Byte.toUnsignedInt(input[0]) % 4) {
            case 0 -> SingleFileImport.refusal(NAME, rest);
            case 1 -> SingleFileImport.refusal(NAME + ".gz", rest);
            case 2 -> SingleFileImport.refusal(NAME + ".snappy", rest);
            default -> SingleFileImport.refusal(NAME, sealed(rest));
        };
        return refusal == null;
    }

    private static byte[] sealed(byte[] content) throws IOException {
        var file = new ByteArrayOutputStream();
        var out = new CheckedOutputStream(file, new Adler32());
        out.write(content);
        SnapStream.sealStream(out, BinaryOutputArchive.getArchive(out));
        return file.toByteArray();
    }
}
