package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.PeerInfo;
import java.util.List;

/** Something that happens to one member. Its next state depends only on its state and this input. */
sealed interface Input {
    record Receive(int from, Message.Protocol message) implements Input {}

    /** A whole snapshot arrives. It is modeled by the log entries that it contains. */
    record ReceiveSnapshot(int from, List<Entry> entries) implements Input {}

    record LinkUp(int peer, PeerInfo info) implements Input {}

    record LinkDown(int peer) implements Input {}

    record Propose(Payload payload) implements Input {}

    /** @param committedZxid the last zxid that any member has committed, which the answer must cover */
    record Sync(long committedZxid) implements Input {}

    /** The inputs without arguments. {@link Budget} describes most of them. */
    enum Local implements Input {
        FINISH_DISK_TASK,
        LOAD_TREE,
        HAND_OVER,
        TAKE_SNAPSHOT,
        NOMINATE,
        TICK,
        TIME_OUT,
        PAUSE,
        CRASH,
        EMPTY_DISK
    }
}
