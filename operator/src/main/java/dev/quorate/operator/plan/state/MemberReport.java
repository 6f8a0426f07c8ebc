package dev.quorate.operator.plan.state;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a member said of itself.
 *
 * @param atMs when it said so, on the operator's clock
 * @param podUid the Pod that was asked: an answer of an older Pod is not an answer of this one
 * @param apiVersion of the admin API
 * @param version the release that the member runs
 * @param leader id of the leader that it knows, 0 for none
 * @param epoch the epoch of its history
 * @param lastLoggedZxid the end of its history
 * @param committed the last committed configuration that it knows
 * @param founded whether it belongs to a founded ensemble
 * @param inSync whether it is in sync in a quorum and serves
 * @param stayOutReason why it stays out of the quorum, where it does
 * @param supportedLevel the highest level of rules and formats that its build knows; 0 where it does not tell
 * @param settings what it was given of the settings that change while it runs; null of a release that has none
 * @param setAside data that it found on its volume and does not go on with by itself; null without it
 * @param disk whether there is room for more data
 * @param awaitsReadmission whether it has the data from a leader, while its vote is still that of its former disk
 */
public record MemberReport(long atMs, String podUid, String apiVersion, String version, String clusterId, Role role,
        int leader, long epoch, long lastLoggedZxid, Committed committed, boolean founded, boolean inSync,
        @Nullable String stayOutReason,
        int supportedLevel, @Nullable SortedMap<String, String> settings, @Nullable SetAside setAside, Disk disk,
        boolean awaitsReadmission) {
    /** The version of the admin API that this operator speaks. A member of another one gets no voluntary step. */
    public static final String API_VERSION = "v1";

    /** A member that has set nothing aside, with room on its disk. */
    public MemberReport(long atMs, String podUid, String apiVersion, String version, String clusterId, Role role,
            int leader, long epoch, long lastLoggedZxid, Committed committed, boolean founded, boolean inSync,
            @Nullable String stayOutReason, int supportedLevel, @Nullable SortedMap<String, String> settings) {
        this(atMs, podUid, apiVersion, version, clusterId, role, leader, epoch, lastLoggedZxid, committed, founded,
                inSync, stayOutReason, supportedLevel, settings, null, Disk.WITH_ROOM, false);
    }

    /**
     * What is left on the member's disk.
     *
     * @param isShort whether it is less than the reserve
     * @param refusesWrites whether the member refuses writes that grow the data, since no quorum has room for them
     */
    public record Disk(boolean isShort, boolean refusesWrites) {
        /** Nothing to worry about. */
        public static final Disk WITH_ROOM = new Disk(false, false);
    }

    /**
     * Data of a volume that is a copy, or was put back from a backup. It is told, too, while it is in its place again
     * and the member has not gone on from it yet.
     *
     * @param epoch of its history
     * @param lastZxid the end of its history
     * @param damaged whether nobody can go on with it
     */
    public record SetAside(long epoch, long lastZxid, boolean damaged) {}

    /** What a member says that it is. */
    public enum Role {
        LEADER,
        FOLLOWER,
        OBSERVER,
        LOOKING,
        FOUNDING,
        STOPPED,
        UNKNOWN;

        /** As it stands in a label and in the status. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A committed configuration.
     *
     * @param version what a change of it must name
     * @param level of rules and formats that is in force
     * @param highestId the highest id that was ever given to a member; none is given twice
     * @param changing whether a change of it is under way
     * @param coming ids of the members after that change; empty without one
     */
    public record Committed(long version, int level, int highestId, List<Integer> voters,
            List<Integer> observers, boolean changing, List<Integer> coming) {
        /** What a member knows that is in no ensemble yet. */
        public static final Committed NONE = new Committed(0, 0, 0, List.of(), List.of(), false, List.of());

        public Committed {
            voters = List.copyOf(voters);
            observers = List.copyOf(observers);
            coming = List.copyOf(coming);
        }

        /** Whether the id is a member's now, or may be soon. */
        public boolean names(int id) {
            return voters.contains(id) || observers.contains(id) || coming.contains(id);
        }
    }

    /** The same without what moves with time and load: what is left to compare is news. */
    public MemberReport news() {
        return new MemberReport(0, podUid, apiVersion, version, clusterId, role, leader, epoch, 0, committed, founded,
                inSync, stayOutReason, supportedLevel, settings, setAside, disk, awaitsReadmission);
    }
}
