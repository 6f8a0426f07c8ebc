package dev.quorate.cli.migrate.files;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.TxnLogEntry;
import org.apache.zookeeper.server.util.SerializeUtils;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * An in-memory copy of a ZooKeeper server's tree and sessions. The caller loads a snapshot and feeds it transactions,
 * which ZooKeeper's own {@code DataTree} applies.
 */
public final class ZooKeeperState {
    /** The znode with the members. Each server writes it without a transaction. */
    public static final String CONFIG = ZooDefs.CONFIG_NODE;

    /** The parent of the znodes that a server maintains itself. */
    private static final String SYSTEM = Quotas.procZookeeper;

    /** Stands for an ACL that is newer than a fuzzy snapshot's ACL table. No client can set it. */
    private static final List<ACL> UNKNOWN_ACL = List.of(new ACL(0, new Id("", "")));

    private final DataTree tree = new DataTree();
    private final Map<Long, Integer> sessions = new TreeMap<>();
    private final Map<List<ACL>, List<Acl>> convertedAcls = new HashMap<>();
    private boolean repaired;
    private long highestLoadedZxid;
    private long lastTimeMs;

    /** Reads the sessions and znodes of a fuzzy snapshot, from a file or from a leader. */
    public static ZooKeeperState read(InputArchive archive) throws IOException {
        var state = new ZooKeeperState();
        SerializeUtils.deserializeSnapshot(state.tree, archive, state.sessions);
        state.prepareReplay();
        return state;
    }

    /** Returns the newest transaction that has left a trace in the snapshot's znodes. */
    long highestLoadedZxid() {
        return highestLoadedZxid;
    }

    public DataTree tree() {
        return tree;
    }

    /** Returns the timeouts in milliseconds by session id. */
    public Map<Long, Integer> sessions() {
        return sessions;
    }

    /** Applies a transaction. One that a fuzzy snapshot already contains does no harm. */
    public DataTree.ProcessTxnResult apply(TxnLogEntry entry) {
        TxnHeader header = entry.getHeader();
        if (entry.getTxn() instanceof CreateSessionTxn created) {
            sessions.put(header.getClientId(), created.getTimeOut());
        } else if (header.getType() == ZooDefs.OpCode.closeSession) {
            sessions.remove(header.getClientId());
        }
        return tree.processTxn(header, entry.getTxn());
    }

    /** Visits all znodes depth-first, with siblings in the order of their names. */
    public void forEach(BiConsumer<String, DataNode> visitor) {
        forEach("/", visitor);
    }

    /** Visits an existing znode and its descendants. */
    public void forEach(String top, BiConsumer<String, DataNode> visitor) {
        walk(top, true, visitor);
    }

    /** Visits all znodes, parents first, without the cost of sorting siblings. */
    private void forEachUnsorted(BiConsumer<String, DataNode> visitor) {
        walk("/", false, visitor);
    }

    private void walk(String top, boolean sorted, BiConsumer<String, DataNode> visitor) {
        var pending = new ArrayDeque<>(List.of(top));
        while (!pending.isEmpty()) {
            String path = pending.pop();
            DataNode node = tree.getNode(path);
            if (node == null || node.getChildren().contains("")) {
                throw invalid("at " + path);
            }
            visitor.accept(path, node);
            if (!node.getChildren().isEmpty()) {
                String prefix = path.equals("/") ? path : path + "/";
                var names = new ArrayList<>(node.getChildren());
                if (sorted) {
                    names.sort(Comparator.reverseOrder());
                }
                names.forEach(name -> pending.push(prefix + name));
            }
        }
    }

