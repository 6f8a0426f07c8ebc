package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.MigrationReport;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.QuotaViolation;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotSink;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantUsage;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.WatchSink;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.zab.Configuration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine: the znodes and sessions, plus this member's local watches. Not thread-safe; confined to
 * the event loop.
 */
public final class DataTree {
    private static final List<String> SYSTEM_PATHS =
            List.of(ZnodePaths.ROOT, ZnodePaths.ZOOKEEPER, ZnodePaths.CONFIG, ZnodePaths.QUOTA);

    private final TreeState state;
    private final FeatureLevels levels;
    private final WatchManager watches;
    private final QuotaRules quotas;
    private final TxnApplier applier;
    private final ReadProcessor reads;
    private final UpcomingChanges upcoming;
    private @Nullable RuntimeException fault;

    /** Creates a tree that has only the system znodes and awaits the bootstrap transaction. */
    public DataTree(WatchSink watchSink, FeatureLevels levels) {
        this(new TreeState(), watchSink, levels);
        TxnApplier.createSystemZnodes(state);
    }

    DataTree(TreeState state, WatchSink watchSink, FeatureLevels levels) {
        this.state = state;
        this.levels = levels;
        watches = new WatchManager(watchSink);
        watches.setTenants(tenants());
        quotas = new QuotaRules(state);
        applier = new TxnApplier(state, watches, quotas);
        reads = new ReadProcessor(state, watches);
        upcoming = new UpcomingChanges(state);
    }

    /**
     * Applies a committed transaction. Every transaction has an outcome, and a failed one changes only the origin
     * table. Watch events reach the sink before this method returns.
     *
     * @param zxid must be greater than {@link #lastZxid()}
     * @param timeMs the transaction's time, which can be earlier than the previous one's
     * @throws IllegalStateException if the zxid does not increase
     * @throws UnknownFeatureLevelException if the transaction sets a feature level that this build does not support
     */
    public Outcome apply(long zxid, long timeMs, Txn txn) {
        return apply(zxid, timeMs, txn, (violator, violation) -> {});
    }

    /** @param overQuota is told if the transaction exceeds a quota, which need not make it fail */
    public Outcome apply(long zxid, long timeMs, Txn txn, BiConsumer<Txn, QuotaViolation> overQuota) {
        if (zxid <= state.lastZxid) {
            throw new IllegalStateException("Transaction 0x" + Long.toHexString(zxid)
                    + " is not after the last applied 0x" + Long.toHexString(state.lastZxid));
        }
        levels.check(txn.command());
        state.lastZxid = zxid;
        state.lastTimeMs = timeMs;

        if (!state.origins.admit(txn.origin(), txn.seq())) {
            return new Outcome.Skipped();
        }
        Outcome outcome = execute(txn);
        QuotaViolation violation = quotas.takeViolation();
        if (violation != null) {
            overQuota.accept(txn, violation);
        }
        if (outcome instanceof Outcome.Failed
                || outcome instanceof Outcome.MultiFailed
                || outcome instanceof Outcome.MigrationRefused
                || outcome instanceof Outcome.TenantRefused) {
            state.undo();
            watches.discardChanges();
        } else {
            state.commit();
            watches.fireChanges(zxid);
        }
        if (outcome instanceof Outcome.SessionClosed closed) {
            watches.removeSession(closed.sessionId());
        } else if (outcome instanceof Outcome.TenantChanged) {
            watches.setTenants(tenants()); // after the events, which must not reveal the znodes of a deleted tenant
        }
        return outcome;
    }

    private Outcome execute(Txn txn) {
        if (!state.hasLevel(txn.requiredLevel())) {
            return new Outcome.Failed(ErrorCode.UNIMPLEMENTED);
        }
        try {
            long bytesBefore = state.sizeBytes();
            Outcome outcome = state.tenants.enforce(txn.command(), applier.apply(txn));
            return state.sizeLimit.enforce(txn.command(), outcome, bytesBefore);
        } catch (RuntimeException e) {
            fault = e;
            return new Outcome.Failed(ErrorCode.SYSTEM_ERROR);
        }
    }

    /** Returns and clears the exception that last made {@link #apply} return SYSTEM_ERROR, so that it can be logged. */
    public @Nullable RuntimeException takeFault() {
        RuntimeException taken = fault;
        fault = null;
        return taken;
    }

