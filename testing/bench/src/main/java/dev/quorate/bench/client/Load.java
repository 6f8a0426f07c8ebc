package dev.quorate.bench.client;

/**
 * Describes the requests of a throughput or latency workload.
 *
 * @param dataBytes the size of each znode's data
 * @param inFlight the number of unanswered requests that each connection keeps
 * @param alternating if true, only one request is in flight in total, and the connections send it in turn, so that the
 *     leader and each follower get equally many
 * @param minRequests the {@link Generator} extends its window until this many requests are answered
 */
public record Load(
        Mix mix, int dataBytes, int connectionsPerMember, int inFlight, boolean alternating, int minRequests) {
    static final int MULTI_OPERATIONS = 8_000;

    /** The kinds of request, and their shares. */
    public enum Mix {
        /** New znodes only. */
        CREATES(0, 1),
        /** {@code setData} only. */
        WRITES(0, 1),
        /** Multis of {@link #MULTI_OPERATIONS} operations, which create and delete one znode in turn. */
        MULTIS(0, 1),
        /** {@code getData} only. */
        READS(1, 1),
        /** {@code getData} of a single znode. */
        HOT_READS(1, 1),
        /** {@code getChildren} of a znode with 10,000 children. */
        LISTS(1, 1),
        /** Seven reads and three {@code setData} out of ten. */
        MIXED(7, 10),
        /** Two reads for each {@code setData}. */
        TWO_READS_ONE_WRITE(2, 3);

        private final int reads;
        private final int outOf;

        Mix(int reads, int outOf) {
            this.reads = reads;
            this.outOf = outOf;
        }

        /** Whether a connection's {@code n}th request is a read; reads and writes alternate as evenly as they can. */
        boolean isRead(int n) {
            return Math.floorMod(n * (outOf - reads), outOf) < reads;
        }

        /** Whether all requests are of one kind. */
        boolean isUniform() {
            return outOf == 1;
        }
    }

    /** Returns the standard workload: ten connections per member, with twenty requests in flight on each. */
    public static Load pipelined(Mix mix, int dataBytes) {
        return new Load(mix, dataBytes, 10, 20, false, 1);
    }

    /** Returns the latency workload: one request in flight, sent to each member in turn. */
    public static Load oneInFlight(Mix mix, int dataBytes) {
        return new Load(mix, dataBytes, 1, 1, true, 1);
    }

    /** Returns 200 connections per member, with one request in flight on each. */
    public static Load manyConnections(Mix mix, int dataBytes) {
        return new Load(mix, dataBytes, 200, 1, false, 1);
    }

    /** Returns ten connections per member that keep this many requests in flight each. */
    public static Load flood(Mix mix, int dataBytes, int inFlight) {
        return new Load(mix, dataBytes, 10, inFlight, false, 1);
    }

    /** Returns one connection per member with a thousand requests in flight, as a bulk import has. */
    public static Load oneConnection(Mix mix, int dataBytes) {
        return new Load(mix, dataBytes, 1, 1_000, false, 1);
    }

    public Load withMinRequests(int requests) {
        return new Load(mix, dataBytes, connectionsPerMember, inFlight, alternating, requests);
    }

    /** Returns a buffer size that holds all requests or replies that a connection has in flight. */
    int bufferBytes() {
        int headerBytes = mix == Mix.MULTIS ? 64 * MULTI_OPERATIONS : 512;
        return inFlight * (dataBytes + headerBytes) + (mix == Mix.LISTS ? 2 * Znodes.LIST_BYTES : 4096);
    }
}
