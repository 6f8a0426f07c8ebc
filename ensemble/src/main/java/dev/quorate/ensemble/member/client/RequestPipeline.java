package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.TxnFlags;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of one client. It answers them in the order of arrival, and decides when each write is
 * submitted to the leader.
 *
 * <p>A read must see all earlier writes of its session and none of the later ones. A read that follows a write is
 * therefore answered after that write is applied, and before the session's next write is. It may also wait for the writes
 * of other sessions: see {@link FreshReads}.
 *
 * <p>Requests <em>start</em> in order, and are <em>held</em> until then. Any request is held while it exceeds the
 * client's {@link RateLimit}. A write is also held, instead of submitted, while one of these is true:
 *
 * <ul>
 *   <li>A <em>barrier</em> precedes it. Syncs and reconfigs are barriers, because they are answered at a later zxid,
 *       and the reads behind them would see the write.
 *   <li>The oldest request is a read that waits for a quorum, for its turn, or for the client to consume replies.
 *   <li>The reads ahead of it have large replies, which the client may have to consume first.
 *   <li>The client's identities make its writes in flight too large.
 *   <li>Another connection is taking over the session.
 *   <li>The {@link WriteScheduler} lets other clients go first.
 * </ul>
 *
 * <p>Pings, auth requests and SASL requests bypass the pipeline.
 */
final class RequestPipeline {
    private static final int MAX_LIGHT_REQUESTS = 4;
    private static final long MAX_REPLY_BYTES_BEFORE_WRITE = 1 << 20;
    /** Identities are copied into each write, so small requests could otherwise use a hundred times their size. */
    private static final long MAX_IDENTITY_BYTES_IN_FLIGHT = 1 << 20;

    /** Replaces a rejected reconfig. It is not proposed, because each member has its own setting. */
    private static final Request.Malformed RECONFIG_DISABLED =
            new Request.Malformed(ErrorCode.RECONFIG_DISABLED, "reconfigEnabled is false on this member");
    /** Replaces a write that needs a higher feature level. It is not proposed, because older builds cannot decode it. */
    private static final Request.Malformed LEVEL_TOO_LOW =
            new Request.Malformed(ErrorCode.UNIMPLEMENTED, "the ensemble's feature level is too low");
    /** Replaces a write that is rejected for lack of disk space. It is not proposed. */
    private static final Request.Malformed LOW_DISK_SPACE =
            new Request.Malformed(ErrorCode.SYSTEM_ERROR, "no quorum has enough free disk space");
    /** Replaces a write or a sync of a read-only session. */
    private static final Request.Malformed NOT_READ_ONLY =
            new Request.Malformed(ErrorCode.NOT_READ_ONLY, "this member is in read-only mode");

    /**
     * The collaborators that all pipelines of a member share.
     *
     * @param closer closes a client and removes it from the member
     */
    record Services(
            MemberSettings settings,
            Clock clock,
            Forwarder forwarder,
            SyncRequests syncs,
            Replica replica,
            ReadScheduler reads,
            FreshReads freshReads,
            WriteScheduler writes,
            Throttle throttle,
            DiskPressure diskPressure,
            ServingState serving,
            RefusalLog refusals,
            WriteAudit audit,
            SlowRequests slow,
            Consumer<Client> closer) {}

    /** A queued request. It receives the outcome of a write, or the release of a sync or a read. */
    private final class Pending extends TimedRequest
            implements OutcomeCallback, SyncRequests.Sync, FreshReads.WaitingRead {
        private final int xid;
        private final long arrivedNs = arrivalNs;
        /** The client's identities when the request arrived. */
        private final Caller caller = client.caller();
        /** Set while the write is held. */
        private @Nullable Command heldCommand;

        /** Whether the request has passed the client's rate limit. */
        private boolean admitted;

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
            super(request, arrivalMs);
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
            completedMs = services.slow().nowMs();

            services.audit().onApplied(caller, request, zxid, outcome);
            drain(true); // the reads behind this write cannot wait, even without a quorum
        }

