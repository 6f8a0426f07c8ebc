package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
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
 * The writes that came in at this member and are not yet applied here, in order. They are handed to the leader once for
 * each path to a leader: when the path changes all of them go again, and the leader drops those it has ordered already.
 */
public final class Forwarder {
    /** What is handed on at a time: heartbeats wait behind it. */
    private static final long CHUNK_BYTES = 256 << 10;

    private static final Outcome TOO_LONG = new Outcome.Failed(ErrorCode.MARSHALLING_ERROR);

    /** Changes nothing, whoever asks for it: a check is nothing outside a multi. */
    private static final Command NO_OP = new Command.Check("", Command.ANY_VERSION);

    /** A write that was submitted and is not applied yet. */
    public static final class Unapplied {
        private final long seq;
        private final OutcomeCallback callback;
        private Payload payload;

        private Unapplied(long seq, Payload payload, OutcomeCallback callback) {
            this.seq = seq;
            this.payload = payload;
            this.callback = callback;
        }
    }

    private final Origin origin;
    private final int maxBytes;
    private final ArrayDeque<Unapplied> unapplied = new ArrayDeque<>();
    private ArrayDeque<Unapplied> unsent = new ArrayDeque<>();
    /** Accepted changes of the members, by the sequence number of the request. */
    private final Map<Long, OutcomeCallback> pendingChanges = new HashMap<>();
    private long lastSeq;
    private long unappliedBytes;

    public Forwarder(Origin origin) {
        this(origin, TxnCodec.MAX_BYTES);
    }

    /** @param maxBytes how long a transaction may be */
    Forwarder(Origin origin, int maxBytes) {
        this.origin = origin;
        this.maxBytes = maxBytes;
    }

    public Origin origin() {
        return origin;
    }

    /** Writes that wait for being applied. */
    public int size() {
        return unapplied.size();
    }

    /** What these writes take, also those whose clients have gone. */
    public long bytes() {
        return unappliedBytes;
    }

    /**
     * Hands a write on. One that no message between members could hold would stop all that come behind it, here and on
     * a leader for good: it fails instead, and in its place goes one that changes nothing.
     */
    public Unapplied submit(Caller caller, Command command, OutcomeCallback callback) {
        long seq = ++lastSeq;
        Payload payload = TxnCodec.encode(new Txn(origin, seq, caller, command));
        Unapplied write = payload.size() <= maxBytes
                ? new Unapplied(seq, payload, callback)
                : new Unapplied(seq, noOp(seq), (zxid, outcome) -> callback.onApplied(zxid, TOO_LONG));
        unapplied.add(write);
        unappliedBytes += write.payload.size();
        unsent.add(write);
        return write;
    }

    private Payload noOp(long seq) {
        return TxnCodec.encode(new Txn(origin, seq, Caller.ENSEMBLE, NO_OP));
    }

    /**
     * Nobody wants the write any more: one that changes nothing takes its turn, unless a leader has ordered it already.
     */
    public void withdraw(Unapplied write) {
        Payload noOp = noOp(write.seq);
        unappliedBytes += noOp.size() - write.payload.size();
        write.payload = noOp;
    }

    /** Takes what was not sent on the present path. */
    public void takeUnsent(Path path) {
        takeUnsent(() -> true, path);
    }

    /** The same for as long as the path has room, which is asked before each piece. */
    public void takeUnsent(BooleanSupplier hasCapacity, Path path) {
        while (!unsent.isEmpty() && hasCapacity.getAsBoolean()) {
            long firstSeq = unsent.getFirst().seq;
            List<Payload> payloads = new ArrayList<>();
            for (long bytes = 0; !unsent.isEmpty() && bytes < CHUNK_BYTES;) {
                Payload payload = unsent.removeFirst().payload;
                payloads.add(payload);
                bytes += payload.size();
            }
            path.send(firstSeq, payloads);
        }
    }

    /** The path to the leader is another one: everything that is not applied goes again. */
    public void rewind() {
        unsent = new ArrayDeque<>(unapplied);
    }

    /** A write of this origin was applied here. */
    public void onApplied(long seq, long zxid, Outcome outcome) {
        for (Unapplied write = unapplied.peek(); write != null && write.seq <= seq; write = unapplied.peek()) {
            unapplied.poll();
            unappliedBytes -= write.payload.size();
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

    /** A change of the members that was accepted from this origin is done or abandoned. */
    public void onChangeDone(long seq, long zxid, Outcome result) {
        OutcomeCallback callback = pendingChanges.remove(seq);
        if (callback != null) {
            callback.onApplied(zxid, result);
        }
    }

    /**
     * All that the tree holds is committed. Writes that came into it with a snapshot or from the disk, and were not
     * applied one by one, are done; their outcomes are not known here. As long as they are not committed they stay:
     * they may be gone again, and a leader orders no write of an origin but the next one.
     *
     * @param last the last write of this member in the tree; null when there is none
     */
    public void skipTo(@Nullable OriginSeq last) {
        if (last == null || !last.origin().equals(origin)) {
            return;
        }
        while (!unapplied.isEmpty() && unapplied.getFirst().seq <= last.seq()) {
            unappliedBytes -= unapplied.removeFirst().payload.size();
        }
        unsent.removeIf(write -> write.seq <= last.seq());
    }

    /** The tree was replaced: what became of accepted changes is not known here. */
    public void clearPendingChanges() {
        pendingChanges.clear();
    }

    /** Where writes go: the own log's order for a leader, the leader's link otherwise. */
    public interface Path {
        /** @param firstSeq the sequence number of the first */
        void send(long firstSeq, List<Payload> payloads);
    }
}