    /**
     * Prepares a fuzzy snapshot for the replay. Its ACL table was written before its znodes, so it may lack ACLs that
     * the log will set. ZooKeeper's code would fail on such a znode, or reuse its key for another ACL.
     */
    private void prepareReplay() {
        var paths = new ArrayList<String>();
        forEachUnsorted((path, node) -> {
            if (!path.equals(CONFIG)) {
                highestLoadedZxid = Math.max(highestLoadedZxid, Math.max(node.stat.getMzxid(), node.stat.getPzxid()));
            }
            try {
                tree.getACL(node);
            } catch (RuntimeException missing) {
                paths.add(path);
            }
        });
        for (String path : paths) {
            // The marker may get one of the missing keys, and setACL releases a reference to the former key.
            tree.getReferenceCountedAclCache().convertAcls(UNKNOWN_ACL);
            try {
                tree.setACL(path, UNKNOWN_ACL, tree.getNode(path).stat.getAversion());
            } catch (KeeperException.NoNodeException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Returns whether {@code /zookeeper} is missing. ZooKeeper serves such a tree, and never adds the znode. */
    public boolean lacksSystemZnode() {
        return tree.getNode(SYSTEM) == null;
    }

    /**
     * Does what ZooKeeper does after its replay: deletes the ephemeral znodes whose session has ended. Then adds those
     * of {@code /zookeeper} and its two children that are missing, because a member needs them.
     *
     * @return the number of deleted znodes
     */
    public int finishReplay(long lastZxid) {
        if (!Objects.equals(tree.getNode("/"), tree.getNode(""))) { // ZooKeeper keeps the root under both paths
            throw invalid("at its root");
        }
        try {
            int orphans = deleteOrphans(lastZxid);
            repaired = orphans > 0 || lacksSystemZnode();
            addSystemZnodes();
            return orphans;
        } catch (CliException e) {
            throw e;
        } catch (KeeperException | RuntimeException e) { // such as a quota that ZooKeeper's code cannot parse
            throw invalid("(" + CliException.describe(e) + ")");
        }
    }

    /** Returns the latest modification time among the znodes that {@link #finishReplay} has left. */
    public long lastTimeMs() {
        return lastTimeMs;
    }

    /** Returns whether {@link #finishReplay} has changed the tree, so that ZooKeeper's digests no longer apply. */
    public boolean wasRepaired() {
        return repaired;
    }

    private static CliException invalid(String detail) {
        return ServerFiles.damaged("ZooKeeper's tree is invalid " + detail + ". Use another server's data");
    }

    private void addSystemZnodes() throws KeeperException {
        if (lacksSystemZnode()) {
            addEmpty(SYSTEM);
        }
        if (!tree.getNode("/").getChildren().contains("zookeeper")) { // a second root has replaced the first
            throw invalid("at its root");
        }
        DataNode system = tree.getNode(SYSTEM);
        if (system.stat.getEphemeralOwner() != 0) {
            throw invalid("at " + SYSTEM + ", which is not persistent");
        }
        // The parent is asked, because getNode still finds a znode whose former parent was deleted.
        if (!system.getChildren().contains("quota")) {
            addEmpty(Quotas.quotaZookeeper);
        }
        if (!system.getChildren().contains("config")) {
            tree.addConfigNode(); // 3.4 has none
        }
    }

    /** Passes the lowest cversion, so that the parent's stat stays as it is. */
    private void addEmpty(String path) throws KeeperException {
        tree.createNode(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, Integer.MIN_VALUE, 0, 0);
    }

    private int deleteOrphans(long lastZxid) {
        var orphans = new ArrayList<String>();
        forEachUnsorted((path, node) -> {
            if (tree.getACL(node).equals(UNKNOWN_ACL)) {
                throw ServerFiles.damaged("The ACL of " + path + " is neither in the snapshot nor in the log");
            }
            long session = sessionOf(node);
            if (session != 0 && !node.getChildren().isEmpty()) {
                throw ServerFiles.damaged("The ephemeral znode " + path + " has children");
            }
            if (session != 0 && !sessions.containsKey(session)) {
                orphans.add(path);
            } else if (!path.equals(CONFIG)) {
                lastTimeMs = Math.max(lastTimeMs, node.stat.getMtime());
            }
        });
        for (String path : orphans) {
            try {
                tree.deleteNode(path, lastZxid);
            } catch (KeeperException.NoNodeException e) {
                throw new IllegalStateException(e);
            }
        }
        return orphans.size();
    }

    /** Returns the znode in Quorate's form. */
    public ZnodeState convert(DataNode node) {
        StatPersisted stat = node.stat;
        return new ZnodeState(
                stat.getCzxid(),
                stat.getMzxid(),
                stat.getPzxid(),
                stat.getCtime(),
                stat.getMtime(),
                stat.getVersion(),
                stat.getCversion(),
                stat.getAversion(),
                sessionOf(node),
                stat.getEphemeralOwner() == Owners.CONTAINER,
                convertedAcls.computeIfAbsent(
                        tree.getACL(node),
                        acl -> acl.stream().map(ZooKeeperState::convert).toList()),
                node.getData() == null ? null : new Bytes(node.getData()),
                ttlMsOf(node));
    }

    private static Acl convert(ACL entry) {
        Id id = entry.getId();
        return new Acl(entry.getPerms(), new AuthIdentity(id.getScheme(), Objects.requireNonNullElse(id.getId(), "")));
    }

    /** Returns the session that owns the znode, or 0. */
    private long sessionOf(DataNode node) {
        long owner = node.stat.getEphemeralOwner();
        return owner == Owners.CONTAINER || ttlMsOf(node) != 0 ? 0 : owner;
    }

    /** Returns the znode's time to live, or 0. */
    public long ttlMsOf(DataNode node) {
        long owner = node.stat.getEphemeralOwner();
        return sessions.containsKey(owner) ? 0 : Owners.ttlMs(owner);
    }
}
