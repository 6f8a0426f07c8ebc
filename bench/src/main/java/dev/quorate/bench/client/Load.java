package dev.quorate.bench.client;

/**
 * Describes a workload.
 *
 * @param dataBytes the size of each znode's data
 * @param inFlight the number of unanswered requests that each connection keeps
 * @param alternating if true, only one request is in flight in total, and the connections send it in turn, so that the
 *     leader and each follower get equally many
 */
public record Load(Mix mix, int dataBytes, int connectionsPerMember, int inFlight, boolean alternating) {
    /** The kinds of request, and their shares. */
    public enum Mix {
        /** New znodes only. */
        CREATES(0),
        /** {@code setData} only. */
        WRITES(0),
        /** {@code getData} only. */
        READS(10),
        /** Seven reads and three {@code setData} out of ten. */
        MIXED(7);

        private final int readsOfTen;

        Mix(int readsOfTen) {
            this.readsOfTen = readsOfTen;
        }

        /** Whether a connection's {@code n}th request is a read; reads and writes alternate as evenly as they can. */
        boolean isRead(int n) {
            return Math.floorMod(n * 3, 10) < readsOfTen;
        }
    }

    /** Returns the standard workload: ten connections per member, with twenty requests in flight on each. */
    public static Load pipelined(Mix mix, int dataBytes) {
        return new Load(mix, dataBytes, 10, 20, false);
    }

    /** Returns the latency workload: one request in flight, sent to each member in turn. */
    public static Load oneInFlight(Mix mix, int dataBytes) {
        return new Load(mix, dataBytes, 1, 1, true);
    }
}
