package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link ImportChange}s to the tree while it is being imported from a running Apache ZooKeeper, and rejects a
 * change that would break the tree's invariants. No client is connected meanwhile, so no watch fires. Znodes are
 * encoded as when a snapshot is loaded, so equal content has an equal digest.
 */
final class ImportApplier {
    private static final int NO_MEMBER = 0;

    private final TreeState state;

    /** @param id {@link ZnodeTable#NONE} if the znode is missing; likewise {@code parent} */
    private record Place(int parent, long parentHash, int id, long pathHash, Bytes name) {}

    ImportApplier(TreeState state) {
        this.state = state;
    }

    /** Returns null if the change was applied, and otherwise the invariant that it would break. */
    @Nullable
    String apply(ImportChange change) {
        return switch (change) {
            case ImportChange.PutZnode znode -> put(znode.path(), znode.state());
            case ImportChange.PutChildCounters counters -> put(counters);
            case ImportChange.RemoveZnode remove -> removeZnode(remove.path());
            case ImportChange.PutSession session -> put(session);
            case ImportChange.RemoveSession remove -> removeSession(remove.id());
        };
    }

    /** Removes the whole copy in constant time. It cannot be rolled back. */
    void discardAll() {
        byte[] config = state.znodes.node(find(ZnodePaths.CONFIG).id());
        state.clearContent();
        TxnApplier.createSystemZnodes(state);
        putConfig(config, Acl.READ_ONLY, 0);
    }

    private @Nullable String put(String path, ZnodeState znode) {
        if (!ZnodePaths.isValid(path)) {
            return invalidPath(path);
        }
        long owner = znode.ephemeralOwner();
        int kinds = (owner != 0 ? 1 : 0) + (znode.container() ? 1 : 0) + (znode.ttlMs() != 0 ? 1 : 0);
        if (kinds > (ZnodePaths.isSystemPath(path) ? 0 : 1)
                || znode.ttlMs() < 0
                || znode.ttlMs() > Command.Create.MAX_TTL_MS) {
            return path + " has an invalid combination of owner, container flag and TTL";
        }
        if (owner != 0 && state.sessions.get(owner) == null) {
            return "the session 0x" + Long.toHexString(owner) + " of " + path + " does not exist";
        }
        Place place = find(path);
        if (path.equals(ZnodePaths.CONFIG)) {
            putConfig(state.znodes.node(place.id()), znode.acl(), znode.aversion());
            return null;
        }
        if (place.id() != ZnodeTable.NONE) {
            if (owner != 0 && Znode.children(state.znodes.node(place.id())) > 0) {
                return "the ephemeral znode " + path + " has children";
            }
            overwrite(place, encode(place.name(), znode));
            return null;
        }
        if (place.parent() == ZnodeTable.NONE) {
            return "the parent of " + path + " does not exist";
        }
        if (Znode.owner(state.znodes.node(place.parent())) != 0) {
            return "the parent of " + path + " is ephemeral";
        }
        state.add(place.parent(), encode(place.name(), znode), place.pathHash());
        countChild(place, 1);
        return null;
    }

    /** Sets {@code /zookeeper/config} to the data and stat of {@code config}, with another ACL. */
    private void putConfig(byte[] config, List<Acl> acl, int aversion) {
        Place place = find(ZnodePaths.CONFIG);
        ZnodeState znode = Znode.state(Znode.withAcl(config, AclTable.OPEN, aversion), acl);
        overwrite(place, encode(place.name(), znode));
    }

    private void overwrite(Place place, byte[] node) {
        int children = Znode.children(state.znodes.node(place.id()));
        state.overwrite(place.id(), node, place.pathHash());
        if (children > 0) {
            state.setChildren(place.id(), Znode.createdChildren(node), children, Znode.pzxid(node), place.pathHash());
        }
    }

    private byte[] encode(Bytes name, ZnodeState znode) {
        return Znode.load(name, znode, state.acls.intern(znode.acl()));
    }

    private @Nullable String put(ImportChange.PutChildCounters counters) {
        if (!ZnodePaths.isValid(counters.path())) {
            return invalidPath(counters.path());
        }
        Place place = find(counters.path());
        if (place.id() == ZnodeTable.NONE) {
            return counters.path() + " does not exist";
        }
        int children = Znode.children(state.znodes.node(place.id()));
        state.setChildren(place.id(), counters.createdChildren(), children, counters.pzxid(), place.pathHash());
        return null;
    }

    private @Nullable String removeZnode(String path) {
        if (!ZnodePaths.isValid(path)) {
            return invalidPath(path);
        }
        if (ZnodePaths.isSystemPath(path)) {
            return path + " cannot be removed";
        }
        Place place = find(path);
        if (place.id() == ZnodeTable.NONE) {
            return null;
        }
        if (Znode.children(state.znodes.node(place.id())) > 0) {
            return path + " still has children";
        }
        state.remove(place.id(), place.pathHash());
        countChild(place, -1);
        return null;
    }

    private void countChild(Place child, int difference) {
        byte[] parent = state.znodes.node(child.parent());
        state.setChildren(
                child.parent(),
                Znode.createdChildren(parent),
                Znode.children(parent) + difference,
                Znode.pzxid(parent),
                child.parentHash());
    }

    private @Nullable String put(ImportChange.PutSession session) {
        if (session.id() == 0 || session.timeoutMs() <= 0) {
            return "session 0x" + Long.toHexString(session.id()) + " has an invalid id or timeout";
        }
        state.setSession(
                session.id(),
                new Session(session.id(), session.timeoutMs(), NO_MEMBER, ZooKeeperPassword.of(session.id())));
        return null;
    }

    private @Nullable String removeSession(long id) {
        if (!state.sessions.ephemerals(id).isEmpty()) {
            return "session 0x" + Long.toHexString(id) + " still has ephemeral znodes";
        }
        state.setSession(id, null);
        return null;
    }

    /** The path must be valid. */
    private Place find(String path) {
        if (path.equals(ZnodePaths.ROOT)) {
            return new Place(ZnodeTable.NONE, 0, ZnodeTable.ROOT, Hash.ROOT, Bytes.EMPTY);
        }
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        int nameAt = TxnApplier.lastSlash(bytes) + 1;
        int parent = state.znodes.find(bytes, nameAt - 1);
        long parentHash = Hash.path(bytes, nameAt - 1);
        return new Place(
                parent,
                parentHash,
                parent == ZnodeTable.NONE ? ZnodeTable.NONE : state.znodes.child(parent, bytes, nameAt, bytes.length),
                Hash.mix(parentHash, Hash.name(bytes, nameAt, bytes.length)),
                new Bytes(bytes, nameAt, bytes.length - nameAt));
    }

    private static String invalidPath(String path) {
        return "the path " + path.substring(0, Math.min(path.length(), 200)) + " is invalid, too long or too deep";
    }
}
