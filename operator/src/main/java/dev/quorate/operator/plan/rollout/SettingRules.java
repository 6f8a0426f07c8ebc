package dev.quorate.operator.plan.rollout;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The rule that applies dynamic settings to running members without a restart. */
public final class SettingRules {
    private SettingRules() {}

    /**
     * Members that await a restart get the settings too, because the restart may be deferred. They come last, because
     * their older release may reject a new setting.
     */
    public static Optional<Step> change(ObservedState observed, DesiredState desired, Membership membership) {
        SortedMap<String, String> settings = ServerSettings.live(observed.spec());
        List<Contact> members = Stream.concat(
                        RollingUpdate.updated(observed, membership).stream(),
                        RollingUpdate.outdated(observed, membership).stream())
                .filter(pod -> !pod.terminating() && differs(observed, pod, settings))
                .flatMap(pod -> MemberContacts.of(pod).stream())
                .toList();
        return members.isEmpty() ? Optional.empty() : Optional.of(new Step.ChangeSettings(members, settings));
    }

    private static boolean differs(ObservedState observed, ObservedPod pod, SortedMap<String, String> settings) {
        return observed.report(pod.id())
                .map(report -> report.loaded().settings())
                .filter(given -> !given.equals(settings))
                .isPresent();
    }
}
