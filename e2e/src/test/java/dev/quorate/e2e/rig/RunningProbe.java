package dev.quorate.e2e.rig;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.rig.net.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** The sessions of one {@link Probe} in one run. */
final class RunningProbe {
    private final Run run;
    private final Probe probe;
    private final int number;
    private final String path;
    private final Map<Client, SessionRecord> sessions = new LinkedHashMap<>();

    /** Returns when each session has had a small request answered. */
    RunningProbe(Run run, Probe probe, int number) throws Exception {
        this.run = run;
        this.probe = probe;
        this.number = number;
        boolean hasSessions = run.ensemble().product().hasSessions();
        this.path =
                hasSessions ? run.createZnode(probe.operation() == Operation.READ ? probe.bytes() : 0) : "/" + number;
        String scratch = hasSessions ? run.createZnode(0) : path;
        List<Future<?>> replies = new ArrayList<>();
        for (int i = 0; i < probe.sessions(); i++) {
            var record = new SessionRecord(text -> run.log("Probe " + number + ": " + text));
            Client client = run.closeAtEnd(connect(record));
            sessions.put(client, record);
            replies.add(client.send(Operation.WRITE, scratch, 1));
        }
        for (Future<?> reply : replies) {
            reply.get(Ensemble.LIMIT.toSeconds(), SECONDS);
        }
    }

    private Client connect(SessionRecord record) throws IOException {
        List<Member> members = new ArrayList<>(run.members());
        Collections.rotate(members, -probe.position());
        Host host = run.host(probe.site());
        try (var visit = host.enter()) {
            if (!run.ensemble().product().hasSessions()) {
                return new EtcdClient(host, members.getFirst());
            }
            return probe.library().connect(run, members, probe.timeoutSeconds(), record);
        }
    }

    void sendUntil(long endMs) throws InterruptedException {
        for (long dueMs = 0; dueMs < endMs; dueMs += probe.intervalMs()) {
            run.sleepUntil(dueMs);
            sessions.forEach(this::send);
        }
    }

    private void send(Client client, SessionRecord record) {
        if (record.inFlight() < probe.maxInFlight()) {
            long startMs = run.nowMs();
            record.started(startMs);
            String target = probe.operation() == Operation.CREATE ? path + "/child-" : path;
            var unused = client.send(probe.operation(), target, probe.bytes()).whenComplete((reply, error) -> {
                if (error == null) {
                    record.succeeded(startMs, run.nowMs());
                } else {
                    record.failed(error);
                }
            });
        }
    }

    /** Needs a library that runs in a process of its own. */
    void setPaused(boolean paused) {
        sessions.keySet().forEach(client -> ((ProgramClient) client).setPaused(paused));
    }

    Experience experience() {
        return sessions.values().stream()
                .map(record -> record.until(run.nowMs()))
                .reduce(Experience::plus)
                .orElseThrow();
    }

    /** Compares the probe's writes with its znode. Returns empty for a probe that reads. */
    Optional<Outcome.Writes> countWrites() {
        if (probe.operation() == Operation.READ) {
            return Optional.empty();
        }
        // In this order, a request that is still in flight cannot look lost or repeated.
        int acknowledged = experience().successes();
        Stat stat = readLatestStat();
        int sent = sessions.values().stream().mapToInt(SessionRecord::requests).sum();
        int applied = probe.operation() == Operation.CREATE ? stat.getNumChildren() : stat.getVersion();
        var writes = new Outcome.Writes(number, sent, acknowledged, applied);
        run.log(writes.toString());
        return Optional.of(writes);
    }

    /** Asks all members, because some may be down or still recovering. */
    private Stat readLatestStat() {
        var latest = new CompletableFuture<Stat>();
        for (int position = 0; position < run.members().size(); position++) {
            ZooKeeper admin = run.admin(position);
            run.inBackground(() -> {
                while (!latest.isDone()) {
                    try {
                        // Unlike a sync, a write is ordered after all acknowledged ones on every product.
                        latest.complete(admin.setACL(path, Ids.OPEN_ACL_UNSAFE, -1));
                    } catch (KeeperException notServing) {
                        run.sleepUntil(run.nowMs() + 250);
                    }
                }
            });
        }
        await("a write after the faults")
                .atMost(Ensemble.LIMIT)
                .dontCatchUncaughtExceptions()
                .until(latest::isDone);
        return latest.join();
    }
}
