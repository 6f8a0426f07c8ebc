package dev.quorate.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the reads that miss an acknowledged write. One session writes a znode, and another one reads it as soon as the
 * reply has arrived, without {@code sync}. Every ordered pair of members gets the same number of tries.
 *
 * @param allPercent the stale reads of all pairs, including those with both sessions on one member
 * @param leaderPercent the stale reads on the leader, after a write through a follower
 * @param worstPairPercent the stale reads of the pair that has the most
 */
public record StaleReads(double allPercent, double leaderPercent, double worstPairPercent) {
    public static final StaleReads NOT_MEASURED = new StaleReads(Double.NaN, Double.NaN, Double.NaN);

    /** With fewer tries for a pair, one stale read would be more than 1 %. */
    private static final int MIN_TRIES = 100;

    public static StaleReads run(int dataBytes, InetSocketAddress leader, Target target) throws IOException {
        var writers = new ArrayList<BlockingClient>();
        var readers = new ArrayList<BlockingClient>();
        try {
            for (InetSocketAddress member : target.members()) {
                writers.add(BlockingClient.open(member));
                readers.add(BlockingClient.open(member));
            }
            count(writers, readers, dataBytes, target.warmUp(), 1);
            return count(writers, readers, dataBytes, target.window(), MIN_TRIES)
                    .percentages(target.members().indexOf(leader));
        } finally {
            writers.addAll(readers);
            for (BlockingClient client : writers) {
                client.close();
            }
        }
    }

    private static Counts count(
            List<BlockingClient> writers, List<BlockingClient> readers, int dataBytes, Duration duration, int minTries)
            throws IOException {
        String path = Znodes.path(dataBytes, 0);
        byte[] data = Znodes.data(dataBytes);
        var counts = new Counts(writers.size());
        long startNanos = System.nanoTime();
        for (int tries = 0; tries < minTries || System.nanoTime() - startNanos < duration.toNanos(); tries++) {
            for (int writer = 0; writer < writers.size(); writer++) {
                for (int reader = 0; reader < readers.size(); reader++) {
                    long writtenZxid = writers.get(writer).setData(path, data);
                    counts.add(writer, reader, readers.get(reader).getData(path) < writtenZxid);
                }
            }
        }
        return counts;
    }

    /** The stale reads by the writer's member and the reader's member. */
    static final class Counts {
        private final int[][] stale;
        private int reads;

        Counts(int members) {
            stale = new int[members][members];
        }

        void add(int writer, int reader, boolean isStale) {
            reads++;
            stale[writer][reader] += isStale ? 1 : 0;
        }

        StaleReads percentages(int leader) {
            int members = stale.length;
            int all = 0;
            int onLeader = 0;
            int worst = 0;
            for (int writer = 0; writer < members; writer++) {
                onLeader += writer == leader ? 0 : stale[writer][leader];
                for (int count : stale[writer]) {
                    all += count;
                    worst = Math.max(worst, count);
                }
            }
            double triesPerPair = (double) reads / (members * members);
            return new StaleReads(
                    100.0 * all / reads, 100 * onLeader / (triesPerPair * (members - 1)), 100 * worst / triesPerPair);
        }
    }
}
