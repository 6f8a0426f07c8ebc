package dev.quorate.sim.inject;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimAdmin;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Injects reconfigurations: one or two members join, leave or change their role or address, or most voters are replaced
 * at once. A joining member is started beforehand on an empty disk. A removed member keeps running for a random time.
 */
public final class ReconfigFaults {
    private static final int MAX_VOTERS = 7;

    private final SimContext context;
    private final List<SimMember> members;
    private final List<SimMember> reserve;
    private final Consumer<SimMember> retire;
    /** Reconfig requests since the last quiet phase. */
    private final List<SimAdmin> asked = new ArrayList<>();

    /**
     * @param members the live list of members; this class adds joining members and removes retired ones
     * @param reserve members that may join, in order of id
     * @param retire stops a member permanently
     */
    ReconfigFaults(SimContext context, List<SimMember> members, List<SimMember> reserve, Consumer<SimMember> retire) {
        this.context = context;
        this.members = members;
        this.reserve = new ArrayList<>(reserve);
        this.retire = retire;
    }

    /**
     * Whether an uncommitted configuration may still take effect, because a request is unanswered or a joint
     * configuration is in force.
     */
    boolean mayBeInProgress() {
        Configuration current = context.invariants().configuration();
        return current == null || current.isJoint() || asked.stream().anyMatch(admin -> !admin.isAnswered());
    }

    /** The time of the last request. A member that was not in sync receives its request late. */
    public long lastRequestNs() {
        return asked.stream().mapToLong(SimAdmin::askedNs).max().orElse(0);
    }

    /** Forgets unanswered requests. They can no longer take effect once all members have converged. */
    void onConverged() {
        asked.clear();
    }

    /**
     * Whether intact disks form a majority of both the current and the requested voters. Every quorum then holds all
     * acknowledged writes, whatever happened to the other disks.
     */
    private boolean hasIntactMajorities(Configuration current, List<String> joining, List<Integer> leaving) {
        List<Integer> voters = new ArrayList<>();
        for (SimMember member : members) {
            ConfigMember named = current.member(member.id());
            String key = "server." + member.id() + "=";
            Optional<String> line =
                    joining.stream().filter(each -> each.startsWith(key)).findAny();
            boolean votes = line.map(each -> each.contains(":participant;"))
                    .orElse(named != null && named.voter() && !leaving.contains(member.id()));
            if (votes) {
                voters.add(member.id());
            }
        }
        return hasIntactMajority(current, current.voters()) && hasIntactMajority(current, voters);
    }

    private boolean hasIntactMajority(Configuration current, List<Integer> voters) {
        long intact = members.stream()
                .filter(member -> voters.contains(member.id())
                        && member.disk().isIntact()
                        && (member.isCommittedVoter() || !current.voters().contains(member.id())))
                .count();
        return intact > voters.size() / 2;
    }

    /** Adds, removes or changes one or two members. Returns false if no request was sent. */
    boolean inject(SimRandom random) {
        Configuration current = context.invariants().configuration();
        if (current == null) {
            return false;
        }
        retireRemoved(current, random);
        List<String> joining = new ArrayList<>();
        List<Integer> leaving = new ArrayList<>();
        int kind = random.below(6);
        int pair = 1 + random.below(2);
        if (kind <= 2) {
            joining.addAll(joiners(current, pair, random));
        }
        if (kind == 2 || kind == 3) {
            leaving.addAll(leavers(current, pair, random));
        }
        if (kind >= 4) {
            ConfigMember other = random.pick(current.members());
            boolean voter = kind == 4 ? !other.voter() : other.voter();
            joining.add(line(other.id(), kind == 5, voter));
        }
        List<SimProcess> running = members.stream()
                .map(SimMember::process)
                .filter(process -> process != null && process.isLoaded())
                .toList();
        return current.voters().size() + joining.size() <= MAX_VOTERS
                && joining.size() + leaving.size() > 0
                && ask(current, joining, leaving, running, random);
    }

