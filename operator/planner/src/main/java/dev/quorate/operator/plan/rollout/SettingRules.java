package dev.quorate.operator.plan.rollout;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.plan.state.Membership;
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
    public static final String ZONE = "quorate.zone";

    private SettingRules() {}

    /**
     * Members that await a restart get the settings too, because the restart may be deferred. They come last, because
     * their older release may reject a new setting. Members in different zones need one step each.
     */
    public static Optional<Step> change(ObservedState observed, DesiredState desired, Membership membership) {
        List<Contact> differing = Stream.concat(
                        RollingUpdate.updated(observed, membership).stream(),
                        RollingUpdate.outdated(observed, membership).stream())
                .filter(pod -> !pod.terminating() && differs(observed, pod.id()))
                .flatMap(pod -> MemberContacts.of(pod).stream())
                .toList();
        return differing.stream()
                .findFirst()
                .map(first -> wanted(observed, first.id()))
                .map(settings -> new Step.ChangeSettings(
                        differing.stream()
                                .filter(member -> wanted(observed, member.id()).equals(settings))
                                .toList(),
                        settings));
    }

    /**
     * The zone is a dynamic setting, because a Pod's spec is fixed before it has a node. A member keeps its zone while
     * the operator cannot read the Node.
     */
    private static SortedMap<String, String> wanted(ObservedState observed, int id) {
        SortedMap<String, String> settings = ServerSettings.live(observed.spec());
        observed.report(id)
                .map(report -> report.loaded().settings())
                .flatMap(given -> observed.zone(id).or(() -> Optional.ofNullable(given.get(ZONE))))
                .ifPresent(zone -> settings.put(ZONE, zone));
        return settings;
    }

    private static boolean differs(ObservedState observed, int id) {
        return observed.report(id)
                .map(report -> report.loaded().settings())
                .filter(given -> !given.equals(wanted(observed, id)))
                .isPresent();
    }
}
