package dev.quorate.ensemble.zab;

import dev.quorate.ensemble.zab.ForcedRecoveryResult.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member may force a recovery after the quorum is permanently lost, and appends the log entry that
 * makes it the only voter. It also decides whether quarantined data may be restored for a recovery.
 *
 * <p>Recovery may discard only the data of members that were declared lost. All other members must therefore be
 * connected, and none may have a newer history. Among members with equal histories only the highest id qualifies, so
 * concurrent requests cannot recover two members. An observer qualifies too, because its data came from a quorum.
 */
final class ForcedRecovery {
    /** A ballot that arrives this long after a request is taken to be newer than the request. */
    private static final long BALLOT_TRANSIT_MS = 500;

    /** With a longer heartbeat interval, a request could time out before the next ballot. */
    private static final long MAX_AWAITED_HEARTBEAT_MS = 3_000;

    private final Context context;
    private final List<Integer> lost;
    private final List<Integer> heard;
    private final Map<Integer, Message.Ballot> ballots;

    /**
     * @param lost ids of the members that were declared lost
     * @param heard ids of the members that are connected and have not timed out
     * @param ballots the ballots of the members that are also looking for a leader
     */
    ForcedRecovery(Context context, List<Integer> lost, List<Integer> heard, Map<Integer, Message.Ballot> ballots) {
        this.context = context;
        this.lost = lost;
        this.heard = heard;
        this.ballots = ballots;
    }

    /**
     * Returns a refusal if this member cannot recover regardless of which members are lost, otherwise null.
     *
     * @param holes the ranges that are still missing from its log
     */
    static @Nullable ForcedRecoveryResult checkEligibility(Context context, List<Hole> holes) {
        if (context.configuration().member(context.id()) == null) {
            return refused(
                    Reason.NOT_A_MEMBER,
                    "This server is not a member. Send the request to one of "
                            + context.configuration().all().stream()
                                    .map(ConfigMember::id)
                                    .toList()
                            + ". If all of them are lost, stop this server, save its tree with 'quorate backup"
                            + " --data-dir', and restore that");
        }
        // Log entries without a current epoch come from an interrupted resynchronization.
        if (context.history().lastZxid() == Zxid.NONE || context.epochs().current() == 0) {
            return refused(Reason.DAMAGED, "This member has no data to recover from. Try another member");
        }
        return !holes.stream().allMatch(Hole::isLastWrite)
                ? refused(
                        Reason.DAMAGED,
                        "The log of this member is damaged. Try another member, or restore an"
                                + " intact copy of the data directory")
                : null;
    }

    /**
     * Decides whether a member without data may restore its quarantined data. That requires a ballot from every
     * connected peer that shows no data. A peer that has sent no ballot may be following a leader. Log entries without
     * a current epoch come from an interrupted resynchronization and do not count as data.
     */
    static ForcedRecoveryResult decideRestore(Context context, Map<Integer, Message.Ballot> ballots) {
        boolean silent = false;
        for (Link link : context.links().all()) {
            Message.Ballot ballot = ballots.get(link.peer());
            if (ballot != null && ballot.currentEpoch() > 0) {
                return refused(
                        Reason.MEMBER_NEWER,
                        "Only quarantined data is available here, and member " + MemberIds.number(link.peer())
                                + " has data of its own."
                                + " Send the request to that member. If it cannot recover, stop it and declare it lost");
            }
            silent |= ballot == null;
        }
        return silent ? new ForcedRecoveryResult.Undecided() : new ForcedRecoveryResult.Restorable();
    }

    /**
     * Appends the log entry that makes this member the only voter, as the first of a new recovery generation. It takes
     * effect immediately. It is a single log entry, so a crash leaves either the old state or the new one.
     */
    static void begin(Context context, Payload payload, long timeMs) {
        History history = context.history();
        long epoch = RecoveryGeneration.firstEpochAfter(context.epochs().latestGeneration(), context);
        List<Entry> entries = List.of(new Entry(Zxid.of(epoch, 1), history.nextTimeMs(timeMs), payload));
        history.append(entries);
        context.emit(new Effect.Append(context.generation(), entries));
    }

    private static ForcedRecoveryResult refused(Reason reason, String error) {
        return new ForcedRecoveryResult.Refused(reason, error);
    }

