package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.sim.search.Input.Local;
import dev.quorate.sim.search.StateSpace.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the steps that are possible in a state. */
final class Choices {
    private final State state;
    private final Bounds bounds;
    private final List<Step> steps = new ArrayList<>();

    private Choices(State state, Bounds bounds) {
        this.state = state;
        this.bounds = bounds;
    }

    static List<Step> in(State state, Bounds bounds) {
        Choices choices = new Choices(state, bounds);
        for (int id = 1; id <= state.setup().servers(); id++) {
            Observation member = state.member(id);
            choices.addProgress(member);
            choices.addRequests(member);
            choices.addFaults(id);
        }
        return choices.steps;
    }

    private void addProgress(Observation member) {
        int id = member.id();
        if (member.nextDiskTask() != null) {
            steps.add(new Step.Act(id, Local.FINISH_DISK_TASK, null));
        }
        if (member.tree() == null) {
            steps.add(new Step.Act(id, Local.LOAD_TREE, null));
        }
        for (int peer = 1; peer <= state.setup().servers(); peer++) {
            if (peer != id && !state.channel(peer, id).isEmpty()) {
                steps.add(new Step.Deliver(peer, id));
            }
        }
    }

    private void addRequests(Observation member) {
        int id = member.id();
        PeerView view = member.view();
        if (member.isActivated()) {
            if (allows(Budget.WRITES, id)) {
                addProposal(member, new Input.Propose(Transactions.write(id)), Budget.WRITES);
            }
            add(id, new Input.Sync(Logs.lastZxid(state.ledger().committed())), Budget.SYNCS);
            add(id, Local.HAND_OVER, Budget.HAND_OVERS);
            addReconfig(member);
        }
        if (view.inSync() && view.durableCommittedZxid() > member.disk().snapshotZxid()) {
            add(id, Local.TAKE_SNAPSHOT, Budget.SNAPSHOTS);
        }
        if (member.isLooking()
                && (member.tree() != null || state.setup().nominatesWithoutTree())
                && allows(Budget.NOMINATIONS, id)
                && state.memberAfter(id, Local.NOMINATE).isLeading()) {
            add(id, Local.NOMINATE, Budget.NOMINATIONS);
        }
    }

    /** Stands for {@code ReconfigDriver}: one change at a time, and each step once the previous one is committed. */
    private void addReconfig(Observation leader) {
        Configuration current = leader.view().configuration();
        List<ConfigMember> next = current.next();
        if ((next == null && !allows(Budget.RECONFIGS, leader.id())) || hasUncommittedConfiguration(leader)) {
            return;
        }
        if (next != null) {
            Configuration last = current.changed(current.version(), current.level(), next);
            addProposal(leader, new Input.Propose(Transactions.setting(last)), null);
            return;
        }
        List<ConfigMember> wanted = new ArrayList<>();
        for (int id : state.setup().wantedVoters()) {
            ConfigMember voter = voterInSync(leader, id);
            voter = voter == null ? current.member(id) : voter;
            if (voter == null) {
                return;
            }
            wanted.add(voter);
        }
        if (!wanted.equals(current.members())) {
            addProposal(leader, new Input.Propose(Transactions.setting(current.joint(wanted))), Budget.RECONFIGS);
        }
    }

    private static boolean hasUncommittedConfiguration(Observation leader) {
        return Logs.after(leader.history(), leader.view().committedZxid()).stream()
                .anyMatch(entry -> Transactions.configuration(entry) != null);
    }

    /** Returns a learner as a voter with its present disk, or null if it is not in sync. */
    private static @Nullable ConfigMember voterInSync(Observation leader, int id) {
        for (PeerView.LearnerView learner : leader.view().learners()) {
            if (learner.id() == id && learner.inSync() && learner.counts()) {
                return new ConfigMember(id, learner.incarnation(), true, "m" + id);
            }
        }
        return null;
    }

    /** Leaves out a proposal that a leader drops because it is handing over. */
    private void addProposal(Observation leader, Input proposal, @Nullable Budget budget) {
        if (!state.memberAfter(leader.id(), proposal).equals(leader)) {
            steps.add(new Step.Act(leader.id(), proposal, budget));
        }
    }

    private void addFaults(int id) {
        add(id, Local.TICK, Budget.TICKS);
        add(id, Local.TIME_OUT, Budget.TIMEOUTS);
        add(id, Local.PAUSE, Budget.PAUSES);
        add(id, Local.CRASH, Budget.CRASHES);
        add(id, Local.EMPTY_DISK, Budget.EMPTIED_DISKS);
        if (allows(Budget.PARTITIONS, id)) {
            steps.add(new Step.Partition(id));
        }
        for (int peer = 1; peer < id; peer++) {
            if ((allows(Budget.RESETS, id) || allows(Budget.RESETS, peer))
                    && !state.channel(peer, id).isCut()) {
                steps.add(new Step.Reset(peer, id));
            }
        }
    }

    private void add(int id, Input input, Budget budget) {
        if (allows(budget, id)) {
            steps.add(new Step.Act(id, input, budget));
        }
    }

    private boolean allows(Budget budget, int id) {
        return bounds.allows(budget, state.spent(), id);
    }
}
