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
 * An ensemble that has lost its quorum for good goes on with the newest data of those that are left. What only the lost
 * ones have is gone then, so each of them has to be named in the spec, and everybody else has to say what it has.
 */
final class Recovery {
    private Recovery() {}

    /** As soon as exactly those are named that are lost, and all others answer. */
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
     * A consent that names a former member is of an earlier loss. Whoever else it names has stayed, and may be the very
     * one that went on. Of restored data that can't be told: who its members are is known only after the consent.
     */
    private static boolean isUsedUp(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        return newest(seen, membership, lost).isPresent() && seen.spec().lostMembers().stream()
                .anyMatch(id -> id <= membership.highestId() && !membership.running().contains(id));
    }

    /** Where the ensemble goes on with what was restored, all who were restored stay members and are refilled. */
    private static List<Integer> givenUp(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        boolean restored = newest(seen, membership, lost).isEmpty();
        return lost.keySet().stream().filter(id -> !isRefilled(seen, id))
                .filter(id -> !restored || setAside(seen, id).isEmpty()).toList();
    }

    /** Its vote was lost with its former disk, but it has data, maybe the newest: it stays a member. */
    private static boolean isRefilled(Observed seen, int id) {
        return seen.answer(id).filter(MemberReport::awaitsReadmission).isPresent();
    }

    private static Optional<MemberReport.SetAside> setAside(Observed seen, int id) {
        return seen.answer(id).map(MemberReport::setAside);
    }

    /**
     * The newest volume among copies and those that were put back from a backup, for when nobody has anything else. One
     * that was taken up already comes first: members refuse to take up another one beside it.
     */
    private static Optional<ObservedPod> restored(Observed seen, SortedMap<Integer, String> lost) {
        return lost.keySet().stream().filter(id -> setAside(seen, id).filter(data -> !data.damaged()).isPresent())
                .max(Comparator.<Integer>comparingInt(id -> answer(seen, id).epoch() > 0 ? 1 : 0)
                        .thenComparingLong(id -> setAside(seen, id).orElseThrow().epoch())
                        .thenComparing(id -> setAside(seen, id).orElseThrow().lastZxid(), Long::compareUnsigned)
                        .thenComparingInt(id -> id))
                .map(id -> Objects.requireNonNull(seen.pods().get(id)));
    }

    /** What a person can do about it. */
    static String wayOut(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        SortedSet<Integer> silent = silent(seen, membership, lost);
        boolean none = silent.isEmpty() && newest(seen, membership, lost).isEmpty();
        Optional<ObservedPod> restored = none ? restored(seen, lost) : Optional.empty();
        if (none && restored.isEmpty()) {
            return intact(seen, lost) + "restore their volume claims from a backup, or delete the Ensemble and its "
                    + "claims to begin anew";
        }
        SortedSet<Integer> spared = named(seen, membership);
        spared.removeAll(lost.keySet());
        if (!spared.isEmpty()) {
            return "spec.recovery.lostMembers also names " + pods(seen, spared) + ", which may come back: nobody is "
                    + "given up. To go on without those that are lost: " + command(seen, lost);
        }
        if (!named(seen, membership).equals(lost.keySet())) {
            if (restored.isPresent()) {
                return "Nobody votes with a restored volume by itself. To go on with the newest one, that of "
                        + restored.get().name() + ", and without all that was written later: " + command(seen, lost);
            }
            return laterAside(seen, membership, lost) + "If they are lost for good, go on without what only they have: "
                    + command(seen, lost);
        }
        if (isUsedUp(seen, membership, lost)) {
            return "spec.recovery.lostMembers names former members, so it is taken for the consent to an earlier loss. "
                    + laterAside(seen, membership, lost) + "To go on without those that are lost now: "
                    + command(seen, lost);
        }
        return silent.isEmpty()
                ? "It goes on with the newest data that is left"
                : "It goes on without them as soon as these say what they have: " + pods(seen, silent);
    }

    /** Volumes that were put back may have served each other for long, or be newer than a member that was behind. */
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
        return "Take care: the volume of " + restored.name() + " has later writes (up to 0x" + Long.toHexString(aside)
                + ") than " + left.name() + " (0x" + Long.toHexString(own) + "), and may lack earlier ones. Only one"
                + " side can be kept: see \"A volume was reverted in place\" in docs/operate.md. ";
    }

    /** Members that can't run now have their data all the same, as long as there are their claims. */
    private static String intact(Observed seen, SortedMap<Integer, String> lost) {
        var intact = new TreeSet<>(lost.keySet());
        intact.removeIf(id -> !seen.claims().containsKey(id) || seen.claims().get(id).terminating()
                || seen.answer(id).isPresent());
        return intact.isEmpty()
                ? "No member is left that could go on without them: "
                : "Delete nothing: there are volumes of " + pods(seen, intact) + ". Bring these members back first; "
                        + "only if they are lost for good, too: ";
    }

    private static String command(Observed seen, SortedMap<Integer, String> lost) {
        String ids = lost.keySet().stream().map(String::valueOf).collect(Collectors.joining(","));
        return seen.names().kubectl() + "patch ensemble " + seen.names().ensemble()
                + " --type=merge -p '{\"spec\":{\"recovery\":{\"lostMembers\":[" + ids + "]}}}'";
    }

    /** The members that the spec gives up; ids of former members may stand there, too. */
    private static SortedSet<Integer> named(Observed seen, Membership membership) {
        var named = new TreeSet<>(seen.spec().lostMembers());
        named.retainAll(membership.running());
        return named;
    }

    /** Those that are not lost, and may have newer data than the others. */
    private static SortedSet<Integer> silent(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        var silent = new TreeSet<>(membership.running());
        silent.removeIf(id -> lost.containsKey(id) || seen.answer(id).isPresent());
        return silent;
    }

    /**
     * By the order in which members let one of them go on, voter or not. Who knows of no ensemble that it is in has
     * nothing to go on with.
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
