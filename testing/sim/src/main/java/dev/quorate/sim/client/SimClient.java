package dev.quorate.sim.client;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.tree.model.EventType;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.sim.history.AclEntry;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Errors;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.Result;
import dev.quorate.sim.history.WatchRegistration;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that behaves like the ZooKeeper libraries. It has one session and one connection, sends pings, and abandons
 * a connection that is silent for two thirds of the timeout. After a reconnect it re-registers its watches, and it
 * opens a new session if the old one has expired.
 */
public final class SimClient implements SimClientConnection.Inbound {
    private static final double READ_BACK_SHARE = 0.3;
    private static final int AUTH_XID = -4;
    private static final int SET_WATCHES_XID = -8;
    private static final int MAX_OUTSTANDING = 150;
    private static final long RETRY_NS = 100_000_000;
    private static final long JAVA_BACKOFF_NS = 1_000_000_000;

    private final SimContext context;
    private final List<SimMember> members;
    private final SimRandom random;
    private final ClientOptions options;
    private final Workload workload;
    private final ClientHistory history;
    private final int number;
    private String user;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final TreeSet<String> dataWatches = new TreeSet<>();
    private final TreeSet<String> existWatches = new TreeSet<>();
    private final TreeSet<String> childWatches = new TreeSet<>();
    private final TreeSet<String> persistentWatches = new TreeSet<>();
    private final TreeSet<String> recursiveWatches = new TreeSet<>();
    private @Nullable SimClientConnection connection;
    private boolean established;
    private boolean paused;
    private boolean hasQuit;
    private boolean silent;
    /** Whether it pings and reconnects as an idle Java client does. */
    private boolean idleJava;

    private boolean skipsNextPing;
    private Consumer<String> onWritten = path -> {};
    private final List<Integer> droppedBy = new ArrayList<>();
    private int evictions;
    private int connections;

    /** The only process that it connects to, or null for any. */
    private @Nullable SimProcess target;

    private long sessionId;
    private byte[] password = new byte[16];
    private int timeoutMs;
    private long lastZxid;
    private long heardNs;
    private int nextXid;
    private Deque<Call> script = new ArrayDeque<>();

    private record Waiting(int xid, long invokedNs, Call call) {}

    public SimClient(
            SimContext context,
            List<SimMember> members,
            SimRandom random,
            ClientOptions options,
            int number,
            ClientHistory history) {
        this.context = context;
        this.members = members;
        this.random = random;
        this.options = options;
        this.workload = new Workload(random.split(), options, number);
        this.history = history;
        this.number = number;
        this.user = options.aclShare() > 0 ? Workload.user(number) : AclEntry.ANYONE;
        this.timeoutMs = options.timeoutMs();
    }

    /** Gives the client all permissions. It authenticates only on members without {@code skipACL}. */
    public void actAsSuperuser() {
        user = AclEntry.SUPERUSER;
    }

    /** Adds calls on TTL znodes and quotas to the workload. They draw from their own random stream. */
    public void useTtlsAndQuotas(SimRandom stream) {
        workload.addTtlsAndQuotas(stream);
    }

    /** Adds the writes of ClickHouse Keeper's extensions to the workload. They draw from their own random stream. */
    public void useKeeperExtensions(SimRandom stream) {
        workload.addKeeperExtensions(stream);
    }

    /** Authenticates, and adds calls in and around the subtrees of tenants. They draw from their own random stream. */
    public void useTenants(SimRandom stream) {
        user = stream.chance(0.1) ? AclEntry.SUPERUSER : Workload.user(number);
        workload.addTenants(stream);
    }

    /** Appends zeros to some values, which recovery must not take for unwritten sectors, nor the reverse. */
    public void useZeros(SimRandom stream) {
        workload.addZeros(stream);
    }

    /** After some of its writes, another client reads the znode or its parent at once, without a sync. */
    public void readBackThrough(List<SimClient> others, SimRandom stream) {
        onWritten = path -> {
            SimClient reader = stream.pick(others);
            int lastSlash = path.lastIndexOf('/');
            if (stream.chance(READ_BACK_SHARE) && lastSlash > 0 && reader.maySend() && !reader.paused) {
                reader.send(
                        stream.chance(0.5)
                                ? new Call.GetData(path, false)
                                : new Call.GetChildren(path.substring(0, lastSlash), false));
            }
        };
    }

    /**
     * Makes it as slow as the Java client: it pings after a third of its timeout, and waits for up to a second before it
     * tries another member. Like other clients, it may first try the same member again.
     */
    public void behaveLikeIdleJavaClient(boolean now) {
        idleJava = now;
    }

    /** The process that serves its session; null while it is disconnected. */
    public @Nullable SimProcess servedBy() {
        return established && connection != null ? connection.process() : null;
    }

