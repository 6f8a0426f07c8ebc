package dev.quorate.bench;

/** A kind of ensemble. The rows of one stage share an ensemble of each side. The stages run in this order. */
enum Stage {
    PLAIN,
    SLOW_FSYNC,
    TLS,
    /** Leader changes restart members, after which the JVMs are no longer warm. */
    LEADER_CHANGES,
    /** A new standalone member for each measurement. */
    START,
    TREE,
    /** Ten times the znodes of {@link #TREE}. The sides run one after the other, to fit into memory. */
    LARGE_TREE
}
