package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One client's connection and what of it is not yet answered, in the order in which it came. */
public final class Client {
    /** A request that waits for its turn; the write's outcome comes when it is applied here. */
    static final class Pending {
        final int xid;
        final Request request;
        final Caller caller;
        /** A write that is not submitted yet. */
        @Nullable
        Command held;
        @Nullable
        Outcome outcome;
        long zxid;
        boolean released;
        boolean forwarded;
        /** About how long the answer to a read will be that waits behind a write. */
        long replyBytes;

        Pending(int xid, Request request, Caller caller) {
            this.xid = xid;
            this.request = request;
            this.caller = caller;
        }

        /**
         * Whether it is answered long after it was ordered, or never is: a write behind it, if it were ordered at once,
         * would show in reads between the two.
         */
        boolean isBarrier() {
            return request instanceof Request.Sync
                    || (request instanceof Request.Write write && write.command() instanceof Command.Reconfig);
        }
    }

    /** What the identities may take that go with the writes under way: above it further ones wait. */
    private static final long HEAVY_BYTES = 1 << 20;

    final ClientConnection connection;
    final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /** When it asked for its session: the leader knows of the session since then or later. */
    final long sinceMs;
    final Lease.Hold hold;

    /** What asks for its session. */
    Forwarder.@Nullable Unapplied entry;
    Caller caller;
    private int identityBytes;
    int timeoutMs;
    long heardMs;
    boolean touched;
    boolean dirty;
    boolean closed;
    /** How many pending writes were handed on. */
    int writes;
    /** About how long the answers to pending reads will be that wait behind a write. */
    long readBytes;
    /** How many syncs and changes of the members are pending. */
    int barriers;
    /** Connections that have asked for the same session since, and are not answered yet. */
    int successors;
    /** Whether some pending write is held back. */
    boolean holding;
    /** Whether one of these is before all writes that are held back. */
    boolean behindBarrier;
    int answered;

    Client(ClientConnection connection, long sinceMs) {
        this.connection = connection;
        this.sinceMs = sinceMs;
        this.hold = new Lease.Hold(sinceMs);
        this.caller = new Caller(0, List.of(new AuthIdentity("ip", connection.remoteAddress())));
    }

    /** 0 while the session is not established. */
    long sessionId() {
        return caller.sessionId();
    }

    /** This one is pending no more. */
    void answered(Pending done) {
        readBytes -= done.replyBytes;
        if (done.forwarded) {
            writes--;
        }
        if (done.isBarrier()) {
            barriers--;
            behindBarrier = false;
        }
    }

    /** It proved to be more than it was. */
    void identify(Caller known) {
        caller = known;
        identityBytes = Authentication.bytes(known);
    }

    /**
     * Whether its identities make much of the writes under way. Who proves to be many would else take a hundred times
     * the memory of what it sends.
     */
    boolean isHeavy() {
        return (long) writes * identityBytes > HEAVY_BYTES;
    }

    void attach(long sessionId, int timeoutMs) {
        this.caller = new Caller(sessionId, caller.identities());
        this.timeoutMs = timeoutMs;
    }
}
