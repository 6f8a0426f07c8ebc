package dev.quorate.e2e.load;

import static org.awaitility.Awaitility.await;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.Result;
import dev.quorate.testkit.BackgroundLoad;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;

/**
 * A client that reads, watches and writes shared registers and competes for a lock, one request at a time. It records
 * every reply for the history checker.
 */
public final class HistoryClient implements AutoCloseable {
    static final List<String> ROOTS = List.of("/r", "/e");
    /** An ephemeral znode. Its creator holds the lock, and the other clients watch it. */
    private static final String LOCK = "/e/lock";

    private static final int REGISTERS = 8;
    private static final Duration THINK = Duration.ofMillis(20);
    /** Clients switch members regularly; otherwise all could be connected to the one that fails next. */
    private static final int MEAN_CALLS_PER_CONNECTION = 200;

    private final int number;
    private final Supplier<List<InetSocketAddress>> members;
    private final Random random;
    private final String chroot;
    private final Duration think;
    private final List<Op> ops = new ArrayList<>();
    private final BackgroundLoad load;
    /** Index of the next member to try. As in ZooKeeper's clients, a member that failed is tried again last. */
    private int turn;

    private final int[] versions = new int[REGISTERS];
    private final DataWatches watches = new DataWatches();
    private RawSession session = new RawSession(this::fired);
    private boolean holdsLock;
    private boolean lockIsTaken;
    private final AtomicInteger locks = new AtomicInteger();
    private long order;
    private int values;
    private boolean ephemeralExists;
    private volatile @Nullable SSLContext tls;
    private final AtomicInteger expired = new AtomicInteger();
    private volatile long lastWriteNs = System.nanoTime();
    private long lastAnsweredNs;

    public HistoryClient(int number, Supplier<List<InetSocketAddress>> members, long seed) {
        this(number, members, seed, "", THINK);
    }

    /**
     * @param chroot an empty znode, which is {@code /} in the history; or "" for the whole tree
     * @param think the pause between requests
     */
    public HistoryClient(
            int number, Supplier<List<InetSocketAddress>> members, long seed, String chroot, Duration think) {
        this.chroot = chroot;
        this.think = think;
        this.number = number;
        this.members = members;
        this.random = new Random(seed * 1_000 + number);
        this.turn = number;
        this.load = new BackgroundLoad("client " + number);
    }

    public void start() {
        load.start(this::run);
    }

    /** Selects TLS, or plain text with null, from its next connection on. It reconnects every few seconds. */
    public void useTls(@Nullable SSLContext context) {
        tls = context;
    }

    /** When the last write was acknowledged, as {@link System#nanoTime()}. */
    public long lastWriteNs() {
        return lastWriteNs;
    }

    /** The number of its sessions that expired. */
    public int expired() {
        return expired.get();
    }

    /** How often it acquired the lock. */
    public int locks() {
        return locks.get();
    }

    /** Throws if the client's thread failed. */
    public void check() {
        load.check();
    }

    /** Stops the client and returns its operations in order. */
    public List<Op> finish() throws InterruptedException {
        close();
        check();
        return ops;
    }

    /** The operations of a closed client, also of one that has failed. */
    public List<Op> recorded() {
        return ops;
    }

    /** The watch events that it received. */
    public List<FiredWatch> fired() {
        return watches.fired();
    }

    @Override
    public void close() throws InterruptedException {
        load.stop();
    }

    private void run() throws IOException {
        for (int root = 0; root < ROOTS.size() && !load.isStopped(); ) {
            boolean sent = perform(new Call.Create(ROOTS.get(root), "", false, false));
            root += sent && ops.getLast().done() != null ? 1 : 0;
        }
        while (!load.isStopped()) {
            Call call = next();
            if (perform(call) && call instanceof Call.Sync) {
                perform(new Call.GetData("/r/" + random.nextInt(REGISTERS), false));
            }
            if (random.nextInt(MEAN_CALLS_PER_CONNECTION) == 0) {
                session.disconnect();
            }
            LockSupport.parkNanos(think.toNanos());
        }
        perform(new Call.CloseSession());
        session.close();
    }

    private Call next() {
        int register = random.nextInt(REGISTERS);
        String path = "/r/" + register;
        int version = random.nextInt(3) == 0 ? -1 : versions[register];
        return switch (random.nextInt(20)) {
            case 0 -> new Call.Delete(path, version);
            case 1, 2 -> new Call.Create(path, value(), false, false);
            case 3 ->
                ephemeralExists
                        ? new Call.Delete("/e/" + number, -1)
                        : new Call.Create("/e/" + number, value(), true, false);
            case 4 -> new Call.GetChildren("/r", false);
            case 5 -> new Call.GetData("/e/" + random.nextInt(REGISTERS), false);
            case 6, 7, 8 -> new Call.Sync("/r");
            case 9, 10, 11, 12, 13 -> new Call.GetData(path, random.nextBoolean());
            case 14, 15 -> lock();
            default -> new Call.SetData(path, value(), version);
        };
    }

    /** Releases the lock, tries to acquire it, or watches it. */
    private Call lock() {
        if (holdsLock) {
            return new Call.Delete(LOCK, -1);
        }
        return lockIsTaken ? new Call.GetData(LOCK, true) : new Call.Create(LOCK, value(), true, false);
    }

    private void fired(WatcherEvent event, long zxid) {
        event.setPath(event.getPath().substring(chroot.length()));
        watches.fired(session.id(), order++, event, zxid);
        lockIsTaken &= !event.getPath().equals(LOCK);
    }

    private String value() {
        return number + "-" + ++values;
    }

