package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.TxnFlags;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Payload;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the writes that arrived at this member to the leader, and holds them in order until they are applied here.
 * Each write is sent once. When the leader or the link to it changes, all held writes are sent again, and the leader
 * drops those that it has already ordered.
 */
public final class Forwarder {
    /** The approximate size of one message, because heartbeats wait behind it. */
    private static final long CHUNK_BYTES = 256 << 10;

    /** The outcome of a write that does not fit into a peer message. */
    public static final Outcome TOO_LONG = new Outcome.Failed(ErrorCode.MARSHALLING_ERROR);

    /** A check outside a multi changes nothing, regardless of the caller. */
    private static final Command NO_OP = new Command.Check("", Command.ANY_VERSION);

    /** A write that was submitted and is not applied yet. */
    public static final class Unapplied {
        private final long seq;
        private final int operations;
        private final OutcomeCallback callback;
        private Payload payload;

        private Unapplied(long seq, Payload payload, int operations, OutcomeCallback callback) {
            this.operations = operations;
            this.seq = seq;
            this.payload = payload;
            this.callback = callback;
        }

        /** Returns the size of the encoded transaction. */
        public int bytes() {
            return payload.size();
        }

        public int operations() {
            return operations;
        }
    }

    private final Origin origin;
    private final int maxBytes;
    private final ArrayDeque<Unapplied> unapplied = new ArrayDeque<>();
    private ArrayDeque<Unapplied> unsent = new ArrayDeque<>();
    /** Reconfigs that were accepted but have not finished, by the sequence number of the request. */
    private final Map<Long, OutcomeCallback> pendingChanges = new HashMap<>();

    private long lastSeq;
    private long unappliedBytes;
    private long unappliedOperations;

    public Forwarder(Origin origin) {
        this(origin, TxnCodec.MAX_BYTES);
    }

    /** @param maxBytes the maximum size of an encoded transaction */
    Forwarder(Origin origin, int maxBytes) {
        this.origin = origin;
        this.maxBytes = maxBytes;
    }

    public Origin origin() {
        return origin;
    }

    /** Returns the number of unapplied writes. */
    public int size() {
        return unapplied.size();
    }

    /** Returns the sequence number of the last write that was submitted. */
    public long lastSeq() {
        return lastSeq;
    }

    /** Returns the size of the unapplied writes, including those of disconnected clients. */
    public long bytes() {
        return unappliedBytes;
    }

    /** Returns the number of operations in the unapplied writes. */
    public long operations() {
        return unappliedOperations;
    }

    /** Queues a write without flags. */
    public Unapplied submit(Caller caller, Command command, OutcomeCallback callback) {
        return submit(caller, command, TxnFlags.NONE, callback);
    }

    /**
     * Queues a write. A write that does not fit into a peer message would permanently block all later writes, here and
     * on the leader. Such a write fails instead, and a no-op takes its sequence number.
     *
     * @param flags the {@link TxnFlags}; the current feature level must support them and the command
     */
    public Unapplied submit(Caller caller, Command command, int flags, OutcomeCallback callback) {
        long seq = ++lastSeq;
        Payload payload = TxnCodec.encode(new Txn(origin, seq, caller, command, flags));
        Unapplied write = payload.size() <= maxBytes
                ? new Unapplied(seq, payload, command.operations(), callback)
                : new Unapplied(seq, noOp(seq), 1, (zxid, outcome) -> callback.onApplied(zxid, TOO_LONG));
        unapplied.add(write);
        unappliedBytes += write.payload.size();
        unappliedOperations += write.operations;
        unsent.add(write);
        return write;
    }

    private Payload noOp(long seq) {
        return TxnCodec.encode(new Txn(origin, seq, Caller.ENSEMBLE, NO_OP));
    }

    /** Replaces a write with a no-op. The write still takes effect if a leader has already ordered it. */
    public void withdraw(Unapplied write) {
        Payload noOp = noOp(write.seq);
        unappliedBytes += noOp.size() - write.payload.size();
        write.payload = noOp;
    }

    /** Sends all writes that have not been sent on the current path. */
    public void takeUnsent(Path path) {
        takeUnsent(() -> true, path);
    }

    /** Sends unsent writes in chunks, and checks {@code hasCapacity} before each chunk. */
    public void takeUnsent(BooleanSupplier hasCapacity, Path path) {
        while (!unsent.isEmpty() && hasCapacity.getAsBoolean()) {
            long firstSeq = unsent.getFirst().seq;
            List<Payload> payloads = new ArrayList<>();
            for (long bytes = 0; !unsent.isEmpty() && bytes < CHUNK_BYTES; ) {
                Payload payload = unsent.removeFirst().payload;
                payloads.add(payload);
                bytes += payload.size();
            }
            path.send(firstSeq, payloads);
        }
    }

    /** Marks all unapplied writes as unsent, because the path to the leader has changed. */
    public void rewind() {
        unsent = new ArrayDeque<>(unapplied);
    }

    /** Completes a write of this origin that was applied here. */
    public void onApplied(long seq, long zxid, Outcome outcome) {
        for (Unapplied write = unapplied.peek(); write != null && write.seq <= seq; write = unapplied.peek()) {
            removeOldest();
            if (write.seq != seq) {
                continue;
            }
            if (outcome instanceof Outcome.ChangeAccepted) {
                pendingChanges.put(seq, write.callback);
            } else {
                write.callback.onApplied(zxid, outcome);
            }
        }
        while (!unsent.isEmpty() && unsent.getFirst().seq <= seq) {
            unsent.removeFirst();
        }
    }

    private void removeOldest() {
        Unapplied write = unapplied.removeFirst();
        unappliedBytes -= write.payload.size();
        unappliedOperations -= write.operations;
    }

    /** Completes a reconfig of this origin that was committed or abandoned. */
    public void onChangeDone(long seq, long zxid, Outcome result) {
        OutcomeCallback callback = pendingChanges.remove(seq);
        if (callback != null) {
            callback.onApplied(zxid, result);
        }
    }

    /**
     * Drops the writes that reached the tree through a snapshot or from disk. Their outcomes are unknown here.
     *
     * <p>Call this only while the whole tree is committed. An uncommitted write may still be truncated, and must then
     * be sent again, because a leader accepts only the next sequence number.
     *
     * @param last the last write of this member in the tree; null if there is none
     */
    public void skipTo(@Nullable OriginSeq last) {
        if (last == null || !last.origin().equals(origin)) {
            return;
        }
        while (!unapplied.isEmpty() && unapplied.getFirst().seq <= last.seq()) {
            removeOldest();
        }
        unsent.removeIf(write -> write.seq <= last.seq());
    }

    /** Drops the callbacks of accepted reconfigs. Their outcomes are unknown after the tree is replaced. */
    public void clearPendingChanges() {
        pendingChanges.clear();
    }

    /** The destination of writes: the proposal queue on a leader, the link to the leader on a learner. */
    public interface Path {
        /** @param firstSeq the sequence number of the first payload */
        void send(long firstSeq, List<Payload> payloads);
    }
}
