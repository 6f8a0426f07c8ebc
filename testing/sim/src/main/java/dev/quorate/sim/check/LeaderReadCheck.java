package dev.quorate.sim.check;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Checks that a read on the leader shows everything of its epoch that any member had committed when the read arrived.
 * The rule holds if the leader keeps its quorum until it answers, and answers within a peer timeout. A deposed leader
 * cannot know that its successor has committed its last proposals.
 *
 * <p>The leader may answer from an older tree if that makes no difference. The check therefore compares the answer
 * with that of its own tree, which has all committed transactions.
 */
public final class LeaderReadCheck {
    private static final ReadLimits LIMITS = new ReadLimits(Integer.MAX_VALUE, 0);

    /**
     * A read that arrived while a follower was ahead of the leader.
     *
     * @param untilMs the uptime of the leader from which the rule no longer holds
     */
    private record Read(int member, Object connection, int xid, long zxid, Object expected, long untilMs) {}

    private final List<Entry> committed;
    private final DataTree newest = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
    private final List<Read> open = new ArrayList<>();
    private int applied;
    private int checked;
    /** The epoch in which the last transaction was committed, which may be later than that of its zxid. */
    private long newestCommitEpoch;

    /** @param committed a live view of the committed transactions */
    LeaderReadCheck(List<Entry> committed) {
        this.committed = committed;
    }

    /** The number of answered reads that arrived while a follower was ahead of the leader. */
    public int checked() {
        return checked;
    }

    void onCommit(long epoch) {
        newestCommitEpoch = epoch;
    }

    /** Records a read that a member is about to receive. */
    public void onRead(Status status, Object connection, int xid, Request.ReadOp read, int peerTimeoutMs) {
        long zxid = committed.isEmpty() ? Zxid.NONE : committed.getLast().zxid();
        if (!leads(status)
                || Zxid.epoch(zxid) != status.peer().epoch()
                || newestCommitEpoch > status.peer().epoch()
                || zxid <= status.tree().appliedZxid()) {
            return;
        }
        for (; applied < committed.size(); applied++) {
            Entry entry = committed.get(applied);
            newest.apply(entry.zxid(), entry.timeMs(), SessionCheck.decode(entry));
        }
        Request.Read withoutWatch = switch (read) {
            case Request.Exists exists -> new Request.Exists(read.path(), false);
            case Request.GetData get -> new Request.GetData(read.path(), false);
            case Request.GetChildren get -> new Request.GetChildren(read.path(), false, get.withStat());
        };
        Object expected = comparable(newest.read(withoutWatch, Caller.ENSEMBLE, LIMITS));
        Status.MemberInfo member = status.identity();
        open.add(new Read(member.id(), connection, xid, zxid, expected, member.uptimeMs() + peerTimeoutMs));
    }

    /** Forgets the reads of a member that has lost its quorum or its role. */
    public void afterInput(int member, Supplier<Status> status) {
        open.removeIf(read -> read.member == member && !isBound(read, status.get()));
    }

    public void onReply(int member, Object connection, int xid, long zxid, Response response, Supplier<Status> status) {
        afterInput(member, status);
        for (Read read : open) {
            if (read.connection.equals(connection) && read.xid == xid) {
                checked++;
                // The check reads as the superuser, so a refusal says nothing.
                boolean refused = response.error() != ErrorCode.OK && response.error() != ErrorCode.NO_NODE;
                InvariantViolation.unless(
                        zxid >= read.zxid || refused || comparable(response).equals(read.expected),
                        () -> "Leader %d answered a stale read at %s although %s was committed: %s instead of %s"
                                .formatted(
                                        member,
                                        Zxid.text(zxid),
                                        Zxid.text(read.zxid),
                                        comparable(response),
                                        read.expected));
                open.remove(read);
                return;
            }
        }
    }

    private static boolean isBound(Read read, Status status) {
        return leads(status) && status.identity().uptimeMs() < read.untilMs;
    }

    private static boolean leads(Status status) {
        return status.peer().role() == PeerView.RoleName.LEADING
                && status.peer().inSync();
    }

    /** Members list children in different orders. */
    private static Object comparable(Response response) {
        return switch (response) {
            case Response.Children children ->
                children.names().list().stream().sorted().toList();
            case Response.ChildrenWithStat children -> children.stat();
            default -> response;
        };
    }
}
