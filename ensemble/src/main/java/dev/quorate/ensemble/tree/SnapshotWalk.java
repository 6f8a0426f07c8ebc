package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.SnapshotSink;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.BitSet;
import java.util.List;

/**
 * Emits a consistent snapshot at one zxid while the tree keeps changing. It visits znodes in id order. A znode that is
 * about to change before its turn is emitted first, and a znode created after the snapshot's zxid is skipped.
 */
final class SnapshotWalk {
    private final ZnodeTable znodes;
    private final AclTable acls;
    private final SnapshotSink sink;
    private final List<Session> sessions;
    private final List<OriginSeq> origins;
    private final int limit;

    /** The ids that the cursor must pass over, by page of the table. A page without such an id is null. */
    private final BitSet[] done;

    private final long znodeCount;
    private int sessionCursor;
    private int originCursor;
    private int cursor;

    /** The tree has new tables, so its changes no longer concern those of this snapshot. */
    private boolean detached;

    SnapshotWalk(TreeState state, SnapshotSink sink) {
        znodes = state.znodes;
        acls = state.acls;
        this.sink = sink;
        sessions = state.sessions.all();
        origins = state.origins.all();
        limit = znodes.limit();
        done = new BitSet[(limit >>> ZnodeTable.PAGE_BITS) + 1];
        znodeCount = znodes.count();
        sink.record(new SnapshotRecord.Header(
                state.lastZxid,
                state.lastTimeMs,
                state.digest(),
                state.clusterId,
                state.sessions.clusterKey(),
                state.membership));
        state.sizeLimit.rows().forEach(sink::record);
        Tenants tenants = state.tenants.tenants();
        if (tenants.version() != 0) {
            sink.record(new SnapshotRecord.TenantsRow(tenants.version(), List.copyOf(tenants.all())));
        }
        if (!state.migration.equals(Migration.NONE)) {
            sink.record(new SnapshotRecord.MigrationRow(state.migration));
        }
    }

    /** Visits up to {@code budget} rows, and returns true if the snapshot is complete. */
    boolean walk(int budget) {
        int left = budget;
        for (; left > 0 && originCursor < origins.size(); left--) {
            sink.record(new SnapshotRecord.OriginRow(origins.get(originCursor++)));
        }
        for (; left > 0 && sessionCursor < sessions.size(); left--) {
            sink.record(new SnapshotRecord.SessionRow(sessions.get(sessionCursor++)));
        }
        for (; left > 0 && cursor < limit; left--) {
            if (!isDone(cursor) && znodes.exists(cursor)) {
                emit(cursor);
            }
            cursor = znodes.idAfter(cursor);
        }
        if (left == 0) {
            return false;
        }
        sink.record(new SnapshotRecord.End(znodeCount, sessions.size()));
        return true;
    }

    /** Must be called before a znode is changed or deleted. */
    void beforeChange(int id) {
        if (!detached && id >= cursor && id < limit && !isDone(id)) {
            emit(id);
            setDone(id);
        }
    }

    /** Excludes a newly created znode from the snapshot. */
    void onAdded(int id) {
        if (!detached && id < limit) {
            setDone(id);
        }
    }

    void onTablesReplaced() {
        detached = true;
    }

    boolean isDetached() {
        return detached;
    }

    private void emit(int id) {
        byte[] node = znodes.node(id);
        sink.record(new SnapshotRecord.Znode(
                id, znodes.parent(id), Znode.name(node), Znode.state(node, acls.acl(Znode.acl(node)))));
    }

    private boolean isDone(int id) {
        BitSet page = done[id >>> ZnodeTable.PAGE_BITS];
        return page != null && page.get(id % ZnodeTable.PAGE_SIZE);
    }

    private void setDone(int id) {
        int page = id >>> ZnodeTable.PAGE_BITS;
        if (done[page] == null) {
            done[page] = new BitSet(ZnodeTable.PAGE_SIZE);
        }
        done[page].set(id % ZnodeTable.PAGE_SIZE);
    }
}
