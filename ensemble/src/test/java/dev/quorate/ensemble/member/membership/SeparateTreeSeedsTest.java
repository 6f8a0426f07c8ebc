package dev.quorate.ensemble.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.ManualClock;
import dev.quorate.ensemble.member.membership.SeparateTreeGuard.State;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeUse;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.NOPLogger;

/**
 * Runs the guards of three hosts that have started alone, with drawn delays, partitions, pauses, restarts and clients.
 * The hosts around the guards model {@link ServerLineMonitor}.
 */
class SeparateTreeSeedsTest {
    private static final int STEP_MS = 100;
    private static final int PEER_TIMEOUT_MS = 1000;
    private static final int FAULT_PHASE_MS = 20_000;
    private static final int QUIET_PHASE_MS = 45_000;
    private static final List<TreeUse> USES = List.of(TreeUse.UNUSED, TreeUse.SESSIONS, TreeUse.USED);
    private static final List<ServerLine> LINES = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new ServerLine(id, "h" + id, 1, 2, false, "", 0, "", 0))
            .toList();

    @SeededTest(fixed = 700, from = 1)
    void hostsAgreeOnOneTreeUnlessSeveralHaveZnodes(Seeds seeds) {
        var agreed = new LongSummaryStatistics();
        seeds.run(seed -> agreed.accept(new Run(seed).run() ? 1 : 0));
        assertThat(agreed.getAverage())
                .as("the share of runs that end with one tree")
                .isGreaterThanOrEqualTo(0.5)
                .isLessThan(1);
    }

    private static final class Run {
        private record Event(long atMs, long order, Runnable action) {}

        private final SplittableRandom random;
        private final ManualClock clock = new ManualClock();
        private final PriorityQueue<Event> events =
                new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::order));
        private final List<Host> hosts = new ArrayList<>();
        private final List<String> yields = new ArrayList<>();
        private final int maxDelayMs;
        private final double slowShare;
        private final double faultsPerStep;
        private final double writesPerStep;
        /** By the sum of the two ids, which names a pair of three hosts. */
        private final long[] partitionEndMs = new long[6];

        private long order;
        private boolean isQuiet;

        Run(long seed) {
            random = new SplittableRandom(seed);
            maxDelayMs = pick(List.of(200, 1000, 2000, 4000, 10_000));
            slowShare = pick(List.of(0.1, 0.5, 0.9));
            faultsPerStep = pick(List.of(0.0, 0.01, 0.05));
            writesPerStep = pick(List.of(0.01, 0.05, 0.2));
            LINES.forEach(line -> hosts.add(new Host(line.id())));
        }

        /** Returns whether one tree is left. */
        boolean run() {
            hosts.forEach(Host::restart);
            pass(FAULT_PHASE_MS);
            isQuiet = true;
            pass(QUIET_PHASE_MS);

            List<Host> owners = hosts.stream().filter(host -> host.use != null).toList();
            boolean agreed = owners.size() == 1;
            for (Host host : hosts) {
                // A learner whose leader has yielded keeps a copy with znodes, and serves no clients.
                check(host.use != null || host.leader != null || host.copyIsUsed, host.id + " has joined no tree");
                check(agreed || host.use == null || host.use == TreeUse.USED, host.id + " keeps an empty tree");
                if (host.use != null || host.leader != null) {
                    check(host.acceptsClients() == agreed, host.id + (agreed ? " refuses clients" : " serves apart"));
                }
            }
            return agreed;
        }

        private void pass(int ms) {
            for (long endMs = clock.nowMs + ms; clock.nowMs < endMs; ) {
                long stepEndMs = clock.nowMs + STEP_MS;
                while (!events.isEmpty() && events.element().atMs() <= stepEndMs) {
                    Event event = events.remove();
                    clock.nowMs = event.atMs();
                    event.action().run();
                }
                clock.nowMs = stepEndMs;
                if (!isQuiet && chance(faultsPerStep)) {
                    injectFault();
                }
                hosts.forEach(Host::tick);
            }
        }

        private void injectFault() {
            Host host = pick(hosts);
            long endMs = clock.nowMs + random.nextInt(8000);
            switch (random.nextInt(3)) {
                case 0 -> partitionEndMs[random.nextInt(3, 6)] = endMs;
                case 1 -> host.pauseEndMs = endMs;
                default -> host.restart();
            }
        }

        private int delayMs() {
            return random.nextInt(!isQuiet && chance(slowShare) ? maxDelayMs : 50);
        }

        private void after(long delayMs, Runnable action) {
            events.add(new Event(clock.nowMs + delayMs, order++, action));
        }

        private boolean chance(double probability) {
            return random.nextDouble() < probability;
        }

        private <T> T pick(List<T> from) {
            return from.get(random.nextInt(from.size()));
        }

        private void check(boolean holds, String violation) {
            assertThat(holds).as("%s after %s", violation, yields).isTrue();
        }

        private final class Host implements SeparateTreeGuard.Local, TreeInquiries {
            final int id;
            String clusterId;
            /** Null once the host has yielded. */
            @Nullable
            TreeUse use = pick(USES);

            boolean hasHadZnodes = use != TreeUse.UNUSED || chance(0.5);
            /** Null while the process is down. */
            @Nullable
            SeparateTreeGuard guard;

            @Nullable
            Host leader;

            long leaderHeardMs;
            boolean copyIsUsed;
            long pauseEndMs;
            int boot;

            Host(int id) {
                this.id = id;
                clusterId = "tree " + id;
            }

            void restart() {
                guard = null;
                leader = null;
                pauseEndMs = 0;
                int next = ++boot;
                after(random.nextInt(300, 3000), () -> {
                    if (boot == next) {
                        guard = new SeparateTreeGuard(id, LINES, this, this, clock, NOPLogger.NOP_LOGGER);
                        guard.start();
                    }
                });
            }

            boolean runs() {
                return guard != null && clock.nowMs >= pauseEndMs;
            }

            boolean reaches(Host other) {
                return other.guard != null && clock.nowMs >= partitionEndMs[id + other.id];
            }

            boolean acceptsClients() {
                return guard != null && !guard.refusesClients() && !guard.holdsProposals();
            }

            void tick() {
                if (!runs()) {
                    return;
                }
                SeparateTreeGuard running = Objects.requireNonNull(guard);
                if (use == null) {
                    follow();
                } else if (!isQuiet && acceptsClients() && chance(writesPerStep)) {
                    use = pick(USES);
                    hasHadZnodes |= use != TreeUse.UNUSED;
                } else if (use == TreeUse.SESSIONS && running.refusesClients() && !running.holdsExpiry()) {
                    use = chance(isQuiet ? 0.5 : 0.02) ? TreeUse.UNUSED : use;
                }
                running.tick(clock.nowMs);
            }

            private void follow() {
                for (Host other : hosts) {
                    if (other.use != null && other.clusterId.equals(clusterId) && reaches(other) && other.runs()) {
                        leader = other;
                        leaderHeardMs = clock.nowMs;
                        copyIsUsed = other.use == TreeUse.USED;
                    }
                }
                // A pause of this process is not the leader's silence.
                leader = clock.nowMs - Math.max(leaderHeardMs, pauseEndMs) < PEER_TIMEOUT_MS ? leader : null;
            }

            /** Runs the action in the present process, once that is not paused. */
            private void onLoop(int ofBoot, Runnable action) {
                if (boot == ofBoot && clock.nowMs < pauseEndMs) {
                    after(pauseEndMs - clock.nowMs, () -> onLoop(ofBoot, action));
                } else if (boot == ofBoot) {
                    action.run();
                }
            }

            @Override
            public void ask(PeerAddress server, Consumer<@Nullable Answer> onDone) {
                Host other = hosts.get(server.id() - 1);
                int asker = boot;
                int lookupMs = delayMs();
                long connectMs = clock.nowMs + lookupMs;
                after(lookupMs + delayMs(), () -> {
                    if (!reaches(other) || !other.runs()) {
                        after(PEER_TIMEOUT_MS, () -> onLoop(asker, () -> onDone.accept(null)));
                        return;
                    }
                    TreeUse told = other.tellUse();
                    String tree = other.clusterId;
                    Runnable deliver = () ->
                            onDone.accept(new Answer(tree, told, !tree.equals(clusterId), clock.nowMs - connectMs));
                    after(delayMs(), () -> onLoop(asker, deliver));
                });
            }

            private TreeUse tellUse() {
                Objects.requireNonNull(guard).updateState();
                return use != null ? use : leader != null && copyIsUsed ? TreeUse.USED_COPY : TreeUse.NONE;
            }

            @Override
            public void answerWith(Supplier<TreeInfo> own) {}

            @Override
            public State state() {
                if (use == null) {
                    return leader != null ? State.LEARNER : copyIsUsed ? State.SETTLED : State.STRANDED;
                }
                return use == TreeUse.USED
                        ? State.USED_ALONE
                        : use == TreeUse.SESSIONS ? State.SESSIONS_ALONE : State.UNUSED_ALONE;
            }

            @Override
            public boolean hasHadZnodes() {
                return hasHadZnodes;
            }

            @Override
            public boolean replicatesWith(int otherId) {
                Host other = hosts.get(otherId - 1);
                return leader == other || (other.leader == this && use != null);
            }

            @Override
            public void yieldTo(String tree) {
                yields.add(id + " to " + tree);
                check(use != TreeUse.USED && !copyIsUsed, id + " has discarded znodes");
                use = null;
                clusterId = tree;
                restart();
                check(hosts.stream().anyMatch(host -> host.use != null), "no host has a tree left");
            }
        }
    }
}
