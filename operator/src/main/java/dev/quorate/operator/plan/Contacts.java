package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.Optional;

/** Finds the members to which a step sends admin commands. */
final class Contacts {
    private Contacts() {}

    /** Returns the member that currently reports that it is the leader and in sync. */
    static Optional<Contact> leader(Observed seen) {
        return seen.pods().values().stream().filter(pod -> isLeader(seen, pod.id())).findFirst()
                .flatMap(Contacts::of);
    }

    /** Returns the contact for a Pod, or empty if the Pod has no IP address. */
    static Optional<Contact> of(ObservedPod pod) {
        return Optional.ofNullable(pod.ip()).map(ip -> new Contact(pod.id(), pod.uid(), ip));
    }

    /** Whether the member currently reports that it is the leader and in sync. */
    static boolean isLeader(Observed seen, int id) {
        return seen.answer(id).filter(answer -> answer.inSync() && answer.leader() == id).isPresent();
    }
}