    /**
     * Replaces most voters at once with observers and new members. The old voters are removed or become observers. New
     * members are often started well in advance.
     *
     * @return whether the request was sent
     */
    boolean replaceVoters(SimRandom random) {
        Configuration current = context.invariants().configuration();
        if (current == null) {
            return false;
        }
        retireRemoved(current, random);
        List<Integer> old = new ArrayList<>(current.voters());
        int wanted = random.chance(0.7) ? old.size() : random.pick(List.of(1, 3, 5));
        List<Integer> others = new ArrayList<>(current.observers());
        members.stream().filter(member -> member.id() > current.highestId()).forEach(member -> others.add(member.id()));
        boolean ready = others.size() >= wanted || reserve.isEmpty();
        while (others.size() < wanted && !reserve.isEmpty()) {
            others.add(startNext().id());
        }
        if (others.isEmpty() || (!ready && random.chance(0.7))) {
            return false;
        }
        if (old.size() > 1 && random.chance(0.3)) {
            takeOne(old, random);
        }
        List<String> joining = new ArrayList<>();
        List<Integer> leaving = new ArrayList<>();
        while (joining.size() < wanted && !others.isEmpty()) {
            joining.add(line(takeOne(others, random), false, true));
        }
        if (reserve.isEmpty() || random.chance(0.5)) {
            old.forEach(id -> joining.add(line(id, false, false)));
        } else {
            leaving.addAll(old);
        }
        List<SimProcess> inSync = members.stream()
                .map(SimMember::process)
                .filter(process -> process != null
                        && process.isLoaded()
                        && process.status().peer().inSync())
                .toList();
        return ask(current, joining, leaving, inSync, random);
    }

    /** Promotes all observers to voters. Returns false if there are none. */
    public boolean promoteObservers(SimProcess asked) {
        Configuration current = context.invariants().configuration();
        if (current == null || current.observers().isEmpty()) {
            return false;
        }
        List<String> lines =
                current.observers().stream().map(id -> line(id, false, true)).toList();
        SimAdmin.ask(context, asked, new Command.Reconfig(String.join(",", lines), "", null, Command.ANY_VERSION));
        return true;
    }

    /** @param askable the request goes to one of these */
    private boolean ask(
            Configuration current,
            List<String> joining,
            List<Integer> leaving,
            List<SimProcess> askable,
            SimRandom random) {
        if (askable.isEmpty() || !hasIntactMajorities(current, joining, leaving)) {
            return false;
        }
        long from = random.chance(0.5) ? current.version() : Command.ANY_VERSION;
        asked.add(SimAdmin.ask(context, random.pick(askable), command(current, joining, leaving, from, random)));
        return true;
    }

    private static Command command(
            Configuration current, List<String> joining, List<Integer> leaving, long from, SimRandom random) {
        String gone = String.join(",", leaving.stream().map(String::valueOf).toList());
        if (random.chance(0.8)) {
            return new Command.Reconfig(String.join(",", joining), gone, null, from);
        }
        List<String> all = new ArrayList<>(joining);
        for (ConfigMember member : current.members()) {
            String key = "server." + member.id() + "=";
            if (!leaving.contains(member.id()) && joining.stream().noneMatch(line -> line.startsWith(key))) {
                all.add(key + member.address());
            }
        }
        return new Command.Reconfig("", "", String.join("\n", all), from);
    }

    private void retireRemoved(Configuration current, SimRandom random) {
        for (SimMember member : List.copyOf(members)) {
            boolean removed = current.member(member.id()) == null && member.id() <= current.highestId();
            if (removed && random.chance(0.4)) {
                members.remove(member);
                retire.accept(member);
            }
        }
    }

    /** Returns server lines for members that may join. A member started here may have to wait for the next request. */
    private List<String> joiners(Configuration current, int count, SimRandom random) {
        List<String> lines = new ArrayList<>();
        for (SimMember member : members) {
            if (member.id() > current.highestId() && lines.size() < count) {
                lines.add(line(member.id(), false, random.chance(0.75)));
            }
        }
        while (lines.size() < count && !reserve.isEmpty()) {
            SimMember next = startNext();
            if (random.chance(0.5)) {
                break;
            }
            lines.add(line(next.id(), false, true));
        }
        return lines;
    }

    private static int takeOne(List<Integer> ids, SimRandom random) {
        int taken = random.pick(ids);
        ids.removeIf(id -> id == taken);
        return taken;
    }

    private SimMember startNext() {
        SimMember next = reserve.removeFirst();
        members.add(next);
        next.start();
        return next;
    }

    private static List<Integer> leavers(Configuration current, int count, SimRandom random) {
        List<ConfigMember> staying = new ArrayList<>(current.members());
        List<Integer> leaving = new ArrayList<>();
        while (leaving.size() < count && staying.size() > 1) {
            leaving.add(staying.remove(random.below(staying.size())).id());
        }
        return leaving;
    }

    private static String line(int id, boolean moved, boolean voter) {
        String host = "m" + id + (moved ? "x" : "");
        return "server." + id + "=" + host + ":2888:3888:" + (voter ? "participant" : "observer") + ";" + host
                + ":2181";
    }
}
