package dev.quorate.operator.forecast;

import dev.quorate.admin.diagnosis.Vitals;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.MemberStatus;
import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.execute.MemberApi;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.rollout.SettingRules;
import dev.quorate.operator.plan.rollout.StartupSpecSelector;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Flag;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.PlanHints;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stands in for the members' processes. They begin as the status describes them, and obey each command at once. */
final class SimulatedMembers implements MemberApi {
    /** The members that do not serve for a cause of their own. A restart is not assumed to help them. */
    final SortedSet<Integer> down = new TreeSet<>();

    final Map<Integer, String> zones = new TreeMap<>();
    final Map<Integer, SortedMap<String, String>> settings = new TreeMap<>();
    int leader;

    /** The active feature level, or 0 if it is not known. */
    int level;

    private final SortedSet<Integer> voters = new TreeSet<>();
    private final SortedSet<Integer> observers = new TreeSet<>();
    private final Set<Integer> advertised = new TreeSet<>();
    private final Map<String, Integer> levelsByImage = new TreeMap<>();
    private SortedMap<Integer, MemberReport> reports = new TreeMap<>();
    private int highestId;
    private int treePercent;

    /** @param found the Pods and PVCs, with the stored spec */
    void load(ObservedState found, @Nullable EnsembleStatus status) {
        var ids = new TreeSet<Integer>();
        if (status != null) {
            level = Objects.requireNonNullElse(status.featureLevel(), 0);
            for (MemberStatus member : status.members()) {
                ids.add(member.id());
                load(found, member, status.leader());
            }
        }
        if (ids.isEmpty()) {
            found.memberPvcs().forEach(pvc -> ids.add(pvc.id()));
        }
        if (found.isBootstrapped() && !ids.isEmpty()) {
            assignVotes(found, ids);
            highestId = Math.max(
                    ids.last(), found.pvcs().isEmpty() ? 0 : found.pvcs().lastKey());
        }
        found.live("Pod", found.names().pod(leader)).map(PlanHints::on).ifPresent(hints -> {
            treePercent = hints.treePercent();
            highestId = Math.max(highestId, hints.highestId());
            advertised.addAll(hints.advertised() ? ids : Set.of());
            if (level > 0) {
                levelsByImage.put(image(found, leader), Math.max(level, hints.supportedLevel()));
            }
        });
    }

    private void load(ObservedState found, MemberStatus member, @Nullable String leaderPod) {
        boolean awaitsQuorum = leaderPod == null && !member.role().equals(Role.UNKNOWN.text());
        if (!member.ready()
                && !awaitsQuorum
                && !Boolean.TRUE.equals(found.spec().hibernated())) {
            down.add(member.id());
        }
        if (member.pod().equals(leaderPod)) {
            leader = member.id();
        } else if (member.role().equals(Role.OBSERVER.text())) {
            observers.add(member.id());
        }
        Optional.ofNullable(member.zone()).ifPresent(zone -> zones.put(member.id(), zone));
        settings.put(member.id(), ServerSettings.live(found.spec()));
    }

    /** A voter between two Pods has no label. A member that is still joining counts as an observer. */
    private void assignVotes(ObservedState found, SortedSet<Integer> ids) {
        found.pods().values().stream()
                .filter(pod -> pod.isLabeledVoter() && ids.contains(pod.id()))
                .forEach(pod -> voters.add(pod.id()));
        for (int id : ids) {
            boolean restarting = !found.pods().containsKey(id)
                    && StartupSpecSelector.ranWith(found, id).isPresent();
            int wanted = leader == 0 || restarting ? found.spec().voters() : 0;
            if (!observers.contains(id) && (voters.size() < wanted || voters.size() % 2 == 0)) {
                voters.add(id);
            }
        }
        observers.addAll(ids);
        observers.removeAll(voters);
    }

    /** Repeats the last poll, from which the step was planned. */
    @Override
    public MemberReport report(Contact member) {
        return Optional.ofNullable(reports.get(member.id())).orElseThrow(() -> new StaleViewException("No response"));
    }