        @Override
        public void onWaitEnded() {
            awaitedZxid = Zxid.NONE;
            awaitsFreshState = false;
            drain(true);
        }

        @Override
        public Client client() {
            return client;
        }

        @Override
        public void release() {
            syncReleased = true;
            completedMs = services.slow().nowMs();
        }
    }

    private final Client client;
    private final Services services;
    private final ArrayDeque<Pending> queue = new ArrayDeque<>();
    /** The tail of the queue that has not started. */
    private final ArrayDeque<Pending> held = new ArrayDeque<>(2);
    /** The number of queued writes that are submitted. */
    private int writesInFlight;
    /** The sum of {@link Pending#replyBytes} over the queue. */
    private long queuedReplyBytes;
    /** The number of started reads that {@link #queuedReplyBytes} does not include. */
    private int unreservedReads;

    /** True while the oldest request is a read that waits in {@link FreshReads}. */
    private boolean awaitsFreshState;

    /** The number of barriers that have started. */
    private int barriers;
    /** The number of connections that are trying to resume this session. */
    private int takeovers;
    /** True while the first held request waits for {@link #onAdmitted}. */
    private boolean throttled;

    private long throttledSinceMs;
    /** When the requests that are being added reached this member. */
    private long arrivalMs;

    private long arrivalNs;

    RequestPipeline(Client client, Services services) {
        this.client = client;
        this.services = services;
    }

    /** Sets the arrival time of the requests that are added next. */
    void onArrival(long timeMs, long timeNs) {
        arrivalMs = timeMs;
        arrivalNs = timeNs;
    }

    /** Queues a request. The caller must call {@link #drain()} after the last request of a batch. */
    void add(int xid, Request request) {
        if (client.isReadOnly()) {
            addReadOnly(xid, request);
            return;
        }
        switch (request) {
            case Request.Write write -> addWrite(xid, request, write.command());
            case Request.WriteMulti write -> addWrite(xid, request, write.multi());
            case Request.CloseSession close ->
                submitOrHold(enqueue(xid, request), new Command.CloseSession(client.sessionId(), false));
            case Request.Sync sync -> {
                // It covers the writes that were committed before it was sent, so it need not wait for its start.
                Pending pending = enqueue(xid, request);
                pending.submittedMs = services.slow().nowMs();
                services.syncs().add(pending);
            }
            case Request.Read read -> {
                Pending pending = enqueue(xid, request);
                pending.awaitedZxid = services.freshReads().zxidToAwait(read);
                pending.awaitedSinceMs = services.slow().nowMs();
                pending.awaitedTerm = services.freshReads().term();
            }
            case Request.Unknown unknown -> enqueue(xid, request);
            case Request.Malformed malformed -> enqueue(xid, request);
            case Request.Ping ping -> throw new IllegalArgumentException("Pings are not queued");
            case Request.Auth auth -> throw new IllegalArgumentException("Auth requests are not queued");
            case Request.Sasl sasl -> throw new IllegalArgumentException("SASL requests are not queued");
        }
    }

    /** Answers all requests that can be answered now, and starts those that no longer need to be held. */
    void drain() {
        drain(services.serving().isServing() || client.isReadOnly());
    }

    /** Lets the request pass that has waited for the rate limit. */
    void onAdmitted() {
        throttled = false;
        Pending next = held.peek();
        if (next != null) {
            next.admitted = true;
            drain();
        }
    }

    /** Returns when the first held request began to wait for the rate limit. */
    long throttledSinceMs() {
        return throttledSinceMs;
    }

    /** Whether the client has so few unanswered requests that serving them at once cannot harm others. */
    boolean isLight() {
        return queue.size() <= MAX_LIGHT_REQUESTS;
    }

    /** Holds further writes while another connection tries to resume the session. */
    void onTakeoverStarted() {
        takeovers++;
    }

    void onTakeoverFailed() {
        takeovers--;
        drain();
    }

    /** Submits a held CloseSession. A client may send it and disconnect without waiting for the reply. */
    void onDisconnected() {
        Pending last = queue.peekLast();
        if (last != null
                && last.request instanceof Request.CloseSession
                && last.heldCommand != null
                && takeovers == 0) {
            services.forwarder()
                    .submit(
                            last.caller,
                            last.heldCommand,
                            (zxid, outcome) -> services.audit().onApplied(last.caller, last.request, zxid, outcome));
        }
    }

    /** Whether the newest unanswered request is a CloseSession. */
    boolean isClosingSession() {
        Pending last = queue.peekLast();
        return last != null && last.request instanceof Request.CloseSession;
    }

    /** Whether a CloseSession is unanswered, and no read waits ahead of it that would outlive the session. */
    boolean awaitsOwnClose() {
        return isClosingSession() && !(queue.element().request instanceof Request.Read);
    }

    /** Whether all requests are answered. */
    boolean isIdle() {
        return queue.isEmpty();
    }

    /** Returns the number of unanswered requests. */
    int size() {
        return queue.size();
    }

    void clear() {
        // The request for which a client has given up waiting is the slowest of all.
        Pending oldest = queue.peek();
        if (oldest != null && oldest.response == null) {
            services.slow().onEnded(oldest);
        }
        queue.clear();
        held.clear();
    }

    private Pending enqueue(int xid, Request request) {
        Pending pending = new Pending(xid, request);
        queue.add(pending);
        held.add(pending);
        return pending;
    }

    /** Queues the refusal in place of the request. */
    private Pending refuse(int xid, Request request, Request.Malformed refusal) {
        services.audit().onRefused(client.caller(), request, refusal.error());
        return enqueue(xid, refusal);
    }

    /** Nothing of a read-only session goes to the leader, not even its close. */
    private void addReadOnly(int xid, Request request) {
        boolean needsLeader = request instanceof Request.Write
                || request instanceof Request.WriteMulti
                || request instanceof Request.Sync;
        Pending pending = needsLeader ? refuse(xid, request, NOT_READ_ONLY) : enqueue(xid, request);
        if (request instanceof Request.CloseSession) {
            pending.outcome = new Outcome.SessionClosed(client.sessionId());
            pending.zxid = services.replica().tree().lastZxid();
        }
    }

    private void addWrite(int xid, Request request, Command requested) {
        Command command = TtlGate.hasTtl(requested) ? admitTtl(requested) : requested;
        if (!services.replica().tree().hasLevel(command.requiredLevel())) {
            services.refusals().onFeatureLevelTooLow(client, command.requiredLevel());
            refuse(xid, request, LEVEL_TOO_LOW);
        } else if (services.diskPressure().rejects(command)) {
            services.refusals().onLowDiskSpace(client);
            refuse(xid, request, LOW_DISK_SPACE);
        } else if (command instanceof Command.Reconfig && !services.settings().reconfigEnabled()) {
            services.refusals().onReconfigDisabled(client);
            refuse(xid, request, RECONFIG_DISABLED);
        } else {
            submitOrHold(enqueue(xid, request), command);
        }
    }

    /** Returns the command to propose for a request that has a TTL. */
    private Command admitTtl(Command command) {
        if (!services.settings().extendedTypesEnabled()) {
            services.refusals().onTtlDisabled(client);
        } else if (!services.replica().tree().hasLevel(FeatureLevel.TWO)) {
            services.refusals().onFeatureLevelTooLow(client, FeatureLevel.TWO);
        } else {
            return command;
        }
        return TtlGate.withoutTtl(command);
    }

    private void submitOrHold(Pending write, Command command) {
        // Submitted writes outlive their connection, so clients that write and reconnect could fill the heap.
        if (services.forwarder().bytes() >= services.settings().maxUnappliedBytes()) {
            services.refusals().onUnappliedBytesLimit(client);
            close();
        } else {
            write.heldCommand = command;
            drain();
        }
    }

    private void submit(Pending write, Command command) {
        write.submitted = true;
        write.submittedMs = services.slow().nowMs();
        writesInFlight++;
        // Feature level 1 has neither the flags nor the rules that they select.
        boolean hasFlags = services.replica().tree().hasLevel(FeatureLevel.TWO);
        int flags = hasFlags ? services.settings().txnFlags() : TxnFlags.NONE;
        var submission = services.replica().tree().submission(write.caller, command);
        var unapplied = services.forwarder().submit(submission.caller(), submission.command(), flags, write);
        services.writes().onSubmitted(client, unapplied.bytes());
    }

    /** Starts the first held request, unless it must wait. */
    private boolean tryStart(Pending next) {
        if (!passesRateLimit(next)) {
            return false;
        }
        Command command = next.heldCommand;
        if (command != null) {
            if (mustHoldWrite() || !services.writes().admit(client)) {
                return false;
            }
            next.heldCommand = null;
            submit(next, command);
        } else if (next.request instanceof Request.Read read) {
            unreservedReads++;
            if (writesInFlight > 0 || awaitsFreshState) {
                reserveReply(next, read);
            }
        }
        if (next.isBarrier()) {
            barriers++;
        }
        held.remove();
        return true;
    }

    private void reserveReply(Pending pending, Request.Read read) {
        if (pending.replyBytes == 0) {
            pending.replyBytes = Math.max(1, services.replica().tree().estimateReplyBytes(read, pending.caller));
            queuedReplyBytes += pending.replyBytes;
            unreservedReads--;
        }
    }

    private boolean passesRateLimit(Pending next) {
        if (!next.admitted && !throttled) {
            next.admitted = next.request instanceof Request.CloseSession
                    || services.throttle().admit(client);
            if (!next.admitted) {
                throttled = true;
                throttledSinceMs = services.clock().monotonicMs();
            }
        }
        return next.admitted;
    }

    private boolean mustHoldWrite() {
        return takeovers > 0
                || barriers > 0
                || (queue.element().request instanceof Request.Read && (!awaitsFreshState || unreservedReads > 0))
                || queuedReplyBytes > MAX_REPLY_BYTES_BEFORE_WRITE
                || exceedsIdentityBudget();
    }

    private boolean exceedsIdentityBudget() {
        return (long) writesInFlight * client.identityBytes() > MAX_IDENTITY_BYTES_IN_FLIGHT;
    }

    private void drain(boolean mayRead) {
        if (client.isClosed()) {
            return;
        }
        boolean mayAnswer = answerStarted(mayRead);
        while (!held.isEmpty() && tryStart(held.element())) {
            mayAnswer = mayAnswer && answerStarted(mayRead);
        }
    }

    /** Returns false if a request that has started must keep waiting. */
    private boolean answerStarted(boolean mayRead) {
        while (queue.size() > held.size()) {
            Pending next = queue.element();
            if (!tryAnswer(next, mayRead)) {
                return false;
            }
            onAnswered(next);
            queue.poll(); // the queue is already empty if the answer closed the client
        }
        return true;
    }

    private void onAnswered(Pending pending) {
        queuedReplyBytes -= pending.replyBytes;
        if (pending.replyBytes == 0 && pending.request instanceof Request.Read) {
            unreservedReads--;
        }
        if (pending.submitted) {
            writesInFlight--;
        }
        if (pending.isBarrier()) {
            barriers--;
        }
    }

    /** Returns false if the request must keep waiting. */
    private boolean tryAnswer(Pending pending, boolean mayRead) {
        Outcome outcome = pending.outcome;
        switch (pending.request) {
            case Request.Write write -> {
                if (outcome == null) {
                    return false;
                }
                answerWrite(pending, outcome, Response.of(write, outcome));
            }
            case Request.WriteMulti write -> {
                if (outcome == null) {
                    return false;
                }
                answerWrite(pending, outcome, Response.of(write, outcome));
            }
            case Request.CloseSession closing -> {
                if (outcome == null) {
                    return false;
                }
                // The close fails if the session has moved to another member, where it stays open.
                reply(
                        pending,
                        pending.zxid,
                        outcome instanceof Outcome.Failed failed
                                ? new Response.Failed(failed.error())
                                : Response.Done.DONE);
                close();
            }
            case Request.Sync sync -> {
                if (!pending.syncReleased) {
                    return false;
                }
                reply(pending, new Response.Synced(sync.path()));
            }
            case Request.Read read -> {
                if (!mayRead) {
                    pending.submittedMs =
                            Math.min(pending.submittedMs, services.slow().nowMs());
                }
                return mayRead && tryAnswerRead(pending, read);
            }
            case Request.Unknown unknown -> reply(pending, new Response.Failed(ErrorCode.UNIMPLEMENTED));
            case Request.Malformed malformed -> reply(pending, new Response.Failed(malformed.error()));
            case Request.Ping ping -> throw new IllegalStateException("Pings are not queued");
            case Request.Auth auth -> throw new IllegalStateException("Auth requests are not queued");
            case Request.Sasl sasl -> throw new IllegalStateException("SASL requests are not queued");
        }
        return true;
    }

    private boolean tryAnswerRead(Pending pending, Request.Read read) {
        // With a later write in flight, the read must run now so that it does not see that write.
        boolean mayWait = writesInFlight == 0;
        if (awaitsFreshState || (mayWait && mustWaitForOutput(pending, read)) || beginsFreshWait(pending, read)) {
            return false;
        }
        // A login may have overtaken the request, and the current identities decide which missed events fire.
        Caller caller = read instanceof Request.SetWatches ? client.caller() : pending.caller;
        Response response = services.reads().read(client, read, caller, mayWait);
        if (response == null) {
            return false;
        }
        Refusal refusal = response.refusal();
        if (!caller.equals(client.caller())) {
            // The read may have set a watch, whose events must be checked against the current identities.
            services.replica().tree().updateIdentities(client.caller());
        }
        reply(pending, response);
        if (refusal != null) {
            services.refusals().onRefusedByTree(client, refusal);
        }
        if (read instanceof Request.SetWatches && response instanceof Response.Failed) {
            close();
        }
        return true;
    }

    private boolean beginsFreshWait(Pending pending, Request.Read read) {
        long nowMs = services.slow().nowMs();
        awaitsFreshState = pending.awaitedZxid != Zxid.NONE
                && services.freshReads()
                        .await(pending, pending.awaitedZxid, pending.awaitedTerm, pending.awaitedSinceMs, nowMs);
        if (awaitsFreshState) {
            pending.submittedMs = Math.min(pending.submittedMs, nowMs);
            reserveReply(pending, read);
        }
        return awaitsFreshState;
    }

    private boolean mustWaitForOutput(Pending pending, Request.Read read) {
        ClientConnection connection = client.connection();
        if (connection.isFull()) {
            return true;
        }
        if (!connection.isMemberFull()
                || services.replica().tree().estimateReplyBytes(read, pending.caller)
                        < ClientConnection.LARGE_REPLY_BYTES) {
            return false;
        }
        connection.awaitMemberDrain();
        return true;
    }

    private void answerWrite(Pending pending, Outcome outcome, Response response) {
        // ZooKeeper closes the connection without a reply when the session has moved.
        if (outcome instanceof Outcome.Failed failed && failed.error() == ErrorCode.SESSION_MOVED) {
            services.refusals().onSessionMoved(client);
            close();
            return;
        }
        reply(pending, pending.zxid, response);
        Refusal refusal = outcome.refusal();
        if (refusal != null) {
            services.refusals().onRefusedByTree(client, refusal);
        } else if (Forwarder.TOO_LONG.equals(outcome)) {
            services.refusals().onTransactionTooLarge(client);
        }
    }

    private void reply(Pending pending, Response response) {
        reply(pending, services.replica().tree().lastZxid(), response);
    }

    private void reply(Pending pending, long zxid, Response response) {
        client.output().reply(pending.xid, zxid, response);
        pending.response = response;
        services.slow().onEnded(pending);
        TenantShare tenant = client.tenant();
        if (tenant != null) {
            tenant.onAnswered(services.clock().monotonicNs() - pending.arrivedNs);
        }
    }

    private void close() {
        services.closer().accept(client);
    }
}
