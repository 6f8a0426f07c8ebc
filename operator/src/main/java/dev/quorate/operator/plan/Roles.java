package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Computes changes to the role labels of member Pods. The labels are a hint for people and Services, and no decision
 * depends on them. They are therefore updated outside the planner, where they would wait for other steps and delay
 * them.
 */
public final class Roles {
    /**
     * A change to one Pod's role label.
     *
     * @param uid the uid of the Pod whose role was observed
     * @param wasLeader whether the Pod currently has the leader label
     * @param role the new value, or null to remove the label
     */
    public record Change(String pod, String uid, boolean led, @Nullable String role) {}

    private Roles() {}

    /** Returns the changes with the new leader last, because two labeled leaders are worse than none. */
    public static List<Change> changes(Observed seen) {
        int leader = leader(seen);
        var changes = new ArrayList<Change>();
        for (ObservedPod pod : seen.pods().values()) {
            String role = seen.answer(pod.id()).flatMap(answer -> role(answer, pod.id() == leader)).orElse(null);
            if (pod.ours() && !Objects.equals(role, pod.roleLabel())) {
                changes.add(new Change(pod.name(), pod.uid(), Labels.LEADER.equals(pod.roleLabel()), role));
            }
        }
        changes.sort(Comparator.comparing(change -> Labels.LEADER.equals(change.role())));
        return changes;
    }

    /** A deposed leader may not know it yet, so the highest epoch wins. */
    private static int leader(Observed seen) {
        return seen.pods().keySet().stream()
                .filter(id -> seen.answer(id).filter(answer -> answer.role() == Role.LEADER && answer.inSync())
                        .isPresent())
                .max(Comparator.comparingLong(id -> seen.answer(id).map(MemberReport::epoch).orElse(0L))).orElse(0);
    }

    private static Optional<String> role(MemberReport answer, boolean leads) {
        return switch (answer.role()) {
            case LEADER -> leads ? Optional.of(Labels.LEADER) : Optional.empty();
            case FOLLOWER, OBSERVER -> answer.inSync() ? Optional.of(answer.role().text()) : Optional.empty();
            case LOOKING, FOUNDING, STOPPED, UNKNOWN -> Optional.empty();
        };
    }
}
