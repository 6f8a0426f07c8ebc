package dev.quorate.ensemble.member.port;

/**
 * The sizes of the turns that clients take. They are fixed in production, and the simulator varies them.
 *
 * @param lightRequests a client with at most this many unanswered requests needs no turn for a cheap one
 * @param readBatchNs the time that reads may take in one batch of the loop
 * @param writeTurnWork the work of one turn of writes; a write with less work is cheap
 * @param minWindowWork the least work that the window of writes in flight holds
 */
public record TurnLimits(int lightRequests, long readBatchNs, long writeTurnWork, long minWindowWork) {
    /** The replies to one turn share a system call, so shorter turns cost throughput. So does a smaller window. */
    public static final TurnLimits DEFAULT = new TurnLimits(4, 500_000, 32 << 10, 512 << 10);
}