    /**
     * Answers a read from the current state. Events that a SetWatches has missed reach the sink before this method
     * returns.
     *
     * @param limits an oversized reply fails with {@link ErrorCode#MARSHALLING_ERROR}, and too many watches fail with
     *     {@link ErrorCode#SYSTEM_ERROR}; a failed SetWatches may have been partly executed
     */
    public Response read(Request.Read request, Caller caller, ReadLimits limits) {

        return reads.answer(request, caller, limits);
    }

    /**
     * Does a slice of the work for a multiRead, and returns true once {@link #read} has little left to do. Transactions
     * may be applied between the calls. One read is prepared at a time, so another one replaces it.
     */
    public boolean prepareRead(Request.MultiRead request, Caller caller, ReadLimits limits) {
        return reads.prepare(request, caller, limits);
    }

    /** Frees what {@link #prepareRead} has collected. */
    public void abandonPreparedRead() {
        state.slicedRead = null;
    }

    /** Returns what the transactions that are logged and not applied yet may change. */
    public UpcomingChanges upcoming() {
        return upcoming;
    }

    /** Returns the approximate size that the reply would have now. */
    public long estimateReplyBytes(Request.Read request, Caller caller) {
        return reads.estimate(request, caller);
    }

    /** Returns true if the password cannot belong to this session id. This works without knowing the session. */
    public boolean isWrongPassword(long sessionId, Bytes password) {
        return level() > 0 && !state.sessions.isValidPassword(sessionId, password);
    }

    /** Updates a session's identities after it has authenticated. They decide which watch events it may receive, so this may fire events that were hidden from it. */
    public void updateIdentities(Caller caller) {
        watches.updateIdentities(caller);
        reads.onAuthenticated(caller);
    }

    /** Removes the watches of a session whose connection to this member has closed. */
    public void removeWatches(long sessionId) {
        watches.removeSession(sessionId);
    }

    /** Frees up to {@code atMost} data watches and as many child watches of removed sessions. Returns whether more are left. */
    public boolean purgeRemovedWatches(int atMost) {
        return watches.purgeRemoved(atMost);
    }

    /** Returns the form in which this member submits a request. */
    public Submission submission(Caller caller, Command command) {
        return Submission.of(state, caller, command);
    }

    /** Returns the result of a request whose submission {@link Submission#needsAnswer}, and was the last one applied. */
    public Outcome answer(Caller caller, Command requested, Outcome outcome) {
        return new SystemWrites(state, caller).answer(requested, outcome);
    }

    /** Returns the last applied zxid, which replies report as the server's zxid. */
    public long lastZxid() {
        return state.lastZxid;
    }

    public long lastTimeMs() {
        return state.lastTimeMs;
    }

    /** Returns the current feature level; 0 before bootstrap. */
    public int level() {
        return state.level();
    }

    /** Returns true if the current feature level is at least {@code level}. Level 1 also applies before bootstrap. */
    public boolean hasLevel(int level) {
        return state.hasLevel(level);
    }

    /** Returns the cluster id; empty before bootstrap. */
    public String clusterId() {
        return state.clusterId;
    }

    /** Returns the zxid of the transaction that last set {@code /zookeeper/config}. */
    public long configVersion() {
        return state.configVersion();
    }

    /** Returns the membership as of the last applied transaction; null before bootstrap. */
    public @Nullable Membership membership() {
        return state.membership;
    }

    /** Returns the configuration as of the last applied transaction; null before bootstrap. */
    public @Nullable Configuration configuration() {
        return state.membership == null ? null : state.membership.configuration();
    }

    /** Gives the configuration a bootstrap's version. It is no transaction, so no member may have this tree yet. */
    public void resetConfigurationVersion() {
        applier.resetConfigurationVersion();
    }

    /** Returns a hash of the replicated state. It is equal on all members at the same zxid. */
    public long digest() {
        return state.digest();
    }

    /** Returns a hash of the sessions, and of all znodes but {@code /zookeeper/config}. It takes constant time. */
    public long contentDigest() {
        return state.contentDigest();
    }

    /** Returns whether a znode outside {@code /zookeeper} denies anything to any client. It takes constant time. */
    public boolean hasRestrictiveAcl() {
        return state.hasRestrictiveAcl();
    }

    public Tenants tenants() {
        return state.tenants.tenants();
    }

    /** @param tenant one of the current {@link #tenants} */
    public TenantUsage usage(Tenant tenant) {
        return state.tenants.usage(tenant, watches.count(tenant));
    }

    public Migration migration() {
        return state.migration;
    }

    public MigrationReport migrationReport() {
        return state.migrationReport();
    }

    public int znodeCount() {
        return state.znodes.count();
    }

