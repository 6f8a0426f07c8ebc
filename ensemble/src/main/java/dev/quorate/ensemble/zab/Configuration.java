package dev.quorate.ensemble.zab;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of the ensemble, and the quorum arithmetic on which every decision is based.
 *
 * <p>A configuration takes effect on a member as soon as its log entry is in that member's history, committed or not.
 * It is reverted if that entry is truncated. A change passes through a <em>joint</em> configuration, in which every
 * decision needs a quorum of the old members and a quorum of the new ones (Ongaro and Ousterhout, "In Search of an
 * Understandable Consensus Algorithm", extended version, section 6).
 *
 * @param version the zxid of the log entry that set {@code members}; 0 before the first log entry
 * @param level the feature level in effect with this configuration; 0 before the first log entry
 * @param highestId the highest member id ever assigned
 * @param members ascending by id, with at least one voter
 * @param next the new members in the same form; null unless the configuration is joint
 */
public record Configuration(
        long version,
        int level,
        int highestId,
        List<ConfigMember> members,
        @Nullable List<ConfigMember> next) {

    /** The version that a bootstrap sets. */
    private static final long FIRST_VERSION = Zxid.of(1, 1);

    /** A condition on one voter's disk, such as having acknowledged an epoch. */
    @FunctionalInterface
    public interface Holder {
        boolean has(int id, long incarnation);
    }

    /** A value that one voter's disk has reached, such as its acknowledged zxid. */
    @FunctionalInterface
    public interface Progress {
        long of(int id, long incarnation);
    }

    /**
     * Sorts the members by id.
     *
     * @throws IllegalArgumentException if there is no voter, or an id is invalid, is duplicated or exceeds {@code
     *     highestId}
     */
    public Configuration {
        members = sorted(members, highestId);
        next = next == null ? null : sorted(next, highestId);
    }

    private static List<ConfigMember> sorted(List<ConfigMember> members, int highestId) {
        List<ConfigMember> sorted = members.stream()
                .sorted(Comparator.comparingInt(ConfigMember::id))
                .toList();
        long last = Long.MIN_VALUE;
        for (ConfigMember member : sorted) {
            if (!MemberIds.isValid(member.id()) || member.id() <= last || member.id() > highestId) {
                throw new IllegalArgumentException(
                        "Invalid member id " + member.id() + ": ids must be positive, unique and at most " + highestId);
            }
            last = member.id();
        }
        if (sorted.stream().noneMatch(ConfigMember::voter)) {
            throw new IllegalArgumentException("An ensemble needs at least one voter");
        }
        return sorted;
    }

    /** Returns the configuration that applies before the first log entry. */
    public static Configuration initial(List<ConfigMember> members) {
        return new Configuration(0, 0, highestId(members), members, null);
    }

    private static int highestId(List<ConfigMember> members) {
        return members.stream().mapToInt(ConfigMember::id).reduce(0, Math::max);
    }

    /** Returns the joint configuration that starts a change to {@code nextMembers}. */
    public Configuration joint(List<ConfigMember> nextMembers) {
        return new Configuration(version, level, Math.max(highestId, highestId(nextMembers)), members, nextMembers);
    }

    /** Returns the configuration that the log entry at {@code zxid} sets when it completes a change. */
    public Configuration changed(long zxid, int newLevel, List<ConfigMember> newMembers) {
        return new Configuration(zxid, newLevel, Math.max(highestId, highestId(newMembers)), newMembers, null);
    }

    /** Returns this configuration as if a bootstrap had set it. See {@link #hasAlwaysBeenAlone}. */
    public Configuration asFirst() {
        return new Configuration(FIRST_VERSION, level, highestId, members, next);
    }

    public boolean isJoint() {
        return next != null;
    }

    /** Returns whether this disk's votes count, among the old or the new members. */
    public boolean isVoter(int id, long incarnation) {
        return isVoter(members, id, incarnation) || (next != null && isVoter(next, id, incarnation));
    }

    private static boolean isVoter(List<ConfigMember> among, int id, long incarnation) {
        ConfigMember member = find(among, id);
        return member != null && member.voter() && member.incarnation() == incarnation;
    }

    /** Returns whether the old or the new members list this id as a voter with a different disk. */
    public boolean hasOtherIncarnation(int id, long incarnation) {
        return hasOtherIncarnation(members, id, incarnation)
                || (next != null && hasOtherIncarnation(next, id, incarnation));
    }

    private static boolean hasOtherIncarnation(List<ConfigMember> among, int id, long incarnation) {
        ConfigMember member = find(among, id);
        return member != null && member.voter() && member.incarnation() != incarnation;
    }

    /** Returns whether this disk's votes will count once any change in progress is complete. */
    public boolean remainsVoter(int id, long incarnation) {
        return isVoter(next == null ? members : next, id, incarnation);
    }

    /** Returns the member with this id, preferring the new members over the old; null if neither has it. */
    public @Nullable ConfigMember member(int id) {
        ConfigMember coming = next == null ? null : find(next, id);
        return coming != null ? coming : find(members, id);
    }

    /** Returns whether the only member has started alone, so that no lower id can belong to a former member. */
    public boolean hasAlwaysBeenAlone() {
        return version != 0
                && next == null
                && members.size() == 1
                && (members.getFirst().address().isEmpty() || version == FIRST_VERSION);
    }

    /** Returns whether this id belongs to a former member. Ids only increase and are never reused. */
    public boolean hasRemoved(int id) {
        return member(id) == null && id <= highestId;
    }

    private static @Nullable ConfigMember find(List<ConfigMember> among, int id) {
        for (int i = 0; i < among.size(); i++) {
            if (among.get(i).id() == id) {
                return among.get(i);
            }
        }
        return null;
    }

    /** Returns the union of the old and the new members, ascending by id. */
    public List<ConfigMember> all() {
        if (next == null) {
            return members;
        }
        Stream<ConfigMember> leaving = members.stream().filter(member -> find(next, member.id()) == null);
        return Stream.concat(leaving, next.stream())
                .sorted(Comparator.comparingInt(ConfigMember::id))
                .toList();
    }

    /** Returns the ids of the voters, ascending. While joint, these are the old voters. */
    public List<Integer> voters() {
        return members.stream()
                .filter(ConfigMember::voter)
                .map(ConfigMember::id)
                .toList();
    }

    /** Returns the ids of the observers, ascending. While joint, these are the old observers. */
    public List<Integer> observers() {
        return members.stream()
                .filter(member -> !member.voter())
                .map(ConfigMember::id)
                .toList();
    }

    /** Returns whether the voters that meet a condition are a majority: while joint, of both old and new. */
    public boolean isQuorum(Holder holder) {
        return isQuorum(members, holder) && (next == null || isQuorum(next, holder));
    }

    private static boolean isQuorum(List<ConfigMember> among, Holder holder) {
        int voters = 0;
        int count = 0;
        for (int i = 0; i < among.size(); i++) {
            ConfigMember member = among.get(i);
            if (member.voter()) {
                voters++;
                count += holder.has(member.id(), member.incarnation()) ? 1 : 0;
            }
        }
        return count > voters / 2;
    }

    /** Returns the highest value that a quorum has reached: while joint, the lower of old and new. */
    public long quorumValue(Progress progress) {
        long value = quorumValue(members, progress);
        return next == null ? value : Math.min(value, quorumValue(next, progress));
    }

    private static long quorumValue(List<ConfigMember> among, Progress progress) {
        long[] values = new long[among.size()];
        int voters = 0;
        for (int i = 0; i < among.size(); i++) {
            ConfigMember member = among.get(i);
            if (member.voter()) {
                values[voters++] = progress.of(member.id(), member.incarnation());
            }
        }
        Arrays.sort(values, 0, voters);
        return values[voters - voters / 2 - 1];
    }
}
