package dev.quorate.sim.client;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that visits members in read-only mode. It sends one burst, and checks that the replies keep their order, that
 * reads succeed, and that everything that needs a leader is refused. Its connection checks that it sees only committed
 * transactions.
 */
public final class ReadOnlyClient implements SimClientConnection.Inbound {
    private static final long MEAN_PAUSE_NS = 2_000_000_000L;
    private static final int TIMEOUT_MS = 2_000;
    private static final Request READ = new Request.GetAllChildrenNumber("/zookeeper");
    private static final Request WRITE =
            new Request.Write(new Command.Delete("/r/0", Command.ANY_VERSION), Request.ReplyShape.PLAIN);
    private static final List<Request> REQUESTS = List.of(READ, READ, READ, WRITE, new Request.Sync("/"));

    private final SimContext context;
    private final List<SimMember> members;
    private final SimRandom random;
    private final List<Request> sent = new ArrayList<>();
    private @Nullable SimClientConnection connection;
    private int answered;

    public ReadOnlyClient(SimContext context, List<SimMember> members, SimRandom random) {
        this.context = context;
        this.members = members;
        this.random = random;
    }

    public void start() {
        context.scheduler().after(random.exponential(MEAN_PAUSE_NS), () -> {
            if (connection != null) {
                connection.hangUp();
                connection = null;
            }
            SimProcess process = random.pick(members).process();
            if (process != null && process.isLoaded() && process.status().readOnly()) {
                connection = new SimClientConnection(context, random, process, this);
                connection.openReadOnly(TIMEOUT_MS);
            }
            start();
        });
    }

    @Override
    public void connected(SimClientConnection from, int timeoutMs, long sessionId, byte[] password) {
        InvariantViolation.unless(sessionId < 0, () -> "A member in read-only mode opened session " + sessionId);
        context.faultCounts().count(Fault.READ_ONLY_CLIENT);
        answered = 0;
        sent.clear();
        for (long left = random.between(1, 20); left > 0; left--) {
            sent.add(random.pick(REQUESTS));
        }
        if (random.chance(0.5)) {
            sent.add(new Request.CloseSession());
        }
        from.send(IntStream.range(0, sent.size())
                .mapToObj(i -> new ClientRequest(i + 1, sent.get(i)))
                .toList());
    }

    @Override
    public void reply(SimClientConnection from, int xid, long zxid, Response response) {
        Request request = sent.get(answered++);
        boolean needsLeader = request instanceof Request.Write || request instanceof Request.Sync;
        InvariantViolation.unless(
                xid == answered && response.error() == (needsLeader ? ErrorCode.NOT_READ_ONLY : ErrorCode.OK),
                () -> "Request %d of a read-only session, %s, got reply %d: %s"
                        .formatted(answered, request, xid, response));
    }

    @Override
    public void event(SimClientConnection from, WatchEvent event) {
        throw new InvariantViolation("A read-only session without watches received " + event);
    }

    @Override
    public void closed(SimClientConnection from) {
        // The next visit opens another session.
    }
}
