package dev.quorate.ensemble.member.client.order;

import dev.quorate.ensemble.member.client.diagnostics.Requester;
import dev.quorate.ensemble.member.client.diagnostics.TimedRequest;
import dev.quorate.ensemble.member.client.fairness.RateLimit;
import dev.quorate.ensemble.member.client.fairness.RateScheduler;
import dev.quorate.ensemble.member.client.fairness.ReadScheduler;
import dev.quorate.ensemble.member.client.fairness.Turns;
import dev.quorate.ensemble.member.client.fairness.WriteScheduler;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of one client. It decides when each one starts and when it is answered, and {@link Wait} lists
 * what it may wait for. Whatever ends a wait calls {@link #drain}. The {@link Executor} does the work.
 *
 * <p>Invariant: a read sees all earlier writes of its session and none of the later ones. A read that follows a write is
 * therefore answered after that write is applied, and before the session's next write is.
 *
 * <p>Pings, auth requests and SASL requests bypass the pipeline.
 */
public final class RequestPipeline {
    /** Identities are copied into each write, so small requests could otherwise use a hundred times their size. */
    private static final long MAX_IDENTITY_BYTES_IN_FLIGHT = 1 << 20;

    /** Performs the requests of one client. */
    public interface Executor {
        /** Returns the client's current session and identities. */
        Caller caller();

        /** Returns the approximate size that the identities add to each write. */
        int identityBytes();

        /** Whether the member is in sync with a quorum, or the session is a read-only one. */
        boolean mayRead();

        /** Runs a read against the tree, and charges its time to the ticket. */
        Response read(Request.Read read, Caller caller, Turns.Ticket ticket);

        /** Prepares one slice of a large multiRead. Returns true if {@link #read} is next. */
        boolean prepare(Request.MultiRead read, Caller caller);

        Forwarder.Unapplied submit(Caller caller, Command command, OutcomeCallback callback);

        /** A write was applied. The client may have closed since. */
        void onApplied(Caller caller, Request request, long zxid, Outcome outcome);

        /**
         * Sends the reply. This may close the client.
         *
         * @param outcome null unless the request is a write
         */
        void answer(TimedRequest request, int xid, long zxid, Response response, @Nullable Outcome outcome);

        /** A request has begun to wait for the tenant's rate limit. */
        void onRateLimited();

        /** The connection has closed while this request was the oldest. */
        void onAbandoned(TimedRequest request);
    }

    /** What the requests of all clients wait for. */
    public record Stages(
            RateScheduler rates,
            WriteScheduler writes,
            SyncRequests syncs,
            FreshReads freshReads,
            ReadScheduler reads,
            PromisedReplies promised) {}

    /** A queued request. It receives the outcome of a write, or the release of a sync or a read. */
    private final class Pending extends TimedRequest
            implements OutcomeCallback, SyncRequests.Sync, FreshReads.WaitingRead {
        private final int xid;

        /** The client's identities when the request arrived. */
        private final Caller caller = executor.caller();

        /** Set for a write until it is submitted. */
        private @Nullable Command heldCommand;

        private boolean passedRateLimit;
        private boolean submitted;

        /** Set, together with {@link #zxid}, once the write is applied on this member. */
        private @Nullable Outcome outcome;

        private boolean syncReleased;

        /** The zxid that a read must see, or {@link Zxid#NONE}. */
        private long awaitedZxid;

        /** When the member chose {@link #awaitedZxid}. */
        private long awaitedSinceMs;

        private int awaitedTerm;

        /** The estimated reply size of a read that a later write may be submitted behind; otherwise 0. */
        private long replyBytes;

        Pending(int xid, Request request) {
            super(request, requester, arrivalMs, arrivalNs);
            this.xid = xid;
        }

        boolean isBarrier() {
            return request instanceof Request.Sync
                    || (request instanceof Request.Write write && write.command() instanceof Command.Reconfig);
        }

        @Override
        public void onApplied(long zxid, Outcome outcome) {
            this.zxid = zxid;
            this.outcome = outcome;
            completedMs = time.nowMs();
            executor.onApplied(caller, request, zxid, outcome);
            drain(true); // the reads behind this write cannot wait, even without a quorum
        }

        @Override
        public void onWaitEnded() {
            awaitedZxid = Zxid.NONE;
            answerWait = Wait.NONE;
            drain(true);
        }

        @Override
        public boolean isAbandoned() {
            return closed;
        }

        @Override
        public void release() {
            syncReleased = true;
            completedMs = time.nowMs();
            drain();
        }
    }

    private final Requester requester;
    private final ClientConnection connection;
    private final Executor executor;
    private final Stages stages;
    private final Replica replica;
    private final BatchTime time;
    private final Turns.Ticket readTicket = new Turns.Ticket(this::drain);
    private final Turns.Ticket writeTicket = new Turns.Ticket(this::drain);

    /** Null unless the client belongs to a tenant. */
    private RateLimit.@Nullable Ticket rateTicket;

    private final ArrayDeque<Pending> queue = new ArrayDeque<>();

    /** The tail of the queue that has not started. */
    private final ArrayDeque<Pending> held = new ArrayDeque<>(2);

    /** Why the first held request has not started. */
    private Wait startWait = Wait.NONE;

    /** Why the oldest request, if it has started, is not answered. */
    private Wait answerWait = Wait.NONE;

    /** The number of queued writes that are submitted. */
    private int writesInFlight;

    /** The sum of {@link Pending#replyBytes} over the queue. */
    private long queuedReplyBytes;

    /** The part of that for the reads that precede a submitted write. */
    private long promisedBytes;

    /** The number of started reads that {@link #queuedReplyBytes} does not include. */
    private int unestimatedReads;

    /** The number of barriers that have started. */
    private int barriers;

    /** The number of connections that are trying to resume this session. */
    private int takeovers;

    /** Whether the oldest request is the large multiRead that the tree prepares. It has passed the limits on output. */
    private boolean preparesRead;

    private boolean closed;

    /** When the requests that are being added reached this member. */
    private long arrivalMs;

    private long arrivalNs;

    public RequestPipeline(
            Requester requester,
            ClientConnection connection,
            Executor executor,
            Stages stages,
            Replica replica,
            BatchTime time) {
        this.requester = requester;
        this.connection = connection;
        this.executor = executor;
        this.stages = stages;
        this.replica = replica;
        this.time = time;
    }

    // Adding requests. The caller must call drain after the last request of a batch.

    /** Sets the arrival time of the requests that are added next. */
    public void onArrival(long timeMs, long timeNs) {
        arrivalMs = timeMs;
        arrivalNs = timeNs;
    }

    public void addRead(int xid, Request.Read read) {
        Pending pending = enqueue(xid, read);
        pending.awaitedZxid = stages.freshReads().zxidToAwait(read);
        pending.awaitedSinceMs = time.nowMs();
        pending.awaitedTerm = stages.freshReads().term();
    }

    /** @param command what is proposed for the write, multi or CloseSession */
    public void addWrite(int xid, Request request, Command command) {
        enqueue(xid, request).heldCommand = command;
        drain();
    }

    /** A sync covers the writes that were committed before it was sent, so it goes to the leader before it starts. */
    public void addSync(int xid, Request.Sync sync) {
        Pending pending = enqueue(xid, sync);
        pending.markSubmitted(time.nowMs());
        stages.syncs().add(pending);
    }

    /** Adds a request that needs no other member: an unknown or refused one, or a read or close of a read-only session. */
    public void addLocal(int xid, Request request) {
        Pending pending = enqueue(xid, request);
        if (request instanceof Request.CloseSession) {
            pending.outcome = new Outcome.SessionClosed(pending.caller.sessionId());
        }
    }

    private Pending enqueue(int xid, Request request) {
        Pending pending = new Pending(xid, request);
        queue.add(pending);
        held.add(pending);
        return pending;
    }

    // Events

    /** Answers and starts all requests that need not wait. */
    public void drain() {
        drain(executor.mayRead());
    }

    /** Sets the rate limit of the client's tenant, or null for none. A request that waits for another limit starts. */
    public void setRateLimit(@Nullable RateLimit limit, int sessionTimeoutMs) {
        RateLimit.Ticket previous = rateTicket;
        if (previous != null && previous.limit() == limit) {
            return;
        }
        rateTicket = limit == null ? null : new RateLimit.Ticket(limit, sessionTimeoutMs, this::onPassedRateLimit);
        if (previous != null && previous.isQueued()) {
            stages.rates().leave(previous);
            onPassedRateLimit();
        }
    }

    private void onPassedRateLimit() {
        Pending next = held.peek();
        if (next != null) {
            next.passedRateLimit = true;
            drain();
        }
    }

    /** Holds further writes while another connection tries to resume the session. */
    public void onTakeoverStarted() {
        takeovers++;
    }

    public void onTakeoverFailed() {
        takeovers--;
        drain();
    }

    /** Submits a held CloseSession. A client may send it and disconnect without waiting for the reply. */
    public void onDisconnected() {
        Pending last = queue.peekLast();
        if (last != null
                && last.request() instanceof Request.CloseSession
                && last.heldCommand != null
                && takeovers == 0) {
            executor.submit(last.caller, last.heldCommand, last);
        }
    }

    /** Drops the unanswered requests. Submitted writes still take effect. */
    public void close() {
        Pending oldest = queue.peek();
        if (oldest != null) {
            executor.onAbandoned(oldest);
        }
        closed = true;
        setPromisedBytes(0);
        queue.clear();
        held.clear();
        endLargeRead();
        stages.reads().leave(readTicket);
        stages.writes().leave(writeTicket);
        setRateLimit(null, 0);
    }

    // State

    /** Whether a CloseSession is the only unanswered request. Any other would be answered after the session has left. */
    public boolean awaitsOwnClose() {
        return queue.size() == 1 && queue.getFirst().request() instanceof Request.CloseSession;
    }

    /** Returns the number of unanswered requests. */
    public int size() {
        return queue.size();
    }

    /** Returns why the oldest request is not answered, and why the first held one has not started. */
    public List<Wait> waits() {
        return Stream.of(answerWait, startWait)
                .filter(wait -> wait != Wait.NONE)
                .toList();
    }

    private void drain(boolean mayRead) {
        if (closed) {
            return;
        }
        answerStarted(mayRead);
        while (!held.isEmpty()) {
            Pending next = held.element();
            startWait = waitBeforeStart(next);
            if (startWait != Wait.NONE) {
                return;
            }
            start(next);
            if (answerWait == Wait.NONE) {
                answerStarted(mayRead);
            }
        }
    }

    // Starting

    /** If the reason is a scheduler, the client is now in its queue. */
    private Wait waitBeforeStart(Pending next) {
        if (!passesRateLimit(next)) {
            return Wait.RATE_LIMIT;
        }
        Command write = next.heldCommand;
        if (write == null) {
            return Wait.NONE;
        }
        if (takeovers > 0) {
            return Wait.TAKEOVER;
        }
        if (barriers > 0) {
            return Wait.BARRIER;
        }
        // A read that waits for fresh state is released before the write is applied, so the write need not wait for it.
        if (queue.element().request() instanceof Request.Read
                && (answerWait != Wait.FRESH_STATE || unestimatedReads > 0)) {
            return Wait.EARLIER_READ;
        }
        if (!stages.promised().admitsWrite(queuedReplyBytes, promisedBytes, connection)) {
            return Wait.EARLIER_REPLIES;
        }
        if ((long) writesInFlight * executor.identityBytes() > MAX_IDENTITY_BYTES_IN_FLIGHT) {
            return Wait.IDENTITIES;
        }
        return stages.writes().tryAdmit(writeTicket, next.caller.sessionId(), write, queue.size())
                ? Wait.NONE
                : Wait.WRITE_TURN;
    }

    private boolean passesRateLimit(Pending next) {
        RateLimit.Ticket ticket = rateTicket;
        if (next.passedRateLimit || ticket == null || next.request() instanceof Request.CloseSession) {
            next.passedRateLimit = true;
        } else if (!ticket.isQueued()) {
            next.passedRateLimit = stages.rates().tryAdmit(ticket, time.nowMs());
            if (!next.passedRateLimit) {
                executor.onRateLimited();
            }
        }
        return next.passedRateLimit;
    }

    private void start(Pending next) {
        held.remove();
        Command write = next.heldCommand;
        if (write != null) {
            next.heldCommand = null;
            next.submitted = true;
            next.markSubmitted(time.nowMs());
            writesInFlight++;
            setPromisedBytes(queuedReplyBytes);
            stages.writes()
                    .onSubmitted(writeTicket, next.caller.sessionId(), executor.submit(next.caller, write, next));
        } else if (next.request() instanceof Request.Read read) {
            unestimatedReads++;
            if (writesInFlight > 0 || answerWait == Wait.FRESH_STATE) {
                estimateReply(next, read);
            }
        }
        if (next.isBarrier()) {
            barriers++;
        }
    }

    private void estimateReply(Pending pending, Request.Read read) {
        if (pending.replyBytes == 0) {
            pending.replyBytes = Math.max(1, replica.tree().estimateReplyBytes(read, pending.caller));
            queuedReplyBytes += pending.replyBytes;
            unestimatedReads--;
        }
    }

    private void setPromisedBytes(long bytes) {
        stages.promised().add(bytes - promisedBytes);
        promisedBytes = bytes;
    }

    // Answering

    private void answerStarted(boolean mayRead) {
        while (queue.size() > held.size()) {
            Pending next = queue.element();
            answerWait = waitBeforeAnswer(next, mayRead);
            if (answerWait != Wait.NONE) {
                return;
            }
            answer(next);
        }
    }

    private Wait waitBeforeAnswer(Pending next, boolean mayRead) {
        if (next.request() instanceof Request.Read read) {
            return waitBeforeRead(next, read, mayRead);
        }
        boolean awaitsLeader =
                next.submitted ? next.outcome == null : next.request() instanceof Request.Sync && !next.syncReleased;
        return awaitsLeader ? Wait.COMMIT : Wait.NONE;
    }

    /** Whatever the reason is, it has now been arranged that its end calls {@link #drain}. */
    private Wait waitBeforeRead(Pending pending, Request.Read read, boolean mayRead) {
        if (answerWait == Wait.FRESH_STATE) {
            return Wait.FRESH_STATE; // until onWaitEnded
        }
        if (!mayRead) {
            pending.markSubmitted(time.nowMs());
            return Wait.QUORUM;
        }
        // With a later write in flight, the read must run now so that it does not see that write.
        boolean mayWait = writesInFlight == 0;
        Wait forOutput = mayWait && !preparesRead ? waitForOutput(read, pending.caller) : Wait.NONE;
        if (forOutput != Wait.NONE) {
            endLargeRead(); // other large reads must not wait for this client
            return forOutput;
        }
        if (pending.awaitedZxid != Zxid.NONE
                && stages.freshReads()
                        .await(
                                pending,
                                pending.awaitedZxid,
                                pending.awaitedTerm,
                                pending.awaitedSinceMs,
                                time.nowMs())) {
            pending.markSubmitted(time.nowMs());
            estimateReply(pending, read);
            return Wait.FRESH_STATE;
        }
        if (mayWait && read instanceof Request.MultiRead multi && multi.isLarge()) {
            return prepare(multi, pending.caller);
        }
        return !mayWait || stages.reads().tryAdmit(readTicket, read, queue.size()) ? Wait.NONE : Wait.READ_TURN;
    }

    private Wait waitForOutput(Request.Read read, Caller caller) {
        if (connection.hasTooMuchOutput()) {
            return Wait.OWN_OUTPUT;
        }
        return connection.isOutputScarce()
                        && !connection.tryReserveReply(replica.tree().estimateReplyBytes(read, caller))
                ? Wait.SHARED_OUTPUT
                : Wait.NONE;
    }

    /** The read takes effect when it is answered, like any other. */
    private Wait prepare(Request.MultiRead read, Caller caller) {
        if (!stages.reads().tryBeginLargeRead(readTicket)) {
            return Wait.LARGE_READ;
        }
        preparesRead = true;
        return stages.reads().tryTakeSlice() && executor.prepare(read, caller) ? Wait.NONE : Wait.SLICE;
    }

    private void endLargeRead() {
        if (preparesRead) {
            preparesRead = false;
            replica.tree().abandonPreparedRead();
        }
        stages.reads().endLargeRead(readTicket);
    }

    private void answer(Pending pending) {
        queue.remove();
        queuedReplyBytes -= pending.replyBytes;
        setPromisedBytes(Math.max(0, promisedBytes - pending.replyBytes));
        if (pending.replyBytes == 0 && pending.request() instanceof Request.Read) {
            unestimatedReads--;
        }
        if (pending.submitted) {
            writesInFlight--;
        }
        if (pending.isBarrier()) {
            barriers--;
        }
        Response response = respond(pending);
        if (pending.request() instanceof Request.MultiRead) {
            endLargeRead();
        }
        long zxid = pending.submitted ? pending.zxid() : replica.tree().lastZxid();
        executor.answer(pending, pending.xid, zxid, response, pending.outcome);
    }

    private Response respond(Pending pending) {
        return switch (pending.request()) {
            case Request.Read read -> executor.read(read, pending.caller, readTicket);
            case Request.Write write -> Response.of(write, Objects.requireNonNull(pending.outcome));
            case Request.WriteMulti write -> Response.of(write, Objects.requireNonNull(pending.outcome));
            // The close fails if the session has moved to another member, where it stays open.
            case Request.CloseSession close ->
                pending.outcome instanceof Outcome.Failed failed
                        ? new Response.Failed(failed.error())
                        : Response.Done.DONE;
            case Request.Sync sync -> new Response.Synced(sync.path());
            case Request.Malformed malformed -> new Response.Failed(malformed.error());
            default -> new Response.Failed(ErrorCode.UNIMPLEMENTED);
        };
    }
}
