package dev.quorate.bench;

import dev.quorate.bench.client.BlockingClient;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.RawClient.SessionExpiredException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures how long writes pause during a leader change. Clients of the followers write sequentially, and the gap is
 * the longest time between two acknowledged writes of any client. A disconnected client immediately tries the members
 * in turn and resumes its session, which is faster than client libraries do it.
 */
final class LeaderGaps {
    /** Warm-up rounds, so that each member has been leader and its JVM has compiled the leader's code. */
    private static final int UNCOUNTED_ROUNDS = 3;
    /** Hand-overs restart no process, so a longer warm-up lets JIT compilation finish. */
    private static final int UNCOUNTED_HAND_OVERS = 12;

    private static final int WRITERS_PER_MEMBER = 2;
    /** The number of acknowledged writes of each client before and after the leader change. */
    private static final int WRITES_EACH_SIDE = 200;

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int REDIAL_MS = 2;

    private LeaderGaps() {}

    /**
     * Returns the median gap in ms and the number of established connections to followers that broke. All members are
     * serving afterward.
     */
    static Sample measure(Members members, Workload.LeaderChange removal, boolean warmUp, int rounds)
            throws IOException, InterruptedException {
        double[] gapsMs = new double[rounds];
        int disconnects = 0;
        int uncounted = removal == Workload.LeaderChange.COMMAND ? UNCOUNTED_HAND_OVERS : UNCOUNTED_ROUNDS;
        for (int round = warmUp ? -uncounted : 0; round < rounds; round++) {
            MemberProcess leader = members.leader();
            List<Writer> writers = changeLeader(members, leader, removal);
            if (round >= 0) {
                gapsMs[round] = writers.stream()
                                .mapToLong(Writer::longestGapNanos)
                                .max()
                                .orElseThrow()
                        / Latencies.NANOS_PER_MS;
                disconnects += writers.stream().mapToInt(Writer::disconnects).sum();
            }
            if (removal != Workload.LeaderChange.COMMAND) {
                leader.restart();
            }
            members.awaitServing();
        }
        return Sample.ofGap(Results.median(gapsMs), disconnects);
    }

    /** Removes the leader while clients of the followers write, and returns those clients, stopped. */
    private static List<Writer> changeLeader(Members members, MemberProcess leader, Workload.LeaderChange removal)
            throws IOException, InterruptedException {
        List<InetSocketAddress> others = members.clients().stream()
                .filter(client -> !client.equals(leader.clientSocket()))
                .toList();
        var writers = new ArrayList<Writer>();
        try {
            for (int i = 0; i < WRITERS_PER_MEMBER * others.size(); i++) {
                writers.add(new Writer(others, i));
            }
            awaitWrites(writers);
            writers.forEach(Writer::resetMeasurements);
            switch (removal) {
                case KILL -> leader.kill();
                case TERMINATE -> leader.terminate();
                case COMMAND -> leader.handOver();
            }
            if (removal != Workload.LeaderChange.COMMAND) {
                leader.awaitExit();
            }
            awaitWrites(writers);
        } finally {
            for (Writer writer : writers) {
                writer.stop();
            }
        }
        return writers;
    }

    private static void awaitWrites(List<Writer> writers) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LIMIT_NANOS;
        int[] goals = writers.stream()
                .mapToInt(writer -> writer.writes() + WRITES_EACH_SIDE)
                .toArray();
        while (IntStream.range(0, goals.length).anyMatch(i -> writers.get(i).writes() < goals[i])) {
            if (System.nanoTime() > deadline) {
                throw new IOException("Writes did not resume within 60 s.");
            }
            Thread.sleep(REDIAL_MS);
        }
    }

    /** A client that writes on its own thread. */
    private static final class Writer implements Runnable {
        private final List<InetSocketAddress> members;
        private final String path;
        private final Thread thread;
        private RawClient.Session session = RawClient.Session.NONE;
        private int attempts;
        private volatile boolean stopped;
        private volatile int writes;
        private volatile long lastWriteNanos = System.nanoTime();
        private volatile long longestGapNanos;
        private volatile int disconnects;

        Writer(List<InetSocketAddress> members, int number) {
            this.members = members;
            this.attempts = number;
            this.path = Znodes.path(Workload.SMALL, number);
            this.thread = Thread.ofPlatform().name("writer-" + number).start(this);
        }

        int writes() {
            return writes;
        }

        long longestGapNanos() {
            return longestGapNanos;
        }

        /** Discards the measurements from before the leader change, which include JIT compilation. */
        void resetMeasurements() {
            synchronized (this) {
                longestGapNanos = 0;
                disconnects = 0;
            }
        }

        int disconnects() {
            return disconnects;
        }

        void stop() throws InterruptedException {
            stopped = true;
            thread.join();
        }

        @Override
        public void run() {
            byte[] data = Znodes.data(Workload.SMALL);
            while (!stopped) {
                boolean established = false;
                try (var client = BlockingClient.open(members.get(attempts++ % members.size()), session)) {
                    established = true;
                    session = client.session();
                    while (!stopped) {
                        client.setData(path, data);
                        onAcknowledged();
                    }
                } catch (SessionExpiredException e) {
                    session = RawClient.Session.NONE;
                } catch (IOException e) {
                    if (established) {
                        onDisconnected();
                    }
                    pause();
                }
            }
        }

        private synchronized void onDisconnected() {
            disconnects++;
        }

        private void onAcknowledged() {
            long now = System.nanoTime();
            synchronized (this) {
                longestGapNanos = Math.max(longestGapNanos, now - lastWriteNanos);
                lastWriteNanos = now;
                writes++;
            }
        }

        private void pause() {
            try {
                Thread.sleep(REDIAL_MS);
            } catch (InterruptedException e) {
                stopped = true;
            }
        }
    }
}
