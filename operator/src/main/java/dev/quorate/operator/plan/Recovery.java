package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.step.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Recovers an ensemble that has permanently lost its quorum, using the newest data among the surviving members.
 *
 * <p>Transactions that only the lost members hold are discarded. Therefore {@code spec.recovery.lostMembers} must name
 * every lost member, and every other member must have reported its last zxid.
 */
final class Recovery {
    private Recovery() {}

    /** Starts the recovery once the spec names exactly the lost members and all other members respond. */
    static Optional<Step> recover(Observed seen, Desired desired, Membership membership) {
        SortedMap<Integer, String> lost = QuorumLoss.lost(seen, membership);
        boolean agreed = !lost.isEmpty() && named(seen, membership).equals(lost.keySet())
                && !isUsedUp(seen, membership, lost) && silent(seen, membership, lost).isEmpty();
        return agreed
                ? newest(seen, membership, lost).or(() -> restored(seen, lost)).flatMap(Contacts::of)
                        .map(member -> new Step.RecoverQuorum(member, givenUp(seen, membership, lost)))
                : Optional.empty();
    }

    /**
     * Whether {@code lostMembers} is left over from an earlier recovery, which is the case if it names a former member.
     * Any other member that it names survived that recovery, and may be the one whose data was kept. The check does not
     * apply to restored data, whose membership is known only after the recovery is authorized.
     */
    private static boolean isUsedUp(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        return newest(seen, membership, lost).isPresent() && seen.spec().lostMembers().stream()
                .anyMatch(id -> id <= membership.highestId() && !membership.running().contains(id));
    }

    /** Returns the members to remove. If recovery uses restored data, all restored members stay and resynchronize. */
    private static List<Integer> givenUp(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        boolean restored = newest(seen, membership, lost).isEmpty();
        return lost.keySet().stream().filter(id -> !isRefilled(seen, id))
                .filter(id -> !restored || setAside(seen, id).isEmpty()).toList();
    }

    /**
     * Whether the member lost its vote with its previous disk but has resynchronized since. Its data may be the newest,
     * so it stays a member.
     */
    private static boolean isRefilled(Observed seen, int id) {
        return seen.answer(id).filter(MemberReport::awaitsReadmission).isPresent();
    }

    private static Optional<MemberReport.SetAside> setAside(Observed seen, int id) {
        return seen.answer(id).map(MemberReport::setAside);
    }

    /**
     * Returns the member with the newest copied or restored volume, for use when no member has other data. A volume
     * that has already been adopted comes first, because members refuse to adopt a second one.
     */
    private static Optional<ObservedPod> restored(Observed seen, SortedMap<Integer, String> lost) {
        return lost.keySet().stream().filter(id -> setAside(seen, id).filter(data -> !data.damaged()).isPresent())
                .max(Comparator.<Integer>comparingInt(id -> answer(seen, id).epoch() > 0 ? 1 : 0)
                        .thenComparingLong(id -> setAside(seen, id).orElseThrow().epoch())
                        .thenComparing(id -> setAside(seen, id).orElseThrow().lastZxid(), Long::compareUnsigned)
                        .thenComparingInt(id -> id))
                .map(id -> Objects.requireNonNull(seen.pods().get(id)));
    }

    /** Returns the advice for the administrator, including the command to run. */
    static String wayOut(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        SortedSet<Integer> silent = silent(seen, membership, lost);
        boolean none = silent.isEmpty() && newest(seen, membership, lost).isEmpty();
        Optional<ObservedPod> restored = none ? restored(seen, lost) : Optional.empty();
        if (none && restored.isEmpty()) {
            return intact(seen, lost) + "restore their PVCs from a backup, or delete the Ensemble and its PVCs to start over";
        }
        SortedSet<Integer> spared = named(seen, membership);
        spared.removeAll(lost.keySet());
        if (!spared.isEmpty()) {
            return "spec.recovery.lostMembers also names " + pods(seen, spared) + ", which may come back, so recovery has not started. To recover without the lost members: " + command(seen, lost);
        }
        if (!named(seen, membership).equals(lost.keySet())) {
            if (restored.isPresent()) {
                return "A member with a restored volume does not vote until you authorize it. To recover from the newest volume, that of " + restored.get().name() + ", and discard all later writes: " + command(seen, lost);
            }
            return laterAside(seen, membership, lost) + "If they are permanently lost, recover without them, which discards any writes that only they hold: "
                    + command(seen, lost);
        }
        if (isUsedUp(seen, membership, lost)) {
            return "spec.recovery.lostMembers names former members, so it is treated as left over from an earlier recovery. " + laterAside(seen, membership, lost) + "To recover without the members that are lost now: "
                    + command(seen, lost);
        }
        return silent.isEmpty()
                ? "Recovering from the newest surviving data"
                : "Recovery is waiting for these members to report their last zxid: " + pods(seen, silent);
    }

