package dev.quorate.ensemble.metrics;

/** The latency histograms of one member. All values are in nanoseconds. */
public final class Latencies {
    /** From the arrival of a client request until its reply is encoded. */
    public final Histogram request = new Histogram();

    /** One fsync call. */
    public final Histogram fsync = new Histogram();

    /** From the leader's proposal of a transaction until its commit. */
    public final Histogram commit = new Histogram();

    /** From the start of a snapshot until it is on disk. */
    public final Histogram snapshot = new Histogram();

    /** From the start of an election until the member is in sync with a quorum. */
    public final Histogram election = new Histogram();
}
