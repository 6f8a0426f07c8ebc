package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.ServerSettings;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The rule that applies dynamic settings to running members without a restart. */
final class SettingRules {
    private SettingRules() {}

    /**
     * Members that await a restart get the settings too, because the restart may be deferred. They come last, because
     * their older release may reject a new setting.
     */
    static Optional<Step> change(Observed seen, Desired desired, Membership membership) {
        SortedMap<String, String> settings = ServerSettings.live(seen.spec());
        List<Contact> members = Stream
                .concat(Roll.updated(seen, membership).stream(), Roll.outdated(seen, membership).stream())
                .filter(pod -> !pod.terminating() && differs(seen, pod, settings))
                .flatMap(pod -> Contacts.of(pod).stream())
                .toList();
        return members.isEmpty() ? Optional.empty() : Optional.of(new Step.ChangeSettings(members, settings));
    }

    private static boolean differs(Observed seen, ObservedPod pod, SortedMap<String, String> settings) {
        return seen.answer(pod.id()).map(MemberReport::settings).filter(given -> !given.equals(settings)).isPresent();
    }
}
