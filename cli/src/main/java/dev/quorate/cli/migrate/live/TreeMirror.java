package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.files.Transactions;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.ensemble.tree.model.ImportChange;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.TxnLogEntry;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * Applies ZooKeeper's transactions to an in-memory {@link ZooKeeperState}, and emits the resulting znodes and sessions
 * as {@link ImportChange}s for Quorate. It also compares the tree with the digests in the transactions.
 */
final class TreeMirror {
    private final ZooKeeperState state;
    /** The zxid since which every digest has been wrong; 0 if the last one was right. */
    private volatile long wrongDigestZxid;

    /** @param state must have finished its replay */
    TreeMirror(ZooKeeperState state) {
        this.state = state;
    }

    /** Emits the whole state, with each session before its ephemeral znodes and each parent before its children. */
    void copyAll(Consumer<ImportChange> out) {
        state.sessions().forEach((id, timeoutMs) -> out.accept(new ImportChange.PutSession(id, timeoutMs)));
        state.forEach((path, node) -> out.accept(put(path, node)));
    }

    /** Emits the quota znodes, whose usage ZooKeeper updates without a transaction. */
    void copyQuotas(Consumer<ImportChange> out) {
        if (state.tree().getNode(Quotas.quotaZookeeper) != null) {
            state.forEach(Quotas.quotaZookeeper, (path, node) -> out.accept(put(path, node)));
        }
    }

    /** Emits the changes in an order that leaves a valid tree after each of them. */
    void apply(TxnLogEntry entry, Consumer<ImportChange> out) {
        TxnHeader header = entry.getHeader();
        long session = header.getClientId();
        boolean closes = header.getType() == ZooDefs.OpCode.closeSession;
        var createdOrDeleted = new TreeSet<String>(closes ? state.tree().getEphemerals(session) : Set.of());
        if (entry.getTxn() instanceof CloseSessionTxn close) {
            createdOrDeleted.addAll(close.getPaths2Delete());
        }
        var touched = new TreeSet<String>();
        ProcessTxnResult result = state.apply(entry);
        for (ProcessTxnResult part : result.multiResult == null ? List.of(result) : result.multiResult) {
            if (part.type == ZooDefs.OpCode.setData || part.type == ZooDefs.OpCode.setACL) {
                touched.add(part.path);
            } else if (part.path != null && part.type != ZooDefs.OpCode.check) {
                createdOrDeleted.add(part.path);
            }
        }
        compareDigest(entry);

        if (entry.getTxn() instanceof CreateSessionTxn created) {
            out.accept(new ImportChange.PutSession(session, created.getTimeOut()));
        }
        touched.addAll(createdOrDeleted);
        emitZnodes(touched, out);
        emitParents(createdOrDeleted, out);
        if (closes) {
            out.accept(new ImportChange.RemoveSession(session));
        }
    }

    /** A path sorts before the paths below it. */
    private void emitZnodes(NavigableSet<String> paths, Consumer<ImportChange> out) {
        for (String path : paths.descendingSet()) {
            if (state.tree().getNode(path) == null) {
                out.accept(new ImportChange.RemoveZnode(path));
            }
        }
        for (String path : paths) {
            DataNode node = state.tree().getNode(path);
            if (node != null) {
                out.accept(put(path, node));
            }
        }
    }

    private void emitParents(Set<String> children, Consumer<ImportChange> out) {
        children.stream()
                .map(path -> path.substring(0, Math.max(1, path.lastIndexOf('/'))))
                .distinct()
                .forEach(path -> {
                    DataNode node = state.tree().getNode(path);
                    if (node != null) {
                        out.accept(
                                new ImportChange.PutChildCounters(path, node.stat.getCversion(), node.stat.getPzxid()));
                    }
                });
    }

    private ImportChange put(String path, DataNode node) {
        return new ImportChange.PutZnode(path, state.convert(node));
    }

    /** The digest covers the whole tree, so only the last comparison decides. */
    private void compareDigest(TxnLogEntry entry) {
        TxnDigest digest = entry.getDigest();
        if (digest == null || digest.getVersion() != Transactions.DIGEST_VERSION) {
            return;
        }
        if (digest.getTreeDigest() == state.tree().getTreeDigest()) {
            wrongDigestZxid = 0;
        } else if (wrongDigestZxid == 0) {
            wrongDigestZxid = entry.getHeader().getZxid();
        }
    }

    long wrongDigestZxid() {
        return wrongDigestZxid;
    }
}
