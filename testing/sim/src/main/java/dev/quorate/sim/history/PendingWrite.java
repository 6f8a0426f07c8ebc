package dev.quorate.sim.history;

/** A write of unknown outcome. It took effect between the zxids {@code after} and {@code before}, or not at all. */
record PendingWrite(Op op, Call.Write call, long after, long before) {}
