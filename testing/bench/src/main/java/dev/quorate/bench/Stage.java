package dev.quorate.bench;

import java.util.Locale;

/**
 * A phase of the benchmark with its own ensemble setup, such as TLS or a big tree. The rows of one stage share one
 * ensemble of each compared product. The stages run in this order.
 */
enum Stage {
    /** Ensembles that have never been under load, so that little of their code is optimized. */
    ORDINARY,
    SLOW_ORDINARY,
    /** Ensembles that get only the measured writes, from their start on. They are young only once, so there is one run. */
    AGING,
    PLAIN,
    SLOW_FSYNC,
    /** Slow fsync, and a delay between the members. */
    ZONES,
    TLS,
    /** Leader changes restart members, after which the JVMs are no longer warm. */
    LEADER_CHANGES,
    /** A new standalone member for each measurement, from a tarball that has just been unpacked. */
    NEW_TARBALL,
    /** The same, from a tarball that has been used before. */
    USED_TARBALL,
    /** Three members without a start cache or a class archive. */
    FULL_RESTART,
    /** Like {@link #NEW_TARBALL}, from the tarball with a runtime. */
    RUNTIME_START,
    /** Three members from the tarball with a runtime. */
    RUNTIME_RESTART,
    /** A new standalone member for each measurement. */
    START,
    /** A new ensemble for each measurement. */
    COLD,
    /** Pods without a CPU limit that have little to do. They are young only once, so there is one run. */
    QUIET,
    /** The same without any client, until their compilers have little left to do. etcd takes part, and ZooKeeper twice. */
    OLD_PODS,
    /** A new standalone member for each measurement, without a CPU limit. */
    CAPACITY,
    TREE,
    /** Ten times the znodes of {@link #TREE}. The sides run one after the other, to fit into memory. */
    LARGE_TREE;

    String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether the members' age decides the result. */
    boolean runsOnce() {
        return this == AGING || this == QUIET || this == OLD_PODS;
    }

    boolean hasSlowFsync() {
        return this == SLOW_ORDINARY || this == SLOW_FSYNC || this == ZONES;
    }

    /** Whether each member has the limits of a Pod, and Quorate runs from the files of its image. */
    boolean inPod() {
        return this == START || this == COLD || this == QUIET || this == OLD_PODS || this == CAPACITY;
    }
}