    @Override
    public void reconfigure(Step.ChangeMembers change) {
        for (MemberLine line : change.add()) {
            int id = line.id();
            Stream.of(voters, observers, advertised).forEach(set -> set.remove(id));
            (line.voter() ? voters : observers).add(id);
            if (line.advertised()) {
                advertised.add(id);
            }
            highestId = Math.max(highestId, id);
        }
        voters.removeAll(change.remove());
        observers.removeAll(change.remove());
    }

    @Override
    public void recover(Step.RecoverQuorum recovery) {
        observers.addAll(voters);
        observers.removeAll(recovery.lost());
        observers.remove(recovery.member().id());
        voters.clear();
        voters.add(recovery.member().id());
    }

    /** Forgets the configuration, so that the next poll begins with the initial members of another cluster. */
    void startOver() {
        Stream.of(voters, observers, down).forEach(Set::clear);
    }

    /** The real leader chooses its successor. */
    @Override
    public void handOver(Contact from) {
        leader = voters.stream()
                .filter(id -> id != leader && !down.contains(id))
                .findFirst()
                .orElse(leader);
    }

    @Override
    public void moveLeader(Step.MoveLeader step) {
        leader = step.successor().id();
    }

    @Override
    public int rebalance(Contact member, long targetConnections) {
        return 0;
    }

    @Override
    public void changeSettings(Contact member, SortedMap<String, String> wanted) {
        settings.put(member.id(), wanted);
    }

    @Override
    public void raiseLevel(Contact from, int wanted) {
        level = wanted;
    }

    /** Lets the members that have a Pod bootstrap and elect a leader, and returns their reports. */
    SortedMap<Integer, MemberReport> poll(ObservedState found, ClusterIdentity identity) {
        var running = new TreeSet<>(found.pods().keySet());
        running.removeAll(down);
        if (voters.isEmpty() && running.containsAll(identity.initialMembers())) {
            voters.addAll(identity.initialMembers());
            highestId = voters.last();
        }
        List<Integer> voting = voters.stream().filter(running::contains).toList();
        if (voting.size() <= voters.size() / 2) {
            leader = 0;
        } else if (!voting.contains(leader)) {
            leader = voting.getFirst();
        }
        reports = new TreeMap<>();
        running.forEach(id -> reports.put(id, report(found, id, identity.clusterId())));
        return reports;
    }

    private MemberReport report(ObservedState found, int id, String clusterId) {
        boolean inSync = leader != 0;
        Role role = id == leader ? Role.LEADER : voters.contains(id) ? Role.FOLLOWER : Role.OBSERVER;
        var loaded = new TreeMap<>(settings.getOrDefault(id, Collections.emptySortedMap()));
        found.zone(id).ifPresent(zone -> loaded.put(SettingRules.ZONE, zone));
        List<Integer> unadvertised = Stream.concat(voters.stream(), observers.stream())
                .filter(member -> !advertised.contains(member))
                .toList();
        return new MemberReport(
                found.nowMs(),
                Objects.requireNonNull(found.pods().get(id)).uid(),
                inSync ? Set.of(Flag.BOOTSTRAPPED, Flag.IN_SYNC) : Set.of(),
                new MemberReport.Release(MemberReport.API_VERSION, "", supportedLevel(found, id)),
                new MemberReport.Election(inSync ? role : Role.LOOKING, leader, null, 0),
                new MemberReport.Data(clusterId, 1, 0, null, treePercent),
                new MemberReport.Committed(
                        1,
                        level,
                        highestId,
                        List.copyOf(voters),
                        List.copyOf(observers),
                        false,
                        List.of(),
                        unadvertised),
                new MemberReport.Loaded(loaded, null, List.of()),
                0,
                new Vitals(
                        clusterId,
                        inSync,
                        null,
                        Vitals.Access.OPEN,
                        false,
                        false,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        null));
    }

    /** An unknown image is assumed to support the active feature level and the spec, and no more. */
    private int supportedLevel(ObservedState found, int id) {
        int needed = ServerSettings.levels(found.spec()).values().stream().reduce(level, Math::max);
        return levelsByImage.getOrDefault(image(found, id), needed);
    }

    private static String image(ObservedState found, int id) {
        return Optional.ofNullable(found.pods().get(id))
                .map(pod -> pod.origin().inputs())
                .map(PodInputs::image)
                .orElse("");
    }
}
