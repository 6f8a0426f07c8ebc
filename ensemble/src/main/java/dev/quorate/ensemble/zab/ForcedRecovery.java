package dev.quorate.ensemble.zab;

import dev.quorate.ensemble.zab.ForcedRecoveryResult.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a member that finds no leader may go on alone. Nobody's data may be given up by that who was not
 * named as lost: so all others have to be linked, and none may have more than this one. Of those that have the same only
 * one may do it, however many are asked. Whether it had a vote does not matter: what an observer has came from a quorum.
 */
final class ForcedRecovery {
    private final Context context;
    private final List<Integer> lost;
    private final List<Integer> heard;
    private final Map<Integer, Message.Ballot> ballots;

    /**
     * @param lost ids of those whose data is given up
     * @param heard ids of the members that are linked and not silent
     * @param ballots of those that look for a leader, too
     */
    ForcedRecovery(Context context, List<Integer> lost, List<Integer> heard, Map<Integer, Message.Ballot> ballots) {
        this.context = context;
        this.lost = lost;
        this.heard = heard;
        this.ballots = ballots;
    }

    /** Why this member can never do it, whoever else is lost; null when it may. */
    static @Nullable ForcedRecoveryResult unfit(Context context) {
        if (context.configuration().member(context.id()) == null) {
            return refused(Reason.NOT_A_MEMBER, "this one is no member: ask one of "
                    + context.configuration().all().stream().map(ConfigMember::id).toList());
        }
        // Entries without an epoch are the beginning of a refill that broke off.
        if (context.history().lastZxid() == Zxid.NONE || context.currentEpoch() == 0) {
            return refused(Reason.DAMAGED, "this member has no data to go on with: ask another one");
        }
        return context.history().isDamaged()
                ? refused(Reason.DAMAGED, "the log of this member is damaged: ask another one, or put back an intact"
                        + " copy of the data folder")
                : null;
    }

    /**
     * Whether a member without data may take up what it had set aside. Whoever is linked was told of the founding, and
     * says in a ballot what it has; who says nothing may follow a leader. Entries without an epoch are no data: they are
     * the beginning of a refill that broke off.
     */
    static ForcedRecoveryResult restoration(Context context, Map<Integer, Message.Ballot> ballots) {
        boolean silent = false;
        for (Link link : context.links()) {
            Message.Ballot ballot = ballots.get(link.peer());
            if (ballot != null && ballot.currentEpoch() > 0) {
                return refused(Reason.MEMBER_NEWER,
                        "member " + link.peer() + " has data, and this one only what was set"
                                + " aside: ask that one; or stop it and name it as lost, too, if it can't go on");
            }
            silent |= ballot == null;
        }
        return silent ? new ForcedRecoveryResult.Undecided() : new ForcedRecoveryResult.Restorable();
    }

    private static ForcedRecoveryResult refused(Reason reason, String error) {
        return new ForcedRecoveryResult.Refused(reason, error);
    }

    ForcedRecoveryResult decide() {
        List<Integer> alive = lost.stream().filter(this::isAlive).toList();
        if (!alive.isEmpty()) {
            return refused(Reason.MEMBER_ALIVE, "members " + alive + " are not lost, they are linked to this one: stop"
                    + " them first if their data is to be given up");
        }
        if (context.configuration().isQuorum(this::mayCount)) {
            return refused(Reason.QUORUM_LEFT, "a quorum is left: start its members, and they go on by themselves; or"
                    + " name those as lost whose data is gone for good");
        }
        List<ConfigMember> left = context.configuration().all().stream()
                .filter(member -> member.id() != context.id() && !lost.contains(member.id())).toList();
        List<Integer> missing = left.stream().map(ConfigMember::id).filter(id -> !heard.contains(id)).toList();
        if (!missing.isEmpty()) {
            return refused(Reason.MEMBER_MISSING, "members " + missing + " are not linked to this one, and may have"
                    + " more recent data: start them, or name them as lost, too");
        }
        return compare(left);
    }

    /** Whether the disk that is to be given up is there; another one under its id means that it is gone. */
    private boolean isAlive(int id) {
        ConfigMember member = context.configuration().member(id);
        return member != null && heard.contains(id) && !hasOtherDisk(member.id(), member.incarnation());
    }

    private boolean hasOtherDisk(int id, long incarnation) {
        Link link = context.link(id);
        return link != null && incarnation != 0 && link.info().incarnation() != incarnation;
    }

    /** Whether a voter may still be part of a quorum. One that the ensemble went on without is not, even this one. */
    private boolean mayCount(int id, long incarnation) {
        return id == context.id()
                ? context.isSelf(id, incarnation) && !context.isOutlived()
                : !lost.contains(id) && !hasOtherDisk(id, incarnation);
    }

    private ForcedRecoveryResult compare(List<ConfigMember> left) {
        for (ConfigMember member : left) {
            Message.Ballot ballot = ballots.get(member.id());
            if (ballot == null || ballot.viable()) {
                return new ForcedRecoveryResult.Undecided(); // it may have a leader, or become one
            }
            if (context.ownVote().compareTo(new Vote(ballot.currentEpoch(), ballot.lastZxid(), member.id())) < 0) {
                return refused(Reason.MEMBER_NEWER, "member " + member.id() + " has data up to "
                        + Zxid.text(ballot.lastZxid()) + ", this one up to " + Zxid.text(context.ownVote().lastZxid())
                        + ", and the most recent one goes on, of equals that with the highest id: ask that one; or stop"
                        + " it and name it as lost, too, if it can't go on");
            }
        }
        return new ForcedRecoveryResult.Possible(next(left));
    }

    private Configuration next(List<ConfigMember> left) {
        Configuration present = context.configuration();
        List<ConfigMember> members = new ArrayList<>();
        for (ConfigMember member : left) {
            members.add(new ConfigMember(member.id(), 0, false, member.address()));
        }
        ConfigMember self = present.member(context.id());
        String address = self == null ? "" : self.address();
        members.add(new ConfigMember(context.id(), context.settings().incarnation(), true, address));
        return new Configuration(present.version(), present.level(), present.highestId(), members, null);
    }
}