    /**
     * Warns if a restored volume has later writes than the best survivor. Restored members may have formed their own
     * quorum for a long time, or the survivor may have been lagging.
     */
    private static String laterAside(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        ObservedPod left = newest(seen, membership, lost).orElse(null);
        ObservedPod restored = restored(seen, lost).orElse(null);
        if (left == null || restored == null) {
            return "";
        }
        long own = answer(seen, left.id()).lastLoggedZxid();
        long aside = setAside(seen, restored.id()).orElseThrow().lastZxid();
        if (aside <= own) {
            return "";
        }
        return "Warning: the volume of " + restored.name() + " has later writes (up to 0x" + Long.toHexString(aside) + ") than " + left.name() + " (0x" + Long.toHexString(own) + "), and may lack earlier ones. Only one history can be kept: see \"A volume was reverted in place\" in docs/operate.md. ";
    }

    /** Warns against deleting PVCs of members that cannot run at the moment but still have their data. */
    private static String intact(Observed seen, SortedMap<Integer, String> lost) {
        var intact = new TreeSet<>(lost.keySet());
        intact.removeIf(id -> !seen.claims().containsKey(id) || seen.claims().get(id).terminating()
                || seen.answer(id).isPresent());
        return intact.isEmpty()
                ? "No member is left to recover from: "
                : "Do not delete anything: the PVCs of " + pods(seen, intact) + " still exist. Bring these members back first. Only if they are also permanently lost, ";
    }

    private static String command(Observed seen, SortedMap<Integer, String> lost) {
        String ids = lost.keySet().stream().map(String::valueOf).collect(Collectors.joining(","));
        return seen.names().kubectl() + "patch ensemble " + seen.names().ensemble()
                + " --type=merge -p '{\"spec\":{\"recovery\":{\"lostMembers\":[" + ids + "]}}}'";
    }

    /** Returns the current members that {@code lostMembers} names. The list may also contain ids of former members. */
    private static SortedSet<Integer> named(Observed seen, Membership membership) {
        var named = new TreeSet<>(seen.spec().lostMembers());
        named.retainAll(membership.running());
        return named;
    }

    /** Returns the members that are not lost but have not reported. They may hold the newest data. */
    private static SortedSet<Integer> silent(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        var silent = new TreeSet<>(membership.running());
        silent.removeIf(id -> lost.containsKey(id) || seen.answer(id).isPresent());
        return silent;
    }

    /**
     * Returns the surviving voter or observer with the newest data, in the order that the members themselves enforce. A
     * member whose own configuration does not include it has no usable data.
     */
    private static Optional<ObservedPod> newest(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        return membership.all().stream()
                .filter(id -> isRefilled(seen, id) || (!lost.containsKey(id) && seen.answer(id).isPresent()))
                .filter(id -> answer(seen, id).committed().names(id) && answer(seen, id).epoch() > 0)
                .max(Comparator
                        .<Integer>comparingLong(id -> answer(seen, id).epoch())
                        .thenComparing(id -> answer(seen, id).lastLoggedZxid(), Long::compareUnsigned)
                        .thenComparingInt(id -> id))
                .map(id -> Objects.requireNonNull(seen.pods().get(id)));
    }

    private static MemberReport answer(Observed seen, int id) {
        return seen.answer(id).orElseThrow();
    }

    private static String pods(Observed seen, SortedSet<Integer> ids) {
        return ids.stream().map(seen.names()::pod).collect(Collectors.joining(", "));
    }
}
