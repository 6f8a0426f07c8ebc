package dev.quorate.bench.features;

import dev.quorate.bench.client.Znodes;
import dev.quorate.testkit.Jute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;

/** The sessions and the znodes of one request row on one server. Closing it ends the sessions. */
final class Scene implements AutoCloseable {
    static final byte[] DATA = Znodes.data(Server.DATA_BYTES);

    private static final AtomicInteger ROOTS = new AtomicInteger();
    private static final int AT_ONCE = 32;

    private final Lab lab;
    private final Server server;
    private final Set<Wire> open = ConcurrentHashMap.newKeySet();
    private final String root = "/" + ROOTS.incrementAndGet();
    private final Wire wire;

    interface Step {
        void run(Wire session) throws Exception;
    }

    Scene(Lab lab, Server server) throws Exception {
        this.lab = lab;
        this.server = server;
        this.wire = open();
        wire.create(List.of(root), DATA, CreateMode.PERSISTENT);
    }

    Server server() {
        return server;
    }

    /** Returns a znode that only this row uses. */
    String root() {
        return root;
    }

    /** Returns the row's main session. */
    Wire wire() {
        return wire;
    }

    List<String> paths(int count) {
        return IntStream.range(0, count).mapToObj(i -> root + "/" + i).toList();
    }

    List<String> createChildren(int count) throws Exception {
        List<String> paths = paths(count);
        wire.create(paths, DATA, CreateMode.PERSISTENT);
        return paths;
    }

    Wire open() throws IOException {
        return open(SocketFactory.getDefault());
    }

    Wire open(SocketFactory sockets) throws IOException {
        var session = new Wire(server.socket(), sockets);
        open.add(session);
        return session;
    }

    /** Opens many sessions, and takes the step in each. */
    List<Wire> open(int count, Step step) throws Exception {
        return inParallel(Collections.nCopies(count, () -> {
            Wire session = open();
            step.run(session);
            return session;
        }));
    }

    void end(Wire session) throws IOException {
        open.remove(session);
        session.end();
    }

    Cost time(Stopwatch.Action action) throws Exception {
        return Stopwatch.repeatedly(lab, server, server.processes(), new Stopwatch.Repeatable(action));
    }

    /** @param before runs before each repeat, and is not measured */
    Cost time(Stopwatch.Action before, Stopwatch.Action action) throws Exception {
        return Stopwatch.repeatedly(lab, server, server.processes(), new Stopwatch.Repeatable(before, action));
    }

    /** Times a batch of equal requests, whose last reply must have at least this many bytes. */
    Cost time(Wire session, int count, int opcode, Record request, int replyBytes) throws Exception {
        byte[] frames = Jute.frames(count, opcode, _ -> request);
        return time(() -> Feature.check(session.call(count, frames).length >= replyBytes, "the reply is too short"));
    }

    private static List<Wire> inParallel(List<Callable<Wire>> tasks) throws InterruptedException, ExecutionException {
        try (var threads = Executors.newFixedThreadPool(AT_ONCE)) {
            var sessions = new ArrayList<Wire>();
            for (Future<Wire> task : threads.invokeAll(tasks)) {
                sessions.add(task.get());
            }
            return sessions;
        }
    }

    @Override
    public void close() throws InterruptedException, ExecutionException {
        inParallel(open.stream()
                .<Callable<Wire>>map(session -> () -> {
                    end(session);
                    return session;
                })
                .toList());
    }
}
