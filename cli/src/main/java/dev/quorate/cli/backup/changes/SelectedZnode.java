package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.Objects;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * What the selected changes did to one persistent znode. Its size does not depend on their number. The data and the ACL
 * count apart, and a create or a delete changes both.
 */
public final class SelectedZnode {
    private static final long DELETED = -1;

    private final @Nullable ZnodeState first;
    private final long firstMs;

    /** Null while no change has affected that part, and if the znode did not exist at first. */
    private @Nullable Part data;

    private @Nullable Part acl;
    private int createdChildren;
    private boolean wasDeleted;
    private boolean endsDeleted;

    /** @param czxid with the version, it identifies what the last change of the part has left */
    private record Part(ZnodeState before, long czxid, int version) {
        boolean isUntouched(long liveCzxid, int liveVersion) {
            return czxid == liveCzxid && version == liveVersion;
        }
    }

    SelectedZnode(Operation first) {
        this.first = first.before();
        this.firstMs = first.timeMs();
    }

    void add(Operation change) {
        if (first == null) {
            return;
        }
        ZnodeState before = Objects.requireNonNullElse(change.before(), first);
        ZnodeState after = change.after();
        long czxid = after == null ? DELETED : after.czxid();
        if (change.kind() != Kind.SET_ACL) {
            data = new Part(data == null ? before : data.before(), czxid, after == null ? 0 : after.version());
        }
        if (change.kind() != Kind.SET_DATA) {
            acl = new Part(acl == null ? before : acl.before(), czxid, after == null ? 0 : after.aversion());
        }
        createdChildren = later(createdChildren, before.createdChildren());
        endsDeleted = after == null;
        wasDeleted |= endsDeleted;
    }

    private static int later(int counter, int other) {
        return Integer.compareUnsigned(counter, other) > 0 ? counter : other;
    }

    /**
     * Returns the state to which an undo returns it; null if its first change has created it.
     *
     * @param leastCounter a value that its sequence counter is known to have reached
     */
    public @Nullable ZnodeState past(int leastCounter) {
        if (first == null) {
            return null;
        }
        ZnodeState ofData = data == null ? first : data.before();
        ZnodeState ofAcl = acl == null ? first : acl.before();
        return new ZnodeState(
                ofData.czxid() == ofAcl.czxid() ? ofData.czxid() : 0, // no live znode has the parts of two
                ofData.mzxid(),
                ofData.pzxid(),
                ofData.ctimeMs(),
                ofData.mtimeMs(),
                ofData.version(),
                later(createdChildren, leastCounter),
                ofAcl.aversion(),
                0,
                first.container(),
                ofAcl.acl(),
                ofData.data(),
                first.ttlMs());
    }

    public long firstMs() {
        return firstMs;
    }

    public boolean changedData() {
        return data != null;
    }

    public boolean changedAcl() {
        return acl != null;
    }

    /** Returns whether any selected change has deleted it. */
    public boolean wasDeleted() {
        return wasDeleted;
    }

    /** Returns whether the last one has. */
    public boolean endsDeleted() {
        return endsDeleted;
    }

    /** Returns whether no client has written the data since its last selected change, not even the same value. */
    public boolean isDataUntouched(Stat live) {
        return data != null && data.isUntouched(live.getCzxid(), live.getVersion());
    }

    public boolean isAclUntouched(Stat live) {
        return acl != null && acl.isUntouched(live.getCzxid(), live.getAversion());
    }
}
