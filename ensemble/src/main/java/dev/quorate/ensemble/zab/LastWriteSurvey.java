package dev.quorate.ensemble.zab;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how much of a damaged last write is intact on other voters. What none of them has, this member may give up.
 *
 * <p>An empty answer to a {@link Message.Fetch} is not enough, because a voter may hold the write in a snapshot. Its
 * ballot shows that. The ballot of a damaged voter overstates what it holds, and its own fetch shows how much is intact.
 */
final class LastWriteSurvey {
    private final Context context;
    private final Map<Integer, Message.Ballot> ballots;
    /** The peers that have answered on their current link that they cannot send the next missing log entry. */
    private final TreeSet<Integer> answeredPeers = new TreeSet<>();

    private final TreeMap<Integer, PeerDamage> damagedPeers = new TreeMap<>();
    /** The latest configuration among the fetched log entries. Its voters may have those that follow. */
    private @Nullable Configuration fetchedConfiguration;

    /** A peer was intact only up to {@code intactZxid} while it reported this history. */
    private record PeerDamage(long currentEpoch, long lastZxid, long intactZxid) {}

    /** @param ballots a live view of the latest ballot of each looking peer */
    LastWriteSurvey(Context context, Map<Integer, Message.Ballot> ballots) {
        this.context = context;
        this.ballots = ballots;
    }

    void onEmptyAnswer(int peer) {
        answeredPeers.add(peer);
    }

    void onPeerFetch(int peer, Message.Fetch fetch) {
        Message.Ballot ballot = ballots.get(peer);
        if (ballot != null) {
            damagedPeers.put(peer, new PeerDamage(ballot.currentEpoch(), ballot.lastZxid(), fetch.afterZxid()));
        }
    }

    void onLinkDown(int peer) {
        answeredPeers.remove(peer);
        damagedPeers.remove(peer);
    }

    void onFetched(List<Entry> entries) {
        answeredPeers.clear();
        for (Entry entry : entries) {
            Configuration found = context.settings().configurations().of(entry);
            if (found != null) {
                fetchedConfiguration = found;
            }
        }
    }

    /** Storage has discarded all that was fetched. */
    void onRejected() {
        fetchedConfiguration = null;
    }

    /** Returns the ids of the other voters, on both sides of a joint configuration. */
    List<Integer> otherVoters() {
        Configuration latest = fetchedConfiguration == null ? context.configuration() : fetchedConfiguration;
        TreeSet<Integer> ids = new TreeSet<>(latest.voters());
        List<ConfigMember> next = latest.next();
        if (next != null) {
            next.stream().filter(ConfigMember::voter).forEach(member -> ids.add(member.id()));
        }
        ids.remove(context.id());
        return List.copyOf(ids);
    }

    /**
     * Returns the highest zxid that another voter holds intact, or nothing until all have answered. Log entries before
     * this member's current epoch do not count, because they are no part of the write.
     */
    OptionalLong highestIntactZxid() {
        long highest = Zxid.NONE;
        for (int voter : otherVoters()) {
            Message.Ballot ballot = ballots.get(voter);
            if (ballot == null || !answeredPeers.contains(voter)) {
                return OptionalLong.empty();
            }
            long zxid = intactZxid(ballot, damagedPeers.get(voter));
            if (Zxid.epoch(zxid) >= context.epochs().current()) {
                highest = Math.max(highest, zxid);
            }
        }
        return OptionalLong.of(highest);
    }

    private static long intactZxid(Message.Ballot ballot, @Nullable PeerDamage damage) {
        return damage != null
                        && !ballot.viable()
                        && ballot.currentEpoch() == damage.currentEpoch
                        && ballot.lastZxid() == damage.lastZxid
                ? damage.intactZxid
                : ballot.lastZxid();
    }
}
