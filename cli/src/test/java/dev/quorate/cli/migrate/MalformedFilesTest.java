package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.quorate.cli.CliProcess;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.Jute;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xerial.snappy.SnappyOutputStream;

/** Tests that files with impossible lengths or paths are refused as damaged, and cost little memory. */
class MalformedFilesTest {
    private static final int HUGE_BYTES = 100 << 20;
    private static final String SNAPSHOT = ZooKeeperSnapshotFuzzer.NAME;

    private static void assertRefusedCheaply(String name, byte[] file, String text) throws IOException {
        assertThat(SingleFileImport.refusal(name, file)).contains(text);
        // Only the second run is measured, because the first one loads classes.
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();
        assertThat(SingleFileImport.refusal(name, file)).contains(text);
        assertThat(threads.getCurrentThreadAllocatedBytes() - beforeBytes).isLessThan(HUGE_BYTES / 4);
    }

    private static void assertTransactionRefused(int type, byte[] body, String text) throws IOException {
        byte[] transaction = join(Jute.encode(new TxnHeader(1, 1, 0x1_0000_0001L, 1, type)), body);
        assertRefusedCheaply(ZooKeeperLogFuzzer.NAME, ZooKeeperLogFuzzer.log(List.of(transaction)), text);
    }

    private static byte[] ints(int... values) {
        var buffer = ByteBuffer.allocate(values.length * Integer.BYTES);
        Arrays.stream(values).forEach(buffer::putInt);
        return buffer.array();
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                OpCode.create,
                OpCode.create2,
                OpCode.createTTL,
                OpCode.createContainer,
                OpCode.delete,
                OpCode.deleteContainer,
                OpCode.setData,
                OpCode.reconfig,
                OpCode.setACL
            })
    void pathLongerThanItsTransactionIsRefused(int type) throws IOException {
        assertTransactionRefused(type, ints(HUGE_BYTES), "cannot be decoded");
    }

    @Test
    void nestedFieldLongerThanItsTransactionIsRefused() throws IOException {
        assertTransactionRefused(OpCode.setData, ints(0, HUGE_BYTES), "cannot be decoded");
        assertTransactionRefused(OpCode.closeSession, ints(1, HUGE_BYTES), "cannot be decoded");
        assertTransactionRefused(OpCode.multi, ints(1, OpCode.create, HUGE_BYTES), "cannot be decoded");
    }

    @ParameterizedTest
    @ValueSource(ints = {OpCode.create, OpCode.check})
    void fieldLongerThanItsOperationOfAMultiIsRefused(int type) throws IOException {
        var multi = new MultiTxn(List.of(new Txn(type, ints(HUGE_BYTES))));
        assertTransactionRefused(OpCode.multi, Jute.encode(multi), "cannot be decoded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"//", "//a"})
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void createWithAnEmptyPathSegmentIsRefused(String path) throws IOException {
        var create = new CreateTxn(path, new byte[0], Ids.OPEN_ACL_UNSAFE, false, 1);
        assertTransactionRefused(OpCode.create, Jute.encode(create), "tree is invalid");
    }

    @Test
    void nameThatNoZnodeCanHoldIsRefused(@TempDir Path folder) throws Exception {
        var create = new CreateTxn("/" + "a".repeat(1 << 21), new byte[0], Ids.OPEN_ACL_UNSAFE, false, 1);
        byte[] transaction =
                join(Jute.encode(new TxnHeader(1, 1, 0x1_0000_0001L, 1, OpCode.create)), Jute.encode(create));
        Files.write(folder.resolve(ZooKeeperLogFuzzer.NAME), ZooKeeperLogFuzzer.log(List.of(transaction)));

        // The name is only seen if the decoder accepts more than 2 MB, whatever jute.maxbuffer says.
        assertThat(CliProcess.run(
                        ExitCode.DAMAGED, List.of("-Djute.maxbuffer=1048575"), "import", "--check", "--from=" + folder))
                .contains("a name of 2097152 bytes");
    }

    @Test
    void unreadableQuotaOfAnOrphanedEphemeralIsIgnoredAsInZooKeeper() throws IOException {
        String quota = "/zookeeper/quota/e";
        var records = new ArrayList<Record>();
        for (String path : List.of("/e", quota, quota + "/zookeeper_limits", quota + "/zookeeper_stats")) {
            records.add(new CreateTxn(path, new byte[0], Ids.OPEN_ACL_UNSAFE, path.equals("/e"), 1));
        }
        records.add(new SetDataTxn(quota + "/zookeeper_stats", new byte[] {'a', '=', 'b'}, 1));
        var log = new ArrayList<byte[]>();
        for (Record record : records) {
            int type = record instanceof CreateTxn ? OpCode.create : OpCode.setData;
            log.add(join(Jute.encode(new TxnHeader(1, 1, 0x1_0000_0001L + log.size(), 1, type)), Jute.encode(record)));
        }
        assertThat(SingleFileImport.refusal(ZooKeeperLogFuzzer.NAME, ZooKeeperLogFuzzer.log(log)))
                .isNull();
    }

    @Test
    void replacedRootIsNotTakenForAnEmptyTree() throws IOException {
        var create = new CreateTxn("/", new byte[0], Ids.OPEN_ACL_UNSAFE, false, 1);
        var log = List.of(
                join(
                        Jute.encode(new TxnHeader(1, 1, 0x1_0000_0001L, 1, OpCode.delete)),
                        Jute.encode(new DeleteTxn("/"))),
                join(Jute.encode(new TxnHeader(1, 1, 0x1_0000_0002L, 1, OpCode.create)), Jute.encode(create)));
        assertRefusedCheaply(ZooKeeperLogFuzzer.NAME, ZooKeeperLogFuzzer.log(log), "invalid at its root");
    }

    @Test
    void snapshotWithASecondRootIsRefused(@TempDir Path folder) throws IOException {
        var tree = new DataTree() {
            @Override
            public void serializeNodes(OutputArchive archive) throws IOException {
                for (String path : List.of("", "/zookeeper", "/zookeeper/config", "/zookeeper/quota", "")) {
                    serializeNodeData(archive, path, getNode(path));
                }
                archive.writeString("/", "path");
            }
        };
        Path file = folder.resolve(SNAPSHOT);
        new FileSnap(folder.toFile()).serialize(tree, Map.of(), file.toFile(), false);
        assertThat(SingleFileImport.refusal(SNAPSHOT, Files.readAllBytes(file))).contains("invalid at its root");
    }

    @Test
    void deleteOfTheRootIsRefused() throws IOException {
        assertTransactionRefused(OpCode.delete, Jute.encode(new DeleteTxn("/")), "tree is invalid");
    }

    @Test
    void fieldLongerThanItsSnapshotIsNotAllocated() throws IOException {
        byte[] beforeZnodes = ints(FileSnap.SNAP_MAGIC, 2, -1, -1, 0, 0);
        assertRefusedCheaply(SNAPSHOT, join(beforeZnodes, ints(HUGE_BYTES)), "no complete snapshot");
        assertRefusedCheaply(SNAPSHOT, join(beforeZnodes, ints(0, HUGE_BYTES)), "no complete snapshot");
    }

    @Test
    void lengthsOfSnappyAreNotTrusted() throws IOException {
        var empty = new ByteArrayOutputStream();
        new SnappyOutputStream(empty).close();
        byte[] header = empty.toByteArray();
        int hugeAsVarint = 0x8080_8032;
        String name = SNAPSHOT + ".snappy";

        assertRefusedCheaply(name, join(header, ints(-1)), "is damaged");
        assertRefusedCheaply(name, join(header, ints(HUGE_BYTES)), "no complete snapshot");
        assertRefusedCheaply(name, join(header, ints(4, hugeAsVarint)), "is damaged");
        assertRefusedCheaply(name, ints(hugeAsVarint, 1, 1, 1, 1), "is damaged");
    }

    @Test
    void longRunOfEmptyGzipMembersIsRefused() throws IOException {
        var member = new ByteArrayOutputStream();
        new GZIPOutputStream(member).close();
        var file = new ByteArrayOutputStream();
        for (int i = 0; i < 200_000; i++) {
            member.writeTo(file);
        }
        file.write(1); // a file that ends with zeros counts as incomplete
        assertThat(SingleFileImport.refusal(SNAPSHOT + ".gz", file.toByteArray()))
                .isNotNull();
    }
}
