package dev.quorate.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

/** Sends writes to an ensemble, and applies them to a map too. It shares no code with the undo. */
final class ModelTree {
    final TreeMap<String, Node> znodes = new TreeMap<>();
    private int values;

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
        znodes.put(created, node);
        return created;
    }

    /** Several paths go into a multi. Returns the znodes as they were before each write. */
    List<Node> setData(ZooKeeper session, List<String> paths) throws KeeperException, InterruptedException {
        var before = new ArrayList<Node>();
        var ops = new ArrayList<Op>();
        for (String path : paths) {
            Node old = get(path);
            before.add(old);
            znodes.put(path, new Node(newValue(), old.reader(), old.ephemeral()));
            ops.add(Op.setData(path, get(path).data().getBytes(UTF_8), -1));
        }
        if (paths.size() == 1) {
            session.setData(paths.getFirst(), get(paths.getFirst()).data().getBytes(UTF_8), -1);
        } else {
            session.multi(ops);
        }
        return before;
    }

    void setAcl(ZooKeeper session, String path) throws KeeperException, InterruptedException {
        Node old = get(path);
        znodes.put(path, new Node(old.data(), old.reader() + 3, old.ephemeral()));
        session.setACL(path, get(path).acl(), -1);
    }

    /** Several paths go into a multi. Returns the persistent znodes as they were. */
    SortedMap<String, Node> delete(ZooKeeper session, List<String> paths) throws KeeperException, InterruptedException {
        if (paths.size() == 1) {
            session.delete(paths.getFirst(), -1);
        } else {
            session.multi(paths.stream().map(path -> Op.delete(path, -1)).toList());
        }
        var lost = new TreeMap<String, Node>();
        paths.forEach(path -> lost.put(path, znodes.remove(path)));
        lost.values().removeIf(Node::ephemeral);
        return lost;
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