    public int ephemeralCount() {
        return state.sessions.ephemeralCount();
    }

    public int watchCount() {
        return watches.size();
    }

    /** Returns the size of all watches, as {@link ReadLimits#maxMemberWatchBytes} counts it. */
    public long watchBytes() {
        return watches.heapBytes();
    }

    /** Returns the total bytes of znode names and data. */
    public long approximateDataSize() {
        return state.contentBytes();
    }

    /** Returns the estimated heap use of the znodes, ACLs and sessions, to which the size limit applies. */
    public long sizeBytes() {
        return state.sizeBytes();
    }

    public SizeLimit sizeLimit() {
        return state.sizeLimit;
    }

    public int sessionCount() {
        return state.sessions.size();
    }

    /** Returns whether no client or administrator has ever changed the content. Sessions and failed writes do not count. */
    public boolean isUnused() {
        return holdsNoData()
                && tenants().version() == 0
                && SYSTEM_PATHS.stream().allMatch(path -> systemZnode(path).pzxid() == 0);
    }

    /** Returns whether there is no tenant or migration, and only the system znodes, with their initial data and ACLs. */
    public boolean holdsNoData() {
        return znodeCount() == TreeState.SYSTEM_ZNODES
                && tenants().isEmpty()
                && migration().equals(Migration.NONE)
                && SYSTEM_PATHS.stream().allMatch(this::isUnchanged);
    }

    private boolean isUnchanged(String systemPath) {
        var znode = znodes().find(systemPath);
        long initialMzxid = systemPath.equals(ZnodePaths.CONFIG) ? configVersion() : 0;
        return znode != null
                && znode.state().mzxid() == initialMzxid
                && znode.state().aversion() == 0;
    }

    private ZnodeState systemZnode(String path) {
        return Objects.requireNonNull(znodes().find(path)).state();
    }

    public @Nullable Session session(long sessionId) {
        return state.sessions.get(sessionId);
    }

    public TreeListings listings() {
        return new TreeListings(state.sessions, watches.dataWatches(), watches.childWatches());
    }

    /** Returns a view that is valid until the next transaction. */
    public ZnodeView znodes() {
        return new ZnodeView(state.znodes, state.acls);
    }

    /** Returns all sessions, sorted by id. */
    public List<Session> sessions() {
        return state.sessions.all();
    }

    /** Returns the last applied sequence number of a member, or null if it has never submitted a transaction. */
    public @Nullable OriginSeq origin(int memberId) {
        return state.origins.get(memberId);
    }

    /** Returns the paths of up to {@code limit} znodes of this kind, those that have waited longest first. */
    public List<String> reapable(Reapable kind, long timeMs, int limit) {
        return reapableIds(kind, timeMs).limit(limit).map(state.znodes::path).toList();
    }

    /** Counts what {@link #reapable} selects. Except for emptied containers, it visits each znode. */
    public long countReapable(Reapable kind, long timeMs) {
        return reapableIds(kind, timeMs).count();
    }

    private Stream<Integer> reapableIds(Reapable kind, long timeMs) {
        return switch (kind) {
            case EMPTIED_CONTAINER -> state.containers.emptied();
            case UNUSED_CONTAINER -> state.containers.neverUsed(state.znodes, timeMs);
            case EXPIRED_TTL -> state.ttls.expired(state.znodes, timeMs);
        };
    }

    /**
     * Starts a snapshot of the current state. {@link #continueSnapshot} emits it in slices. Transactions may be applied
     * between slices; they first emit the znodes that they are about to change.
     */
    public void startSnapshot(SnapshotSink sink) {
        if (state.snapshot != null) {
            throw new IllegalStateException("A snapshot is already in progress");
        }
        state.snapshot = new SnapshotWalk(state, sink);
    }

    /**
     * Emits about {@code budget} records of the snapshot.
     *
     * @return true if the snapshot is complete
     */
    public boolean continueSnapshot(int budget) {
        SnapshotWalk snapshot = state.snapshot;
        if (snapshot == null) {
            throw new IllegalStateException("No snapshot is in progress");
        }
        boolean complete = snapshot.walk(budget);
        if (complete) {
            state.snapshot = null;
        }
        return complete;
    }

    /** Returns whether a migration has discarded the znodes, and only the snapshot in progress keeps them in memory. */
    public boolean snapshotHoldsDiscardedZnodes() {
        return state.snapshot != null && state.snapshot.isDetached();
    }

    /** Abandons the snapshot in progress, if any. */
    public void abandonSnapshot() {
        state.snapshot = null;
    }
}
