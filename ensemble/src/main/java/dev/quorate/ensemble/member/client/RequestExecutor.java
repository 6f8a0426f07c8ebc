package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.client.diagnostics.SlowRequests;
import dev.quorate.ensemble.member.client.diagnostics.TimedRequest;
import dev.quorate.ensemble.member.client.diagnostics.WriteAudit;
import dev.quorate.ensemble.member.client.fairness.ReadScheduler;
import dev.quorate.ensemble.member.client.fairness.Turns;
import dev.quorate.ensemble.member.client.order.BatchTime;
import dev.quorate.ensemble.member.client.order.RequestPipeline;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.TxnFlags;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Performs the requests of established sessions. It refuses the writes that this member must not propose, and queues all
 * requests in their client's {@link RequestPipeline}. When the pipeline says so, it reads the tree, submits a write, or
 * sends and reports a reply. It never makes a request wait.
 */
final class RequestExecutor {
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

    private final MemberSettings settings;
    private final Clock clock;
    private final Replica replica;
    private final Forwarder forwarder;
    private final RefusalLog refusals;
    private final WriteAudit audit;
    private final Consumer<Client> closer;
    private final RequestPipeline.Stages stages;
    private final BatchTime time;
    private final DiskPressure diskPressure;
    private final QuorumContact contact;
    private final SlowRequests slow;
    private final ReadLimits readLimits;
    private final KeeperZnodes keeperZnodes;

    RequestExecutor(
            ClientContext context,
            RequestPipeline.Stages stages,
            BatchTime time,
            DiskPressure diskPressure,
            QuorumContact contact,
            SlowRequests slow) {
        this.settings = context.settings();
        this.clock = context.clock();
        this.replica = context.replica();
        this.forwarder = context.forwarder();
        this.refusals = context.refusals();
        this.audit = context.audit();
        this.closer = context.closer();
        this.stages = stages;
        this.time = time;
        this.diskPressure = diskPressure;
        this.contact = contact;
        this.slow = slow;
        this.readLimits = settings.reads();
        this.keeperZnodes = new KeeperZnodes(settings::zone);
    }

    RequestPipeline newPipeline(Client client) {
        return new RequestPipeline(client, client.connection(), new ForClient(client), stages, replica, time);
    }

    /** Queues any request but a ping or a login. */
    void accept(Client client, int xid, Request request) {
        RequestPipeline pipeline = client.pipeline();
        if (client.isReadOnly()) {
            acceptReadOnly(client, xid, request);
            return;
        }
        switch (request) {
            case Request.Read read -> pipeline.addRead(xid, read);
            case Request.Write write -> acceptWrite(client, xid, request, write.command());
            case Request.WriteMulti write -> acceptWrite(client, xid, request, write.multi());
            case Request.CloseSession close ->
                pipeline.addWrite(xid, request, new Command.CloseSession(client.sessionId(), false));
            case Request.Sync sync -> pipeline.addSync(xid, sync);
            default -> pipeline.addLocal(xid, request);
        }
    }

    /** Nothing of a read-only session goes to the leader, not even its close. */
    private void acceptReadOnly(Client client, int xid, Request request) {
        if (request instanceof Request.Write
                || request instanceof Request.WriteMulti
                || request instanceof Request.Sync) {
            refuse(client, xid, request, NOT_READ_ONLY);
        } else {
            client.pipeline().addLocal(xid, request);
        }
    }

    private void acceptWrite(Client client, int xid, Request request, Command requested) {
        Command command = TtlGate.hasTtl(requested) ? admitTtl(client, requested) : requested;
        if (!replica.tree().hasLevel(command.requiredLevel())) {
            refusals.onFeatureLevelTooLow(client, command.requiredLevel());
            refuse(client, xid, request, LEVEL_TOO_LOW);
        } else if (diskPressure.rejects(command)) {
            refusals.onLowDiskSpace(client);
            refuse(client, xid, request, LOW_DISK_SPACE);
        } else if (command instanceof Command.Reconfig && !settings.reconfigEnabled()) {
            refusals.onReconfigDisabled(client);
            refuse(client, xid, request, RECONFIG_DISABLED);
        } else {
            client.pipeline().addWrite(xid, request, command);
        }
    }

    /** Returns the command to propose for a request that has a TTL. */
    private Command admitTtl(Client client, Command command) {
        if (!settings.extendedTypesEnabled()) {
            refusals.onTtlDisabled(client);
        } else if (!replica.tree().hasLevel(FeatureLevel.TWO)) {
            refusals.onFeatureLevelTooLow(client, FeatureLevel.TWO);
        } else {
            return command;
        }
        return TtlGate.withoutTtl(command);
    }

