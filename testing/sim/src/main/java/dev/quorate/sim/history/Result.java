package dev.quorate.sim.history;

import java.util.List;

/** The payload of a successful reply. */
public sealed interface Result {
    Result NONE = new None();

    /** No payload, or one that is not checked. */
    record None() implements Result {}

    /** The path that was created. */
    record Created(String path) implements Result {}

    record Stated(NodeStat stat) implements Result {}

    record Data(String data, NodeStat stat) implements Result {}

    /** Child names, in any order. */
    record Children(List<String> names) implements Result {}

    /** The result of each step of a multi that succeeded. */
    record Steps(List<Result> results) implements Result {}

    /** The stat fields that the model tracks. */
    record NodeStat(long czxid, long mzxid, int version, long ephemeralOwner, int children) {}
}
