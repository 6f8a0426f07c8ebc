package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.member.ExclusionReason;
import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.refusal.LimitReport;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;

/**
 * The state of a member at one moment, from which all admin responses are rendered.
 *
 * @param status the state that the loop owns
 * @param traffic the counters of the client port
 * @param shuttingDown whether the member has started a graceful shutdown
 * @param handedOverEpoch see {@link HandOverCommand#handedOverEpoch}
 * @param limits the refusals, and the limits that are nearly used up
 */
public record MemberView(
        Status status, Traffic traffic, boolean shuttingDown, long handedOverEpoch, LimitReport limits) {
    /** Creates the view of a member that is near no limit. */
    public MemberView(Status status, Traffic traffic, boolean shuttingDown, long handedOverEpoch) {
        this(status, traffic, shuttingDown, handedOverEpoch, new LimitReport());
    }

    /**
     * The counters of the client port. Totals count from the start of the process.
     *
     * @param connections open client connections
     * @param outstanding requests that have no reply yet
     * @param received requests received
     * @param sent replies and watch events sent
     * @param latencyNs the time from the arrival of a request until its reply
     */
    public record Traffic(int connections, int outstanding, long received, long sent, Histogram latencyNs) {}

    /** Returns whether the member is part of a quorum, and so takes admin commands. See also {@link #acceptsClients}. */
    public boolean isServing() {
        return status.peer().inSync() && status.peer().exclusion() == null;
    }

    /** Returns whether the member {@link #isServing}, and does not refuse clients because of a separate tree. */
    boolean acceptsClients() {
        return isServing() && separateTrees().isEmpty();
    }

    /**
     * Returns whether a four-letter word that needs a serving member gets its answer. Restart scripts wait for a mode in
     * {@code srvr} or {@code stat}, and must not get it from the process that they have stopped.
     */
    boolean answers(String word) {
        boolean awaitedByScripts = word.equals("srvr") || word.equals("stat");
        return (acceptsClients() || isReadOnly()) && !(shuttingDown && awaitedByScripts);
    }

    private List<Integer> separateTrees() {
        var lines = status.serverLines();
        return lines == null ? List.of() : lines.separateTrees();
    }

    /** Returns whether the member has no quorum and serves clients in read-only mode. */
    public boolean isReadOnly() {
        return status.readOnly();
    }

    boolean isLeader() {
        return status.peer().role() == PeerView.RoleName.LEADING;
    }

    /** Returns whether a leader has resynchronized the member while its vote still belongs to its previous disk. */
    boolean awaitsReadmission() {
        var identity = status.identity();
        return status.peer().epoch() > 0
                && status.quarantinedData() == null
                && status.peer().configuration().hasOtherIncarnation(identity.id(), identity.incarnation());
    }

    /** Returns, in one line, why the member does not serve or is about to stop serving. */
    public String notServingReason() {
        if (shuttingDown) {
            return "This member is shutting down";
        }
        var exclusion = status.peer().exclusion();
        if (exclusion != null) {
            return ExclusionReason.of(exclusion).message().replaceAll("\\s+", " ");
        }
        if (!separateTrees().isEmpty()) {
            return "Refusing clients: servers " + MemberIds.numbers(separateTrees())
                    + " in the config file have separate trees";
        }
        var lines = status.serverLines();
        if (lines != null && !lines.unlisted().refusedBy().isEmpty()) {
            return "Members " + MemberIds.numbers(lines.unlisted().refusedBy())
                    + " send no data to this server, because they do not list it. Run 'quorate status' for the next step";
        }
        if (status.peer().role() == PeerView.RoleName.BOOTSTRAPPING) {
            return "Waiting for voters "
                    + MemberIds.numbers(status.peer().configuration().voters())
                    + " to bootstrap the ensemble, or to rejoin it after a loss of data";
        }
        return "Not in sync with a quorum: " + role();
    }

    /**
     * Returns the number of transactions that a learner has not acknowledged. If its last acknowledgment is from an
     * earlier epoch, only the transactions of the latest epoch count.
     */
    long lag(PeerView.LearnerView learner) {
        long last = status.peer().lastLoggedZxid();
        long acked = learner.ackedZxid();
        return Zxid.epoch(last) == Zxid.epoch(acked) ? Math.max(0, last - acked) : Zxid.counter(last);
    }

    /** Returns the role as the metrics and the four-letter words report it. */
    public String role() {
        return switch (status.peer().role()) {
            case BOOTSTRAPPING -> "founding";
            case LOOKING -> "looking";
            case LEADING -> "leader";
            case FOLLOWING -> "follower";
            case OBSERVING -> "observer";
            case STOPPED -> "stopped";
        };
    }

    /** Returns ZooKeeper's server mode: the role, {@code read-only}, or {@code standalone} for an ensemble of one. */
    public String mode() {
        if (isReadOnly()) {
            return "read-only";
        }
        boolean alone = status.membership().voters().size() <= 1
                && status.membership().observers().isEmpty();
        return alone && isLeader() ? "standalone" : role();
    }
}
