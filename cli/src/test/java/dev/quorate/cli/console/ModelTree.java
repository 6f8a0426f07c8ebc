package dev.quorate.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Sends writes to an ensemble, and applies them to a map and a log too. It shares no code with the undo. */
final class ModelTree {
    final TreeMap<String, Node> znodes = new TreeMap<>();
    final List<Change> log = new ArrayList<>();
    private final Map<String, Integer> indexes = new HashMap<>();
    private final PausedHistory clock;
    private int values;

    /** What one operation did to one znode. A create and a delete affect both its data and its ACL. */
    record Change(
            String id,
            long timeMs,
            String session,
            String path,
            boolean affectsData,
            boolean affectsAcl,
            @Nullable Node before,
            @Nullable Node after) {
        boolean isEphemeral() {
            return Objects.requireNonNullElse(before, after).ephemeral();
        }

        HistoryCalls.Boundary boundary() {
            return new HistoryCalls.Boundary(id, timeMs);
        }
    }

    ModelTree(PausedHistory clock) {
        this.clock = clock;
    }

    int indexOf(String id) {
        return Objects.requireNonNull(indexes.get(id), id);
    }

    /** Takes an operation of the last transaction. */
    void apply(ZooKeeper session, int index, String path, boolean data, boolean acl, @Nullable Node after) {
        long zxid = clock.lastZxid();
        String id = "0x" + Long.toHexString(zxid) + "-" + index;
        Node before = after == null ? znodes.remove(path) : znodes.put(path, after);
        indexes.put(id, log.size());
        log.add(new Change(
                id,
                clock.timeMs(zxid),
                "0x" + Long.toHexString(session.getSessionId()),
                path,
                data,
                acl,
                before,
                after));
    }

    /** @param reader the last number of an address in the ACL, which tells the ACLs apart */
    record Node(String data, int reader, boolean ephemeral) {
        List<ACL> acl() {
            var acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
            acl.add(new ACL(ZooDefs.Perms.READ, new Id("ip", "10.0.0." + reader)));
            return acl;
        }
    }

    static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    static boolean isIn(String top, String path) {
        return (path + "/").startsWith(top + "/");
    }

    List<String> children(String parent) {
        return znodes.keySet().stream()
                .filter(path -> parent(path).equals(parent))
                .toList();
    }

    private String newValue() {
        return "<value " + ++values + ">";
    }

    String create(ZooKeeper session, String path, CreateMode mode) throws KeeperException, InterruptedException {
        var node = new Node(newValue(), values % 3, mode.isEphemeral());
        String created = session.create(path, node.data().getBytes(UTF_8), node.acl(), mode);
        apply(session, 0, created, true, true, node);
        return created;
    }

    /** Several paths go into a multi. */
    void setData(ZooKeeper session, List<String> paths) throws KeeperException, InterruptedException {
        if (paths.size() == 1) {
            setData(session, paths.getFirst(), newValue());
            return;
        }
        List<String> data = paths.stream().map(path -> newValue()).toList();
        session.multi(IntStream.range(0, paths.size())
                .mapToObj(i -> Op.setData(paths.get(i), data.get(i).getBytes(UTF_8), -1))
                .toList());
        for (int i = 0; i < paths.size(); i++) {
            applyData(session, i, paths.get(i), data.get(i));
        }
    }

    void setData(ZooKeeper session, String path, String data) throws KeeperException, InterruptedException {
        session.setData(path, data.getBytes(UTF_8), -1);
        applyData(session, 0, path, data);
    }

    private void applyData(ZooKeeper session, int index, String path, String data) {
        apply(
                session,
                index,
                path,
                true,
                false,
                new Node(data, get(path).reader(), get(path).ephemeral()));
    }

    void setAcl(ZooKeeper session, String path) throws KeeperException, InterruptedException {
        Node old = get(path);
        var node = new Node(old.data(), (old.reader() + 3) % 255, old.ephemeral());
        session.setACL(path, node.acl(), -1);
        apply(session, 0, path, false, true, node);
    }

    /** Several paths go into a multi. */
    void delete(ZooKeeper session, List<String> paths) throws KeeperException, InterruptedException {
        if (paths.size() == 1) {
            session.delete(paths.getFirst(), -1);
        } else {
            session.multi(paths.stream().map(path -> Op.delete(path, -1)).toList());
        }
        for (int i = 0; i < paths.size(); i++) {
            apply(session, i, paths.get(i), true, true, null);
        }
    }

    /** Returns the paths of a subtree, children before their parents. */
    List<String> subtree(String top) {
        return znodes.descendingKeySet().stream()
                .filter(path -> isIn(top, path))
                .toList();
    }

    Node get(String path) {
        return Objects.requireNonNull(znodes.get(path), path);
    }

    /** Reads a live subtree into the maps. */
    static void read(ZooKeeper session, String top, SortedMap<String, Node> znodes, SortedMap<String, Stat> stats)
            throws KeeperException, InterruptedException {
        var stat = new Stat();
        String data = new String(session.getData(top, false, stat), UTF_8);
        String address = session.getACL(top, null).getLast().getId().getId();
        int reader = Integer.parseInt(address.substring(address.lastIndexOf('.') + 1));
        znodes.put(top, new Node(data, reader, stat.getEphemeralOwner() != 0));
        stats.put(top, stat);
        for (String name : stat.getNumChildren() == 0 ? List.<String>of() : session.getChildren(top, false)) {
            read(session, top + "/" + name, znodes, stats);
        }
    }
}
