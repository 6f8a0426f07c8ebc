package dev.quorate.e2e.rig;

import dev.quorate.e2e.rig.net.Host;
import dev.quorate.e2e.rig.net.Libc;
import dev.quorate.e2e.rig.net.Link;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.jspecify.annotations.Nullable;

/** What happens to members, and to the links between them. */
final class MemberEvents {
    private MemberEvents() {}

    /** A set of links between members. */
    record Links(List<Integer> from, List<Integer> to, boolean bothWays) {
        static Links between(int position, List<Integer> others) {
            return new Links(List.of(position), others, true);
        }

        static Links among(List<Integer> positions) {
            return new Links(positions, positions, false);
        }

        static Links outOf(int position, List<Integer> others) {
            return new Links(List.of(position), others, false);
        }

        static Links into(int position, List<Integer> others) {
            return new Links(others, List.of(position), false);
        }

        /** Whether one of them joins these members, in either direction. */
        boolean connect(int one, int other) {
            return one != other
                    && ((from.contains(one) && to.contains(other)) || (from.contains(other) && to.contains(one)));
        }

        /** Returns the source and the target of each. */
        List<List<Host>> hosts(Run run) {
            return from.stream()
                    .flatMap(source -> to.stream()
                            .filter(target -> !target.equals(source))
                            .map(target -> List.of(
                                    run.member(source).host(),
                                    run.member(target).host())))
                    .flatMap(pair -> bothWays ? Stream.of(pair, pair.reversed()) : Stream.of(pair))
                    .toList();
        }

        /** @param link null for the normal one */
        void shape(Run run, @Nullable Link link) throws IOException, InterruptedException {
            for (List<Host> pair : hosts(run)) {
                run.network()
                        .shape(
                                pair.getFirst(),
                                pair.getLast(),
                                link == null ? run.normalLink(pair.getFirst(), pair.getLast()) : link);
            }
            run.log(this + ": " + (link == null ? "normal" : link));
        }

        @Override
        public String toString() {
            return from + (bothWays ? " <-> " : " -> ") + to;
        }
    }

    /** The links between one member and the others, while they have no fault. */
    record Distant(int position, Link link) implements Event {
        @Override
        public void prepare(Run run) throws Exception {
            run.setDistance(run.member(position).host(), link);
        }
    }

    record LinkFault(Links links, Link link, Window window) implements Event {
        @Override
        public void prepare(Run run) {
            window.schedule(run, on -> links.shape(run, on ? link : null));
        }
    }

    /** The path forgets the connection between two members, as a firewall can. New connections work. */
    record LostConnection(int position, int otherPosition, int atMs) implements Event {
        @Override
        public void prepare(Run run) {
            run.at(atMs, () -> {
                int count = run.network()
                        .forgetConnections(
                                run.member(position).host(),
                                run.member(otherPosition).host(),
                                Member.PEER_PORT);
                run.log(this + " drops " + count + " connections");
            });
        }
    }

    /** The member loses its links to the healthy clients. */
    record ClientsCutOff(int position, Window window) implements Event {
        @Override
        public void prepare(Run run) {
            Host clients = run.host(Site.NEAR);
            Host member = run.member(position).host();
            window.schedule(
                    run,
                    on -> run.network()
                            .shapeBothWays(clients, member, on ? Link.CUT : run.normalLink(clients, member)));
        }
    }

    /** The delay rises each second, in steps that no timeout notices. */
    record CreepingDelay(Links links, int finalDelayMs, Window window) implements Event {
        private static final int STEP_MS = 200;

        @Override
        public void prepare(Run run) {
            window.schedule(run, on -> {
                for (int delayMs = STEP_MS; on && delayMs < finalDelayMs; delayMs += STEP_MS) {
                    links.shape(run, Link.ofDelayMs(delayMs));
                    run.sleepUntil(run.nowMs() + 1_000);
                }
                links.shape(run, on ? Link.ofDelayMs(finalDelayMs) : null);
            });
        }
    }

