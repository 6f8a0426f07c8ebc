package dev.quorate.ensemble.zab;

/**
 * What a peer reports about itself when a link comes up.
 *
 * @param incarnation the random id of its disk, which changes when the disk is emptied
 * @param boot the number of starts on this disk, from 1
 * @param bootstrapped whether it durably holds the initial members (see {@link RecoveredState})
 * @param level the highest feature level that its build supports
 * @param release identifies its build; empty before release 0.4.0
 * @param knowsCopies whether it decodes a digest that is marked as a copy; false before release 0.5.0
 * @param knowsProbes whether it sends and decodes probes and the activity of sessions; false before release 0.6.0
 * @param knowsFitness whether it reports its fitness to lead, and decodes such reports; false before release 0.7.0
 */
public record PeerInfo(
        long incarnation,
        long boot,
        boolean bootstrapped,
        int level,
        String release,
        boolean knowsCopies,
        boolean knowsProbes,
        boolean knowsFitness) {
    /** Describes a peer that does not name its release. */
    public PeerInfo(long incarnation, long boot, boolean bootstrapped, int level) {
        this(incarnation, boot, bootstrapped, level, "", false, false, false);
    }
}
