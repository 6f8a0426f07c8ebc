package dev.quorate.ensemble.zab;

/**
 * What a peer reports about itself when a link comes up.
 *
 * @param incarnation the random id of its disk, which changes when the disk is emptied
 * @param boot the number of starts on this disk, from 1
 * @param bootstrapped whether it durably holds the initial members (see {@link RecoveredState})
 * @param level the highest feature level that its build supports
 * @param release identifies its build
 */
public record PeerInfo(long incarnation, long boot, boolean bootstrapped, int level, String release) {
    /** Describes a peer whose build does not matter. */
    public PeerInfo(long incarnation, long boot, boolean bootstrapped, int level) {
        this(incarnation, boot, bootstrapped, level, "");
    }
}