    /** Sends one request of a client that was not started, as soon as it has a connection. */
    void send(Call call) {
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).until(() -> perform(call));
    }

    /** Returns false if there is no connection and the request was not sent. */
    private boolean perform(Call call) throws IOException {
        if (!session.isConnected() && !connect()) {
            return false;
        }
        long invokedNs = System.nanoTime();
        try {
            RawClient.Reply reply = session.call(type(call), request(call));
            lastAnsweredNs = invokedNs;
            Result result = reply.error() == 0 ? result(call, reply) : Result.NONE;
            ops.add(new Op(
                    session.id(),
                    order++,
                    invokedNs,
                    call,
                    new Op.Done(System.nanoTime(), reply.zxid(), reply.error(), result)));
            learn(call, reply.error(), result);
        } catch (IOException lost) {
            ops.add(new Op(session.id(), order++, invokedNs, call, null));
        }
        return true;
    }

    private void learn(Call call, int error, Result result) {
        if (call instanceof Call.Write && error == 0) {
            lastWriteNs = System.nanoTime();
        }
        if (call instanceof Call.Step step && step.path().equals("/e/" + number)) {
            ephemeralExists = call instanceof Call.Create;
        }
        watches.onReply(call, error);
        learnOfLock(call, error, result);
        if (call instanceof Call.GetData read && read.path().startsWith("/r/") && result instanceof Result.Data data) {
            versions[Integer.parseInt(read.path().substring(3))] = data.stat().version();
        }
    }

    private void learnOfLock(Call call, int error, Result result) {
        if (call instanceof Call.Delete free && free.path().equals(LOCK)) {
            holdsLock = false;
        } else if (call instanceof Call.Create take && take.path().equals(LOCK)) {
            lockIsTaken = error != 0;
            holdsLock = error == 0;
            locks.addAndGet(holdsLock ? 1 : 0);
        } else if (call instanceof Call.GetData look && look.path().equals(LOCK)) {
            // The create may have succeeded although its reply was lost.
            holdsLock = result instanceof Result.Data data && data.stat().ephemeralOwner() == session.id();
            lockIsTaken = error == 0;
        }
    }

    private boolean connect() {
        List<InetSocketAddress> known = members.get();
        if (known.isEmpty()) {
            LockSupport.parkNanos(THINK.toNanos());
            return false;
        }
        try {
            if (session.connect(known.get(turn % known.size()), tls)) {
                turn = random.nextInt(known.size());
                session.call(ZooDefs.OpCode.setWatches, watches.restoreRequest(session.seenZxid(), chroot));
                return true;
            }
            checkExpiryWasDue();
            session = new RawSession(this::fired);
            watches.forget();
            holdsLock = false;
            lockIsTaken = false;
            ephemeralExists = false;
            expired.incrementAndGet();
        } catch (IOException notServing) {
            turn++;
            LockSupport.parkNanos(Duration.ofMillis(50 + random.nextInt(100)).toNanos());
        }
        return false;
    }

    /**
     * Fails if the session expired soon after a reply. The margin allows for a member that died before it reported the
     * session to the leader.
     */
    private void checkExpiryWasDue() {
        long silentMs = (System.nanoTime() - lastAnsweredNs) / 1_000_000;
        if (silentMs < RawSession.SESSION_TIMEOUT_MS / 3) {
            throw new IllegalStateException(
                    "Session 0x%x expired %d ms after its last reply".formatted(session.id(), silentMs));
        }
    }

    private static int type(Call call) {
        return switch (call) {
            case Call.Create unused -> ZooDefs.OpCode.create2;
            case Call.SetData unused -> ZooDefs.OpCode.setData;
            case Call.Delete unused -> ZooDefs.OpCode.delete;
            case Call.GetData unused -> ZooDefs.OpCode.getData;
            case Call.GetChildren unused -> ZooDefs.OpCode.getChildren;
            case Call.Sync unused -> ZooDefs.OpCode.sync;
            case Call.CloseSession unused -> ZooDefs.OpCode.closeSession;
            default -> throw new IllegalArgumentException(call.toString());
        };
    }

    private @Nullable Record request(Call call) {
        return switch (call) {
            case Call.Create create ->
                new CreateRequest(
                        chroot + create.path(),
                        bytes(create.data()),
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        create.ephemeral() ? 1 : 0);
            case Call.SetData set -> new SetDataRequest(chroot + set.path(), bytes(set.data()), set.version());
            case Call.Delete delete -> new DeleteRequest(chroot + delete.path(), delete.version());
            case Call.GetData read -> new GetDataRequest(chroot + read.path(), read.watch());
            case Call.GetChildren read -> new GetChildrenRequest(chroot + read.path(), false);
            case Call.Sync sync -> new SyncRequest(chroot + sync.path());
            default -> null;
        };
    }

    private Result result(Call call, RawClient.Reply reply) throws IOException {
        return switch (call) {
            case Call.Create unused ->
                new Result.Created(
                        RawSession.read(reply, new Create2Response()).getPath().substring(chroot.length()));
            case Call.SetData unused ->
                new Result.Stated(
                        stat(RawSession.read(reply, new SetDataResponse()).getStat()));
            case Call.GetData unused -> {
                var read = RawSession.read(reply, new GetDataResponse());
                yield new Result.Data(new String(read.getData(), StandardCharsets.UTF_8), stat(read.getStat()));
            }
            case Call.GetChildren unused ->
                new Result.Children(
                        RawSession.read(reply, new GetChildrenResponse()).getChildren());
            default -> Result.NONE;
        };
    }

    private static Result.NodeStat stat(Stat stat) {
        return new Result.NodeStat(
                stat.getCzxid(), stat.getMzxid(), stat.getVersion(), stat.getEphemeralOwner(), stat.getNumChildren());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