    /** Whether it has a connection to this process, even one that waits in its handshake. */
    public boolean isAt(SimProcess process) {
        return connection != null && connection.process() == process;
    }

    public long heardNs() {
        return heardNs;
    }

    /** Starts with a session that it opened on another system. */
    public void adoptSession(long id, byte[] itsPassword, long lastZxidSeen) {
        history.onImported(id);
        lastZxid = lastZxidSeen;
        sessionId = id;
        password = itsPassword.clone();
    }

    public void start() {
        soon(0, this::connect);
        scheduleRequest();
        schedulePing();
    }

    /** Pauses or resumes the random workload. */
    public void paused(boolean now) {
        paused = now;
    }

    /** Queues calls that are sent in order, even while the workload is paused. */
    public void ask(List<Call> calls) {
        script.addAll(calls);
    }

    /** Whether it has a session and no outstanding requests. */
    public boolean isIdle() {
        return established && waiting.isEmpty() && script.isEmpty();
    }

    public int unansweredRequests() {
        return waiting.size();
    }

    /** Reconnects to a random member. Returns false if the workload is paused or there is no connection. */
    public boolean leave() {
        boolean leaves = !paused && connection != null;
        if (leaves) {
            cut();
        }
        return leaves;
    }

    /** Sends no request or ping for its session timeout and {@code extraNs}. Returns false if it cannot start that. */
    public boolean fallSilent(long extraNs) {
        if (silent || !established) {
            return false;
        }
        ping();
        silent = true;
        context.scheduler().after(timeoutMs * 1_000_000L + extraNs, this::endSilence);
        return true;
    }

    public void endSilence() {
        if (silent) {
            silent = false;
            heardNs = context.scheduler().nowNs();
            ping();
        }
    }

    /** Moves to this process and returns to it after each disconnect. Null ends that. */
    public void stickTo(@Nullable SimProcess process) {
        target = process;
        if (process != null && connection != null && connection.process() != process) {
            cut();
        }
    }

    /** Sends this many requests at once, whatever it has outstanding. */
    public void burst(int requests) {
        List<ClientRequest> batch = new ArrayList<>();
        while (batch.size() < requests && established && !silent && !isClosing() && waiting.size() < MAX_OUTSTANDING) {
            batch.add(register(workload.next(this::memberHasLevelTwo)));
        }
        if (connection != null && !batch.isEmpty()) {
            connection.send(batch);
        }
    }

    /** Sends one request that does not end its session. */
    public void sendOne() {
        Call call = workload.next(this::memberHasLevelTwo);
        send(call instanceof Call.CloseSession ? new Call.Sync("/") : call);
    }

    /** Sets recursive watches on all that the workload writes. */
    public void watchEverything() {
        if (established && !silent && !isClosing()) {
            Workload.ROOTS.forEach(root -> send(new Call.Watch(root, true)));
        }
    }

    public void delayRequests(long delayNs) {
        ifConnected(open -> open.delayRequests(delayNs));
    }

    public void stopReading(long durationNs) {
        ifConnected(open -> open.stopReading(durationNs));
    }

    public void readSlowly(long durationNs, long nsPerBuffer) {
        ifConnected(open -> open.readSlowly(durationNs, nsPerBuffer));
    }

    /** @param gapNs the time between the two halves of a large request */
    public void sendLargeRequests(long durationNs, long gapNs) {
        ifConnected(open -> open.sendLargeRequests(durationNs, gapNs));
    }

    private void ifConnected(Consumer<SimClientConnection> action) {
        if (connection != null && established) {
            action.accept(connection);
        }
    }

    /** How often flow control has disconnected it. */
    public int evictions() {
        return evictions;
    }

    /** How many connections it has opened. */
    public int connections() {
        return connections;
    }

    /** Says why its member does not answer. */
    public String describeWait() {
        return connection == null ? "disconnected" : connection.describeWait();
    }

    /** The session id; 0 if there is no session. */
    public long session() {
        return sessionId;
    }

    /** Stops the client and records the outcome of its outstanding writes as unknown. */
    public void stop() {
        SimClientConnection last = connection;
        if (last != null) {
            closed(last);
        }
    }

    /** Hangs up in the middle of a run, and never connects again. */
    public void quit() {
        hasQuit = true;
        cut();
    }

    /**
     * How often a running member closed the connection unasked. Members outside the configuration are not counted,
     * because the simulation does not wait for them to be in sync.
     */
    public int dropped() {
        return droppedBy.size();
    }

    /** Returns the ids of the members that have closed the connection since {@link #dropped} had this value. */
    public List<Integer> droppedBySince(int dropped) {
        return List.copyOf(droppedBy.subList(dropped, droppedBy.size()));
    }