    ForcedRecoveryResult decide(long requestedMs) {
        List<Integer> alive = lost.stream().filter(this::isAlive).toList();
        if (!alive.isEmpty()) {
            return refused(
                    Reason.MEMBER_ALIVE,
                    "Members " + MemberIds.numbers(alive) + " are not lost: they are connected to this"
                            + " member. Stop them first if their data is to be discarded");
        }
        if (context.configuration().isQuorum(this::mayCount)) {
            return refused(
                    Reason.QUORUM_LEFT,
                    "The voters that are not declared lost are enough for a quorum. If they have their data, start"
                            + " them, and they will elect a leader. If it is permanently gone, declare them lost");
        }
        List<ConfigMember> survivors = context.configuration().all().stream()
                .filter(member -> member.id() != context.id() && !lost.contains(member.id()))
                .toList();
        List<Integer> missing = survivors.stream()
                .map(ConfigMember::id)
                .filter(id -> !heard.contains(id))
                .toList();
        if (!missing.isEmpty()) {
            return refused(
                    Reason.MEMBER_MISSING,
                    "Members " + MemberIds.numbers(missing) + " are not connected to this member and may"
                            + " have newer data. Start them, or declare them lost");
        }
        return compareHistories(survivors, requestedMs);
    }

    /** Returns whether a member that was declared lost is connected. Another disk under its id does not count. */
    private boolean isAlive(int id) {
        ConfigMember member = context.configuration().member(id);
        return member != null && heard.contains(id) && !hasOtherDisk(member.id(), member.incarnation());
    }

    private boolean hasOtherDisk(int id, long incarnation) {
        Link link = context.links().get(id);
        return link != null && incarnation != 0 && link.info().incarnation() != incarnation;
    }

    /** Returns whether a voter could still be part of a quorum. This member cannot if it is superseded. */
    private boolean mayCount(int id, long incarnation) {
        return id == context.id()
                ? context.isSelf(id, incarnation) && !context.epochs().isSuperseded()
                : !lost.contains(id) && !hasOtherDisk(id, incarnation);
    }

    private ForcedRecoveryResult compareHistories(List<ConfigMember> survivors, long requestedMs) {
        Vote own = context.epochs().ownVote();
        for (ConfigMember member : survivors) {
            Message.Ballot ballot = ballots.get(member.id());
            if (ballot == null || ballot.viable()) {
                return new ForcedRecoveryResult.Undecided(); // That member may have a leader, or become one.
            }
            if (own.compareTo(new Vote(ballot.currentEpoch(), ballot.lastZxid(), member.id())) < 0) {
                return refused(
                        Reason.MEMBER_NEWER,
                        "Member " + MemberIds.number(member.id()) + " has data up to "
                                + Zxid.text(ballot.lastZxid()) + ", and this member up to "
                                + Zxid.text(own.lastZxid()) + ". Recovery uses the newest data, and the highest"
                                + " id breaks a tie. Send the request to that member. If it cannot recover, stop it and"
                                + " declare it lost");
            }
        }
        return survivors.stream().anyMatch(member -> awaitsBallot(member.id(), requestedMs))
                ? new ForcedRecoveryResult.Undecided()
                : new ForcedRecoveryResult.Possible(recoveredConfiguration(survivors));
    }

    /**
     * A survivor may have followed a lost member since its last ballot, and then fallen silent. One that still responds
     * has renewed or withdrawn that ballot.
     */
    private boolean awaitsBallot(int id, long requestedMs) {
        Link link = Objects.requireNonNull(context.links().get(id));
        return link.heardMs() - requestedMs <= BALLOT_TRANSIT_MS
                && context.settings().heartbeatMs() <= MAX_AWAITED_HEARTBEAT_MS;
    }

    private Configuration recoveredConfiguration(List<ConfigMember> survivors) {
        Configuration current = context.configuration();
        List<ConfigMember> members = new ArrayList<>();
        for (ConfigMember member : survivors) {
            members.add(new ConfigMember(member.id(), 0, false, member.address()));
        }
        ConfigMember self = current.member(context.id());
        String address = self == null ? "" : self.address();
        members.add(new ConfigMember(context.id(), context.settings().incarnation(), true, address));
        return new Configuration(current.version(), current.level(), current.highestId(), members, null);
    }
}
