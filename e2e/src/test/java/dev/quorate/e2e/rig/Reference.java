package dev.quorate.e2e.rig;

/** The product with which the rig compares Quorate. */
enum Reference {
    ZOOKEEPER,
    /** The last release, or any other build. */
    RELEASE;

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
