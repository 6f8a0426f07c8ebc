package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated limit on the size of the tree. Each member announces in a transaction how large a tree it can hold,
 * and the smallest size among the voters is the limit. So the limit follows changes of heaps and of voters, and all
 * members refuse the same writes. No member announces a size at feature level 1.
 */
public final class SizeLimit {
    /** Stands for no limit. */
    public static final long NONE = 0;

    /** Sessions are admitted to a full tree, until they alone occupy this fraction of the limit. */
    private static final int SESSION_SHARE_DIVISOR = 4;
    /** This many sessions are admitted under any limit, so that a client can connect and delete znodes. */
    private static final int MIN_SESSIONS = 10_000;
    /** How far a multi may exceed the limit between its operations. Changing it needs a new feature level. */
    private static final long MULTI_MARGIN_BYTES = 8 << 20;

    private final TreeState state;
    /** The announced sizes by member id. None of them is {@link #NONE}. */
    private final TreeMap<Integer, Long> announced = new TreeMap<>();

    private long digest;

    /** The configuration for which {@link #limitBytes} was computed; null if it must be computed again. */
    private @Nullable Configuration computedFor;

    private long limitBytes = NONE;

    SizeLimit(TreeState state) {
        this.state = state;
    }

    /** Returns the limit in force, or {@link #NONE}. During a reconfig, the old and the new voters count. */
    public long bytes() {
        if (announced.isEmpty() || state.membership == null) {
            return NONE;
        }
        Configuration configuration = state.membership.configuration();
        if (!configuration.equals(computedFor)) {
            computedFor = configuration;
            limitBytes = ofVoters(configuration.members());
            if (configuration.next() != null) {
                limitBytes = smaller(limitBytes, ofVoters(configuration.next()));
            }
        }
        return limitBytes;
    }

    private long ofVoters(List<ConfigMember> members) {
        long smallest = NONE;
        for (ConfigMember member : members) {
            if (member.voter()) {
                smallest = smaller(smallest, announcedBy(member.id()));
            }
        }
        return smallest;
    }

    /** Returns the stricter of two limits, each of which may be {@link #NONE}. */
    public static long smaller(long oneBytes, long otherBytes) {
        return oneBytes == NONE || otherBytes == NONE ? Math.max(oneBytes, otherBytes) : Math.min(oneBytes, otherBytes);
    }

    /** Returns the size that a member last announced, or {@link #NONE}. */
    public long announcedBy(int memberId) {
        return announced.getOrDefault(memberId, NONE);
    }

    /** Returns the number of open sessions at which new ones are refused. */
    public long maxSessions() {
        long limit = bytes();
        return limit == NONE
                ? Long.MAX_VALUE
                : Math.max(MIN_SESSIONS, limit / SESSION_SHARE_DIVISOR / HeapEstimate.SESSION_BYTES);
    }

    /** Records a member's size, and forgets the sizes of removed members. */
    Outcome announce(int memberId, long bytes) {
        if (bytes < 0 || state.membership == null) {
            return new Outcome.Failed(ErrorCode.BAD_ARGUMENTS);
        }
        Configuration configuration = state.membership.configuration();
        announced.keySet().removeIf(configuration::hasRemoved);
        put(memberId, bytes);
        return new Outcome.Checked();
    }

    void put(int memberId, long bytes) {
        if (bytes == NONE) {
            announced.remove(memberId);
        } else {
            announced.put(memberId, bytes);
        }
        computedFor = null;
        digest = 0;
        announced.forEach((id, size) -> digest += Hash.mix(Hash.mix(Hash.ROOT, id), size));
    }

    /** Is 0 while no size is announced. */
    long digest() {
        return digest;
    }

    List<SnapshotRecord.SizeLimitRow> rows() {
        List<SnapshotRecord.SizeLimitRow> rows = new ArrayList<>();
        announced.forEach((id, size) -> rows.add(new SnapshotRecord.SizeLimitRow(id, size)));
        return rows;
    }

    boolean admitsSession() {
        return state.sessions.size() < maxSessions();
    }

    /**
     * Returns the final outcome of an executed command. A write that has grown the tree to more than the limit fails,
     * and the caller rolls it back. Only the net growth of a multi counts.
     *
     * @param bytesBefore the size of the tree before the command
     */
    Outcome enforce(Command command, Outcome outcome, long bytesBefore) {
        long bytesAfter = state.sizeBytes();
        if (bytesAfter <= bytesBefore || outcome instanceof Outcome.Failed || outcome instanceof Outcome.MultiFailed) {
            return outcome;
        }
        long limit = bytes();
        if (limit == NONE || bytesAfter <= limit || !command.mayGrowData()) {
            return outcome;
        }
        return refuse(command, bytesBefore);
    }

    /**
     * Returns true if a multi must stop before its last operation. A short create can expand {@code auth} to a long
     * ACL, so the request size does not bound the heap that a multi needs.
     *
     * @param bytesBefore the size of the tree before the multi, which may already be above the limit
     */
    boolean exceedsMultiMargin(long bytesBefore) {
        long bytesWithoutMargin = state.sizeBytes() + state.acls.releasedBytes() - MULTI_MARGIN_BYTES;
        if (bytesWithoutMargin <= bytesBefore) {
            return false;
        }
        long limit = bytes();
        return limit != NONE && bytesWithoutMargin > limit;
    }

    /** Fails a command that may grow the tree. */
    Outcome refuse(Command command, long bytesBefore) {
        return quotaExceeded(command, new Refusal.TreeTooLarge(bytesBefore, bytes()));
    }

    /** A multi fails at its first operation that may grow the tree. */
    static Outcome quotaExceeded(Command command, Refusal refusal) {
        var failure = new Outcome.Failed(ErrorCode.QUOTA_EXCEEDED, refusal);
        if (!(command instanceof Command.Multi multi)) {
            return failure;
        }
        int first = 0;
        while (!multi.ops().get(first).mayGrowData()) {
            first++;
        }
        return TxnApplier.multiFailed(multi.ops().size(), first, failure);
    }
}