    private void cut() {
        SimClientConnection broken = connection;
        if (broken != null) {
            broken.hangUp();
            leave(broken);
        }
    }

    /** Breaks the connection if it leads to this process. */
    public void onProcessExit(SimProcess process) {
        SimClientConnection broken = connection;
        if (broken != null && broken.process().equals(process)) {
            soon(1_000_000, broken::breakNow);
        }
    }

    private void soon(long meanNs, Runnable action) {
        context.scheduler().after(random.exponential(meanNs + 1_000), action);
    }

    private void connect() {
        connectTo(target == null ? random.pick(members).process() : target);
    }

    private void reconnectSlowly(SimClientConnection lost, boolean wasEstablished) {
        if (wasEstablished && random.chance(0.5)) {
            soon(0, () -> connectTo(lost.process()));
            return;
        }
        context.scheduler().after(random.between(0, JAVA_BACKOFF_NS), () -> {
            List<SimMember> others = members.stream()
                    .filter(member ->
                            member.isMember() && member.id() != lost.process().id())
                    .toList();
            connectTo(random.pick(others).process());
        });
    }

    private void connectTo(@Nullable SimProcess process) {
        if (connection != null || hasQuit) {
            return;
        }
        if (process == null || !process.isRunning()) {
            soon(RETRY_NS, this::connect);
            return;
        }
        heardNs = context.scheduler().nowNs();
        SimClientConnection made = new SimClientConnection(context, random, process, this);
        connection = made;
        connections++;
        made.open(lastZxid, options.timeoutMs(), sessionId, password);
    }

    private void scheduleRequest() {
        soon(options.thinkMeanNs(), () -> {
            if (maySend()) {
                Call scripted = script.poll();
                if (scripted != null) {
                    send(scripted);
                } else if (!paused) {
                    send(workload.next(this::memberHasLevelTwo));
                }
            }
            scheduleRequest();
        });
    }

    private boolean maySend() {
        return established && !silent && waiting.size() < options.inFlight() && !isClosing();
    }

    private boolean memberHasLevelTwo() {
        if (connection == null || !connection.process().isRunning()) {
            return false;
        }
        var membership = connection.process().status().membership();
        return membership != null && membership.configuration().level() >= FeatureLevel.TWO;
    }

    /** No request may follow a closeSession. */
    private boolean isClosing() {
        Waiting last = waiting.peekLast();
        return last != null && last.call instanceof Call.CloseSession;
    }

    private void send(Call call) {
        if (connection != null) {
            connection.send(List.of(register(call)));
        }
    }

    private ClientRequest register(Call call) {
        waiting.add(new Waiting(++nextXid, context.scheduler().nowNs(), call));
        return new ClientRequest(nextXid, CallTranslator.request(call));
    }

    /** Sends pings, and abandons a connection that has been silent for too long. */
    private void schedulePing() {
        context.scheduler().after(timeoutMs * 1_000_000L / 6, () -> {
            long limitNs = timeoutMs * 1_000_000L * 2 / 3;
            if (!silent && context.scheduler().nowNs() - heardNs > limitNs) {
                cut();
            }
            skipsNextPing = idleJava && !skipsNextPing;
            if (!skipsNextPing) {
                ping();
            }
            schedulePing();
        });
    }

    private void ping() {
        if (connection != null && established && !silent) {
            connection.send(SimClientConnection.PING_XID, new Request.Ping());
        }
    }

    @Override
    public void connected(SimClientConnection from, int negotiatedMs, long id, byte[] newPassword) {
        heardNs = context.scheduler().nowNs();
        if (negotiatedMs == 0) {
            context.trace().event(heardNs, from.process().id(), "session expired", sessionId, null);
            forgetSession();
            return;
        }
        sessionId = id;
        password = newPassword.clone();
        timeoutMs = negotiatedMs;
        established = true;
        context.trace().event(heardNs, from.process().id(), "connected", sessionId, "0x" + Long.toHexString(lastZxid));
        if (!user.equals(AclEntry.ANYONE)) {
            history.setUser(id, user);
            if (!from.process().skipsAcl()) {
                from.sendAuth(AUTH_XID, Users.authRequests(user));
            }
        }
        if (!dataWatches.isEmpty() || !existWatches.isEmpty() || !childWatches.isEmpty() || watchesPersistently()) {
            from.send(
                    SET_WATCHES_XID,
                    new Request.SetWatches(
                            lastZxid,
                            List.copyOf(dataWatches),
                            List.copyOf(existWatches),
                            List.copyOf(childWatches),
                            List.copyOf(persistentWatches),
                            List.copyOf(recursiveWatches)));
        }
    }

    private boolean watchesPersistently() {
        return !persistentWatches.isEmpty() || !recursiveWatches.isEmpty();
    }

