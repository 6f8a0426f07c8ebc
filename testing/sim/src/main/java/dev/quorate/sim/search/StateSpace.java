package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.sim.search.Channels.Channel;
import dev.quorate.sim.search.MemberStates.Sent;
import dev.quorate.sim.search.MemberStates.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The states of a whole ensemble, and what a {@link Step} does to one. A state is a short array of numbers: the spent
 * budgets, the {@link Ledger}, and a square matrix. That has each member's state on its diagonal, and each direction of
 * each link elsewhere.
 */
final class StateSpace {
    private static final int SPENT = 0;
    private static final int LEDGER = 1;
    private static final int MATRIX = 2;

    private final Setup setup;
    private final Interner<Input> inputs = new Interner<>();
    private final Interner<Ledger> ledgers = new Interner<>();
    private final Channels channels = new Channels(inputs);
    private final MemberStates members;

    StateSpace(Setup setup) {
        this.setup = setup;
        this.members = new MemberStates(setup, inputs);
    }

    int memberStates() {
        return members.size();
    }

    /** Returns the state in which all members have started on empty disks, and their links are coming up. */
    State initial() {
        State state = new State(new int[MATRIX + setup.servers() * setup.servers()]);
        state.cells[LEDGER] = ledgers.numberOf(Ledger.EMPTY);
        for (int id = 1; id <= setup.servers(); id++) {
            state.cells[cell(id, id)] = members.initial(id);
            for (int other = 1; other < id; other++) {
                state.replaceLink(id, other, false);
            }
        }
        return state;
    }

    State stateOf(int[] cells) {
        return new State(cells);
    }

    private int cell(int from, int to) {
        return MATRIX + (from - 1) * setup.servers() + to - 1;
    }

    /** A state, and what the step that led to it has shown. It does not change once {@link #after} has returned it. */
    final class State {
        private final int[] cells;
        private List<Milestone> milestones = List.of();
        private @Nullable Violation violation;

        private State(int[] cells) {
            this.cells = cells;
        }

        int[] cells() {
            return cells;
        }

        List<Milestone> milestones() {
            return milestones;
        }

        @Nullable
        Violation violation() {
            return violation;
        }

        Setup setup() {
            return setup;
        }

        /** Returns the counts of {@link Budget#spentIn}. */
        int spent() {
            return cells[SPENT];
        }

        State withNothingSpent() {
            State state = new State(cells.clone());
            state.cells[SPENT] = 0;
            return state;
        }

        Ledger ledger() {
            return ledgers.get(cells[LEDGER]);
        }

        Observation member(int id) {
            return members.observe(cells[cell(id, id)]);
        }

        /** Returns the state in which an input would leave a member. */
        Observation memberAfter(int id, Input input) {
            return members.observe(members.transition(cells[cell(id, id)], inputs.numberOf(input))
                    .next());
        }

        Channel channel(int from, int to) {
            return channels.get(cells[cell(from, to)]);
        }

        Input nextInput(int from, int to) {
            return inputs.get(channel(from, to).first());
        }

        int messagesInFlight() {
            int messages = 0;
            for (int from = 1; from <= setup.servers(); from++) {
                for (int to = 1; to <= setup.servers(); to++) {
                    messages += from == to ? 0 : channel(from, to).messages();
                }
            }
            return messages;
        }

        State after(Step step) {
            State next = new State(cells.clone());
            Budget budget = step.budget();
            if (budget != null) {
                next.cells[SPENT] = budget.spendIn(spent());
            }
            switch (step) {
                case Step.Deliver deliver -> next.deliver(deliver.from(), deliver.to());
                case Step.Act act -> next.act(act.member(), act.input());
                case Step.Reset reset -> next.replaceLink(reset.one(), reset.other(), true);
                case Step.Partition partition -> next.cutLinks(partition.member());
            }
            return next;
        }

        private void deliver(int from, int to) {
            Channel channel = channel(from, to);
            set(from, to, channel.withoutFirst());
            handle(to, channel.first());
        }

        private void act(int id, Input input) {
            handle(id, inputs.numberOf(input));
            if (input == Input.Local.CRASH || input == Input.Local.EMPTY_DISK) {
                for (int peer = 1; peer <= setup.servers(); peer++) {
                    if (peer != id && !channel(peer, id).isCut()) {
                        replaceLink(id, peer, false);
                    }
                }
            }
        }

        private void handle(int id, int input) {
            Observation before = member(id);
            Transition transition = members.transition(cells[cell(id, id)], input);
            cells[cell(id, id)] = transition.next();
            milestones = transition.milestones();
            violation = transition.violation();
            for (Sent sent : transition.sent()) {
                if (!channel(sent.to(), id).isReceiverConnected()) {
                    continue;
                }
                if (sent.input() == MemberStates.DISCONNECT) {
                    replaceLink(id, sent.to(), false);
                } else {
                    set(id, sent.to(), channel(id, sent.to()).plus(sent.input()));
                }
            }
            if (transition.concernsLedger()) {
                updateLedger(before, member(id));
            }
        }

        private void updateLedger(Observation before, Observation after) {
            Ledger ledger = ledger();
            try {
                List<Observation> all = IntStream.rangeClosed(1, setup.servers())
                        .mapToObj(this::member)
                        .toList();
                ledger.check(before, after, all);
            } catch (Violation found) {
                violation = violation == null ? found : violation;
            }
            Ledger next = ledger.record(before, after);
            cells[LEDGER] = ledgers.numberOf(next);
            if (!after.isLeading()
                    && next.committed().size() > ledger.committed().size()) {
                milestones = new ArrayList<>(milestones);
                milestones.add(Milestone.FOLLOWER_COMMITS_FIRST);
            }
        }

        /** @param oneHasLink false if that member has closed the old link itself, or has restarted */
        private void replaceLink(int one, int other, boolean oneHasLink) {
            set(other, one, reconnecting(other, oneHasLink));
            set(one, other, reconnecting(one, true));
        }

        /**
         * A new link implies that the old one is down. Only ballots show the time between the two events to other
         * members, so they are separate steps only if ballots are delivered.
         */
        private Channel reconnecting(int peer, boolean hadLink) {
            Disk disk = member(peer).disk();
            Input up = new Input.LinkUp(
                    peer,
                    new PeerInfo(disk.incarnation(), 1, !disk.initialMembers().isEmpty(), setup.featureLevel()));
            return channels.of(
                    hadLink && setup.deliversBallots() ? List.of(new Input.LinkDown(peer), up) : List.of(up), false);
        }

        private void cutLinks(int id) {
            for (int peer = 1; peer <= setup.servers(); peer++) {
                if (peer != id) {
                    set(id, peer, channels.of(List.of(new Input.LinkDown(id)), true));
                    set(peer, id, channels.of(List.of(new Input.LinkDown(peer)), true));
                }
            }
        }

        private void set(int from, int to, Channel channel) {
            cells[cell(from, to)] = channel.number();
        }
    }
}
