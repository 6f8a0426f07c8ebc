package dev.quorate.cli.migrate;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Adler32;
import org.apache.zookeeper.server.persistence.FileTxnLog;

/**
 * A fuzz target that imports a transaction log of ZooKeeper, which must yield a tree or be refused as damaged. The
 * first byte of the input selects what follows: a whole file, or transactions that get valid checksums and, optionally,
 * consecutive zxids. Each transaction follows its length of one byte.
 */
public final class ZooKeeperLogFuzzer {
    static final String NAME = "log.100000001";

    private static final long FIRST_ZXID = 0x1_0000_0001L;
    private static final int ZXID_AT = 12;

    private ZooKeeperLogFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        accepts(input);
    }

    public static boolean accepts(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        byte[] rest = Arrays.copyOfRange(input, 1, input.length);
        byte[] file = switch (Byte.toUnsignedInt(input[0]) % 3) {
            case 0 -> rest;
            case 1 -> log(split(rest));
            default -> log(renumber(split(rest)));
        };
        return SingleFileImport.refusal(NAME, file) == null;
    }

    private static List<byte[]> split(byte[] bytes) {
        var transactions = new ArrayList<byte[]>();
        for (var in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            var transaction = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
            in.get(transaction);
            transactions.add(transaction);
        }
        return transactions;
    }

    private static List<byte[]> renumber(List<byte[]> transactions) {
        long zxid = FIRST_ZXID;
        for (byte[] transaction : transactions) {
            if (transaction.length >= ZXID_AT + Long.BYTES) {
                ByteBuffer.wrap(transaction).putLong(ZXID_AT, zxid++);
            }
        }
        return transactions;
    }

    static byte[] log(List<byte[]> transactions) throws IOException {
        var file = new ByteArrayOutputStream();
        var out = new DataOutputStream(file);
        out.writeInt(FileTxnLog.TXNLOG_MAGIC);
        out.writeInt(2); // format
        out.writeLong(0); // database id
        for (byte[] transaction : transactions) {
            var checksum = new Adler32();
            checksum.update(transaction);
            out.writeLong(checksum.getValue());
            out.writeInt(transaction.length);
            out.write(transaction);
            out.write('B');
        }
        return file.toByteArray();
    }
}
