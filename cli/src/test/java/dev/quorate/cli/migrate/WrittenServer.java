package dev.quorate.cli.migrate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;

/** Writes the directory of a ZooKeeper server transaction by transaction, with ZooKeeper's own classes. */
final class WrittenServer {
    /** A session of the server with id 200, so it is negative. */
    static final long SESSION = 200L << 56 | 0x1234_5678_0000L;

    final Path dataDir;

    private final Path files;
    private final DataTree tree = new DataTree() {
        @Override
        public void serializeAcls(OutputArchive archive) throws IOException {
            if (outdatedAclTable) {
                new DataTree().serializeAcls(archive);
            } else {
                super.serializeAcls(archive);
            }
        }
    };
    private final Map<Long, Integer> sessions = new HashMap<>();
    private final FileTxnLog log;
    private long zxid = 1L << 32;
    private long digestError;
    private boolean outdatedAclTable;

    WrittenServer(Path dataDir) throws IOException {
        this.dataDir = dataDir;
        files = Files.createDirectories(dataDir.resolve("version-2"));
        FileTxnLog.setPreallocSize(8192);
        log = new FileTxnLog(files.toFile());
        snapshot(0);
        sessions.put(SESSION, Trees.SESSION_TIMEOUT_MS);
        append(ZooDefs.OpCode.createSession, new CreateSessionTxn(Trees.SESSION_TIMEOUT_MS));
    }

    Path file(String name) {
        return files.resolve(name);
    }

    WrittenServer create(String... paths) throws IOException {
        for (String path : paths) {
            create(path, ZooDefs.Ids.OPEN_ACL_UNSAFE, false);
        }
        return this;
    }

    WrittenServer create(String path, List<ACL> acl, boolean ephemeral) throws IOException {
        int created =
                tree.getNode(path.substring(0, path.lastIndexOf('/'))).stat.getCversion() + 1;
        append(ZooDefs.OpCode.create, new CreateTxn(path, new byte[] {1, 2, 3}, acl, ephemeral, created));
        return this;
    }

    /** Makes it a server of an ensemble, whose snapshot lists the members unless the text is empty. */
    WrittenServer inEnsemble(String configuration) throws IOException, KeeperException {
        tree.setData(ZooDefs.CONFIG_NODE, configuration.getBytes(StandardCharsets.UTF_8), -1, -1, 0);
        return snapshot(zxid).beginEpoch(2);
    }

    /** Removes znodes without a transaction. */
    WrittenServer without(String... paths) throws KeeperException {
        for (String path : paths) {
            tree.deleteNode(path, 0);
        }
        return this;
    }

    /** Closes the session as a server with {@code closeSessionTxn.enabled=false} does. */
    WrittenServer closeSession() throws IOException {
        sessions.remove(SESSION);
        append(ZooDefs.OpCode.closeSession, null);
        return this;
    }

    private void append(int type, @Nullable Record txn) throws IOException {
        var header = new TxnHeader(SESSION, 1, ++zxid, 1_000, type);
        tree.processTxn(header, txn);
        var request = new Request(SESSION, 1, type, header, txn, zxid);
        request.setTxnDigest(new TxnDigest(2, tree.getTreeDigest() + digestError));
        log.append(request);
        log.commit();
    }

    WrittenServer withWrongDigests() {
        digestError = 1;
        return this;
    }

    /** Makes snapshots lack all ACLs of clients, as if those were first used while the snapshot was written. */
    WrittenServer withOutdatedAclTable() {
        outdatedAclTable = true;
        return this;
    }

    WrittenServer rollLog() throws IOException {
        log.rollLog();
        return this;
    }

    WrittenServer beginEpoch(long epoch) throws IOException {
        zxid = epoch << 32;
        Files.writeString(file("currentEpoch"), Long.toString(epoch));
        return rollLog();
    }

    /** Writes the current tree. With an earlier zxid as its name, the snapshot is fuzzy. */
    WrittenServer snapshot(long name) throws IOException {
        new FileSnap(files.toFile())
                .serialize(
                        tree,
                        sessions,
                        file("snapshot." + Long.toHexString(name)).toFile(),
                        false);
        return this;
    }

    WrittenServer stop() throws IOException {
        log.close();
        return this;
    }

    /** Returns the position of the last byte that is not zero, which in a log is the last record's end marker. */
    int endOf(String name) throws IOException {
        byte[] bytes = Files.readAllBytes(file(name));
        int end = bytes.length - 1;
        while (bytes[end] == 0) {
            end--;
        }
        return end;
    }

    void overwrite(String name, int position, int value) throws IOException {
        byte[] bytes = Files.readAllBytes(file(name));
        bytes[position] = (byte) value;
        Files.write(file(name), bytes);
    }
}
