package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.Optional;

/** Whom a step talks to. */
final class Contacts {
    private Contacts() {}

    /** The member that says now that it leads and is in sync. */
    static Optional<Contact> leader(Observed seen) {
        return seen.pods().values().stream().filter(pod -> isLeader(seen, pod.id())).findFirst()
                .flatMap(Contacts::of);
    }

    /** The member of a Pod that has an address. */
    static Optional<Contact> of(ObservedPod pod) {
        return Optional.ofNullable(pod.ip()).map(ip -> new Contact(pod.id(), pod.uid(), ip));
    }

    /** Whether the member says now that it leads and is in sync. */
    static boolean isLeader(Observed seen, int id) {
        return seen.answer(id).filter(answer -> answer.inSync() && answer.leader() == id).isPresent();
    }
}