    /** Queues the refusal in place of the request. */
    private void refuse(Client client, int xid, Request request, Request.Malformed refusal) {
        audit.onRefused(client.caller(), request, refusal.error());
        client.pipeline().addLocal(xid, refusal);
    }

    private final class ForClient implements RequestPipeline.Executor {
        private final Client client;

        ForClient(Client client) {
            this.client = client;
        }

        @Override
        public Caller caller() {
            return client.caller();
        }

        @Override
        public int identityBytes() {
            return client.identityBytes();
        }

        @Override
        public boolean mayRead() {
            return contact.answersReads() || client.isReadOnly();
        }

        @Override
        public Response read(Request.Read read, Caller atArrival, Turns.Ticket ticket) {
            // A login may have overtaken the request, and the current identities decide which missed events fire.
            Caller caller = read instanceof Request.SetWatches ? client.caller() : atArrival;
            // Reading the clock would be a noticeable part of a lookup.
            boolean isLookup = ReadScheduler.isLookup(read);
            long startNs = isLookup ? 0 : clock.monotonicNs();
            Response response = readTree(read, caller);
            stages.reads().onRead(ticket, isLookup ? 0 : clock.monotonicNs() - startNs, response.bytes());
            if (!caller.equals(client.caller())) {
                // The read may have set a watch, whose events must be checked against the current identities.
                replica.tree().updateIdentities(client.caller());
            }
            return response;
        }

        private Response readTree(Request.Read read, Caller caller) {
            if (read instanceof Request.GetData get) {
                Response builtIn = keeperZnodes.read(client, get, replica.tree(), caller, readLimits);
                if (builtIn != null) {
                    return builtIn;
                }
            }
            return read instanceof Request.MultiRead multi
                    ? replica.tree().read(inDialect(multi), caller, multiReadLimits())
                    : replica.tree().read(read, caller, readLimits);
        }

        @Override
        public boolean prepare(Request.MultiRead read, Caller caller) {
            return replica.tree().prepareRead(inDialect(read), caller, multiReadLimits());
        }

        private Request.MultiRead inDialect(Request.MultiRead read) {
            return client.usesKeeperDialect() ? new Request.MultiRead(read.ops(), true) : read;
        }

        /** The reply shares the znodes' data, which takes further heap only if they change before it is sent. */
        private ReadLimits multiReadLimits() {
            return client.usesKeeperDialect()
                    ? readLimits.withSpareBytes(
                            settings.freeTreeBytes(replica.tree().sizeBytes()) / 2)
                    : readLimits;
        }

        @Override
        public Forwarder.Unapplied submit(Caller caller, Command command, OutcomeCallback callback) {
            // Feature level 1 has neither the flags nor the rules that they select.
            boolean hasFlags = replica.tree().hasLevel(FeatureLevel.TWO);
            var submission = replica.tree().submission(caller, command);
            return forwarder.submit(
                    submission.caller(),
                    submission.command(),
                    hasFlags ? settings.txnFlags() : TxnFlags.NONE,
                    submission.needsAnswer()
                            ? (zxid, outcome) ->
                                    callback.onApplied(zxid, replica.tree().answer(caller, command, outcome))
                            : callback);
        }

        @Override
        public void onApplied(Caller caller, Request request, long zxid, Outcome outcome) {
            audit.onApplied(caller, request, zxid, outcome);
        }

        @Override
        public void answer(TimedRequest timed, int xid, long zxid, Response response, @Nullable Outcome outcome) {
            Request request = timed.request();
            boolean closesSession = request instanceof Request.CloseSession;
            // ZooKeeper closes the connection without a reply when the session has moved.
            if (!closesSession
                    && outcome instanceof Outcome.Failed failed
                    && failed.error() == ErrorCode.SESSION_MOVED) {
                refusals.onSessionMoved(client);
                closer.accept(client);
                return;
            }
            client.output().reply(xid, zxid, response);
            slow.onEnded(timed, response);
            TenantShare tenant = client.tenant();
            if (tenant != null) {
                tenant.onAnswered(clock.monotonicNs() - timed.arrivedNs());
            }
            Refusal refusal = outcome == null ? response.refusal() : outcome.refusal();
            if (refusal != null) {
                refusals.onRefusedByTree(client, refusal);
            } else if (Forwarder.TOO_LONG.equals(outcome)) {
                refusals.onTransactionTooLarge(client);
            }
            // Clients ignore an error in the reply to SetWatches.
            if (closesSession || (request instanceof Request.SetWatches && response instanceof Response.Failed)) {
                closer.accept(client);
            }
        }

        @Override
        public void onRateLimited() {
            refusals.onRateLimited(client);
        }

        /** The request for which a client has given up waiting is the slowest of all. */
        @Override
        public void onAbandoned(TimedRequest request) {
            slow.onEnded(request, null);
        }
    }
}