    /** The links get a low rate, and a bulk transfer fills the queue of each until the run ends. */
    record Congestion(Links links, int megabitsPerSecond, int queueMs, int startMs) implements Event {
        @Override
        public void prepare(Run run) throws IOException {
            List<Socket> senders = new ArrayList<>();
            for (List<Host> pair : links.hosts(run)) {
                try (var atTarget = pair.getLast().enter();
                        var listener = new ServerSocket(0);
                        var atSource = pair.getFirst().enter()) {
                    senders.add(run.closeAtEnd(new Socket(pair.getLast().address(), listener.getLocalPort())));
                    Socket receiver = run.closeAtEnd(listener.accept());
                    run.inBackground(() -> receiver.getInputStream().transferTo(OutputStream.nullOutputStream()));
                }
            }
            Window.from(startMs).schedule(run, on -> {
                links.shape(run, on ? Link.ofDelayMs(5).withRate(megabitsPerSecond, queueMs) : null);
                if (on) {
                    senders.forEach(sender -> run.asFault(() -> flood(sender)));
                }
            });
        }

        private static void flood(Socket sender) throws IOException {
            var bytes = new byte[65_536];
            while (!Thread.interrupted()) {
                sender.getOutputStream().write(bytes);
            }
        }
    }

    record Pause(int position, Window window) implements Event {
        @Override
        public void prepare(Run run) {
            window.schedule(run, run.member(position)::setPaused);
        }
    }

    /**
     * The member stops when its threads together have used their share of a period, like a throttled container. What it
     * has used beyond that counts against the next periods. A cgroup would need root.
     */
    record CpuLimit(int position, int percent, int startMs) implements Event {
        private static final int PERIOD_MS = 100;
        private static final int POLL_MS = 2;

        @Override
        public void prepare(Run run) {
            Member member = run.member(position);
            run.at(startMs, () -> {
                try {
                    throttle(run, member);
                } finally {
                    member.setPaused(false);
                }
            });
        }

        private void throttle(Run run, Member member) throws InterruptedException {
            long quotaNs = PERIOD_MS * 1_000_000L * percent / 100;
            long allowedNs = Long.MAX_VALUE;
            for (long endMs = (long) startMs + PERIOD_MS; ; endMs += PERIOD_MS) {
                allowedNs = Math.min(allowedNs, Libc.cpuNs(member.pid())) + quotaNs;
                while (run.nowMs() < endMs) {
                    boolean isUsedUp = Libc.cpuNs(member.pid()) >= allowedNs;
                    member.setPaused(isUsedUp);
                    run.sleepUntil(isUsedUp ? endMs : run.nowMs() + POLL_MS);
                }
            }
        }
    }

    /** Each fsync that begins in the window takes this long. */
    record SlowDisk(int position, int fsyncMs, Window window) implements Event {
        @Override
        public void prepare(Run run) {
            window.schedule(run, on -> run.member(position).setFsyncDelayMs(on ? fsyncMs : 0));
        }
    }

    /** The process is killed, and stays down. */
    record Crash(int position, int atMs) implements Event {
        @Override
        public void prepare(Run run) {
            run.at(atMs, run.member(position)::crash);
        }
    }

    /** A planned restart, before which a leader of Quorate hands over. */
    record Restart(int position, int atMs) implements Event {
        @Override
        public void prepare(Run run) {
            run.at(atMs, run.member(position)::restart);
        }
    }

    /** The member is down before the probes connect. */
    record Down(int position) implements Event {
        @Override
        public void prepare(Run run) {
            run.member(position).crash();
        }
    }

    /** A member starts with an empty disk, and has to fetch a snapshot. */
    record CatchUp(int position, int megabytes) implements Event {
        private static final int SNAP_COUNT = 200;

        @Override
        public List<String> settings() {
            return List.of("snapCount=" + SNAP_COUNT);
        }

        @Override
        public void prepare(Run run) throws Exception {
            Member member = run.member(position);
            member.crash();
            Folders.wipeData(member.data());
            var data = new byte[100_000];
            for (int i = 0; i < megabytes * 10; i++) {
                ThreadLocalRandom.current().nextBytes(data); // Zeros could be compressed.
                run.admin(0).create("/bulk-" + i, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            for (int i = 0; i < 3 * SNAP_COUNT; i++) {
                run.admin(0).setData("/bulk-0", null, -1);
            }
            CompletableFuture<Long> caughtUp = run.expect(Outcome.Milestone.CAUGHT_UP);
            run.at(0, () -> {
                member.startOnHost();
                while (member.role().isEmpty()) {
                    run.sleepUntil(run.nowMs() + 500);
                }
                caughtUp.complete(run.nowMs());
            });
        }
    }
}
