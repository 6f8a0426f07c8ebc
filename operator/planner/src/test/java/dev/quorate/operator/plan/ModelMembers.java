package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.check;

import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.execute.MemberApi;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;

/** The admin API of the members of a {@link ClusterModel}. It applies only the checks that members make themselves. */
record ModelMembers(ClusterModel cluster) implements MemberApi {
    @Override
    public MemberReport report(Contact contact) {
        return cluster.observer.report(contact.id(), reach(contact));
    }

    private ClusterModel.Member reach(Contact contact) {
        ClusterModel.Member member = cluster.pods.get(contact.id());
        if (member == null
                || !cluster.runs(contact.id())
                || !member.uid.equals(contact.podUid())
                || cluster.observer.isUnreadable(contact.id())) {
            throw new StaleViewException("No response");
        }
        return member;
    }

    /** Returns whether the member takes a command for the leader. */
    private boolean commandLeader(Contact contact) {
        cluster.api.beforeWrite();
        reach(contact);
        return cluster.leader == contact.id() && cluster.inSync(cluster.leader);
    }

    /** The version must match, and new voters must be in sync. */
    @Override
    public void reconfigure(Step.ChangeMembers step) {
        if (!commandLeader(step.leader()) || cluster.configVersion != step.fromVersion()) {
            return;
        }
        var nextVoters = new TreeSet<>(cluster.voters);
        var nextObservers = new TreeSet<>(cluster.observers);
        for (String line : step.add().stream().map(MemberLine::text).toList()) {
            int id = memberId(line);
            check(cluster.isMember(id) || id > cluster.highestId, "Id " + id + " is assigned twice");
            (line.contains(":observer") ? nextObservers : nextVoters).add(id);
            (line.contains(":observer") ? nextVoters : nextObservers).remove(id);
            if (!cluster.inSync(id) && !line.contains(":observer") && !cluster.isMember(id)) {
                return;
            }
        }
        step.remove().forEach(nextVoters::remove);
        step.remove().forEach(nextObservers::remove);
        check(
                nextVoters.contains(cluster.leader) || cluster.voters.size() == 1,
                "The leader is removed without a hand-over");
        if (cluster.upOf(nextVoters) > nextVoters.size() / 2) {
            cluster.voters.clear();
            cluster.voters.addAll(nextVoters);
            cluster.observers.clear();
            cluster.observers.addAll(nextObservers);
            for (String line : step.add().stream().map(MemberLine::text).toList()) {
                cluster.unadvertised.remove(memberId(line));
                if (!line.contains(";")) {
                    cluster.unadvertised.add(memberId(line));
                }
            }
            cluster.highestId = Math.max(
                    cluster.highestId,
                    cluster.members().stream().max(Integer::compare).orElse(0));
            cluster.configVersion++;
        }
    }

    /** Parses the member id from a {@code server.N} line. */
    static int memberId(String line) {
        return Integer.parseInt(line.substring("server.".length(), line.indexOf('=')));
    }

    /** No running member is removed, and no survivor has newer data. */
    @Override
    public void recover(Step.RecoverQuorum step) {
        commandLeader(step.member());
        int chosen = step.member().id();
        var left = new TreeSet<>(cluster.members());
        left.removeAll(step.lost());
        if (cluster.quorumRuns()
                || !cluster.isMember(chosen)
                || step.lost().stream().anyMatch(cluster::runs)
                || !left.stream().allMatch(cluster::runs)
                || left.stream().anyMatch(id -> logged(id) > logged(chosen))) {
            return;
        }
        cluster.voters.clear();
        cluster.voters.add(chosen);
        left.remove(chosen);
        cluster.observers.clear();
        cluster.observers.addAll(left);
        cluster.configVersion++;
    }

    private long logged(int id) {
        return Objects.requireNonNull(cluster.pvcs.get(id)).logged;
    }

    @Override
    public void handOver(Contact leader) {
        if (commandLeader(leader)) {
            cluster.leader = cluster.voters.stream()
                    .filter(id -> id != cluster.leader && cluster.inSync(id))
                    .findFirst()
                    .orElse(cluster.leader);
        }
    }

    @Override
    public void moveLeader(Step.MoveLeader step) {
        if (commandLeader(step.leader())) {
            cluster.balance.moveLeader(step.successor().id());
        }
    }

    @Override
    public int rebalance(Contact member, long targetConnections) {
        commandLeader(member);
        return cluster.balance.rebalance(member.id(), targetConnections);
    }

    @Override
    public void changeSettings(Contact member, SortedMap<String, String> settings) {
        cluster.api.beforeWrite();
        reach(member).settings = settings;
    }

    @Override
    public void raiseLevel(Contact leader, int level) {
        if (commandLeader(leader) && level == cluster.level + 1 && cluster.supports(level)) {
            cluster.level++;
            cluster.configVersion++;
        }
    }
}
