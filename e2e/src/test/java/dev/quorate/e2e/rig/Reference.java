package dev.quorate.e2e.rig;

/** The product with which the rig compares Quorate. */
enum Reference {
    ZOOKEEPER,
    /** A release from 0.7.0 on, or any other build. */
    RELEASE,
    /** The last release that answers a client after its lease. */
    RELEASE_0_6,
    /** A release before 0.6.0, which closes a link after one peer timeout of silence. */
    RELEASE_BEFORE_0_6;

    /** Another build is held closer, because twice the wait in a long outage would hide a regression of many seconds. */
    long waitLimitMs(long otherWaitMs) {
        long limitMs = 2 * otherWaitMs + 1_000;
        return this == ZOOKEEPER ? limitMs : Math.min(limitMs, otherWaitMs * 5 / 4 + 3_000);
    }

    /**
     * Whether a finding against the reference suggests that one against Quorate is chance. Two builds share the luck of
     * which client is hit. ZooKeeper has weaknesses of its own, so harm to another of its clients is no excuse.
     */
    boolean offsets(Finding theirs, Finding ours) {
        return this == ZOOKEEPER ? theirs.equals(ours) : theirs.kind() == ours.kind();
    }
}