    private void forgetSession() {
        sessionId = 0;
        password = new byte[16];
        dataWatches.clear();
        existWatches.clear();
        childWatches.clear();
        persistentWatches.clear();
        recursiveWatches.clear();
    }

    @Override
    public void reply(SimClientConnection from, int xid, long zxid, Response response) {
        heardNs = context.scheduler().nowNs();
        if (xid != SimClientConnection.PING_XID) {
            lastZxid = Math.max(lastZxid, zxid);
        }
        if (xid == SET_WATCHES_XID && watchesPersistently()) {
            history.add(new WatchRegistration(sessionId, history.nextOrder(), zxid));
        }
        if (xid < 0) {
            return;
        }
        Waiting first = waiting.remove();
        if (first.xid != xid) {
            throw new IllegalStateException("Reply " + xid + " came before reply " + first.xid);
        }
        int error = CallTranslator.error(response);
        Result result = error == 0 ? CallTranslator.result(response) : Result.NONE;
        Op op = new Op(
                sessionId, history.nextOrder(), first.invokedNs, first.call, new Op.Done(heardNs, zxid, error, result));
        history.add(op);
        context.trace().event(heardNs, from.process().id(), "answered", zxid, op);
        learn(first.call, error, result);
        if (first.call instanceof Call.CloseSession) {
            forgetSession();
        } else if (first.call instanceof Call.Step step && error == 0) {
            onWritten.accept(result instanceof Result.Created created ? created.path() : step.path());
        }
    }

    private void learn(Call call, int error, Result result) {
        if (call instanceof Call.Read read && read.watch()) {
            watch(read, error);
        }
        if (call instanceof Call.Watch watch && error == 0) {
            (watch.recursive() ? recursiveWatches : persistentWatches).add(watch.path());
        }
        if (call instanceof Call.GetData get && result instanceof Result.Data data) {
            workload.onVersion(get.path(), data.stat().version());
        } else if (call instanceof Call.SetData set && result instanceof Result.Stated stated) {
            workload.onVersion(set.path(), stated.stat().version());
        } else if (result instanceof Result.Created created) {
            workload.onCreated(created.path());
        }
    }

    private void watch(Call.Read read, int error) {
        switch (read) {
            case Call.GetChildren get -> addIf(error == 0, childWatches, get.path());
            case Call.GetData get -> addIf(error == 0, dataWatches, get.path());
            case Call.Exists exists -> {
                addIf(error == 0, dataWatches, exists.path());
                addIf(error == Errors.NO_NODE, existWatches, exists.path());
            }
        }
    }

    private static void addIf(boolean condition, Set<String> set, String path) {
        if (condition) {
            set.add(path);
        }
    }

    @Override
    public void event(SimClientConnection from, WatchEvent event) {
        heardNs = context.scheduler().nowNs();
        String path = event.path();
        FiredWatch.Kind kind = event.type() == EventType.CHILDREN_CHANGED
                ? FiredWatch.Kind.CHILDREN
                : event.type() == EventType.DELETED ? FiredWatch.Kind.DELETED : FiredWatch.Kind.NODE;
        if (kind != FiredWatch.Kind.CHILDREN) {
            dataWatches.remove(path);
            existWatches.remove(path);
        }
        if (kind != FiredWatch.Kind.NODE) {
            childWatches.remove(path);
        }
        history.add(new FiredWatch(sessionId, history.nextOrder(), path, kind, event.zxid()));
        context.trace().event(heardNs, from.process().id(), "fired", event.zxid(), event);
    }

    @Override
    public void closed(SimClientConnection from) {
        if (connection == from) {
            if (from.wasEvicted()) {
                evictions++;
            } else if (from.closedByMember() && sessionId != 0) {
                if (members.stream().anyMatch(member -> member.process() == from.process() && member.isMember())) {
                    droppedBy.add(from.process().id());
                }
                context.trace()
                        .event(
                                context.scheduler().nowNs(),
                                from.process().id(),
                                "disconnected by member",
                                sessionId,
                                null);
            }
            leave(from);
        }
    }

    private void leave(SimClientConnection from) {
        if (connection != from) {
            return;
        }
        boolean wasEstablished = established;
        connection = null;
        established = false;
        if (watchesPersistently()) {
            history.add(new WatchRegistration(sessionId, history.nextOrder(), WatchRegistration.GONE));
        }
        for (Waiting lost : new ArrayList<>(waiting)) {
            if (lost.call instanceof Call.Write) {
                history.add(new Op(sessionId, history.nextOrder(), lost.invokedNs, lost.call, null));
            }
        }
        waiting.clear();
        if (idleJava) {
            reconnectSlowly(from, wasEstablished);
        } else {
            soon(RETRY_NS, this::connect);
        }
    }
}
