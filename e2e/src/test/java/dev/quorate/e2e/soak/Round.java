package dev.quorate.e2e.soak;

import dev.quorate.admin.TenantSpec;
import dev.quorate.e2e.load.HistoryClient;
import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.e2e.load.Porcupine;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The load of one round. Each of two new tenants gets an empty subtree, so its history is checked by itself, and then
 * dropped together with the tenant.
 */
final class Round implements AutoCloseable {
    private static final List<String> TENANTS = List.of("a", "b");
    private static final int CLIENTS_PER_TENANT = 3;
    private static final Duration THINK = Duration.ofMillis(60);
    /** The clients stay below each limit but the rate, which they reach when they gather on one member. */
    private static final TenantSpec.Limits LIMITS = new TenantSpec.Limits(100, 1 << 20, 50, 1_000, 30);

    private final int number;
    private final SoakEnsemble ensemble;
    private final long seed;
    private final Path folder;
    private final Map<String, HistoryClients> clientsByTenant = new LinkedHashMap<>();
    private final ShortSessions shortSessions;

    /** @param linearized the operations that Porcupine has checked too */
    record Counts(long operations, long linearized, long unknown, long events, long expired, long shortSessions) {
        static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(
                    operations + other.operations,
                    linearized + other.linearized,
                    unknown + other.unknown,
                    events + other.events,
                    expired + other.expired,
                    shortSessions + other.shortSessions);
        }

        @Override
        public String toString() {
            return ("%d operations (%d checked by Porcupine too, %d of unknown outcome), %d watch events,"
                            + " %d sessions expired, %d short sessions")
                    .formatted(operations, linearized, unknown, events, expired, shortSessions);
        }
    }

    /** @param folder receives the histories when the round ends, also if it fails */
    Round(int number, SoakEnsemble ensemble, long seed, Path folder) throws IOException {
        this.number = number;
        this.ensemble = ensemble;
        this.seed = seed;
        this.folder = Files.createDirectories(folder);
        this.shortSessions = new ShortSessions(ensemble, seed);
    }

    void start() throws GeneralSecurityException {
        List<InetSocketAddress> addresses =
                ensemble.members().stream().map(MemberProcess::clientSocket).toList();
        for (String suffix : TENANTS) {
            String name = "round-" + number + suffix;
            ensemble.createTenant(new TenantSpec(name, "/" + name, List.of("x509:CN=" + name), List.of(), LIMITS));
            HistoryClients clients = new HistoryClients();
            clientsByTenant.put(name, clients);
            for (int i = 0; i < CLIENTS_PER_TENANT; i++) {
                var client = new HistoryClient(i, () -> addresses, seed + name.hashCode(), "/" + name, THINK);
                client.useTls(ensemble.tls().clientContext("CN=" + name));
                clients.start(client);
            }
        }
        shortSessions.start();
        awaitProgress();
    }

    /** Waits until every client has written again. */
    void awaitProgress() {
        long sinceNs = System.nanoTime();
        long sessions = shortSessions.completed();
        SoakEnsemble.waitFor("all clients write").until(() -> {
            ensemble.members().forEach(MemberProcess::checkAlive);
            clientsByTenant.values().forEach(HistoryClients::check);
            boolean written = clientsByTenant.values().stream().allMatch(clients -> clients.wroteSince(sinceNs));
            return shortSessions.completed() > sessions && written;
        });
    }

    /** Stops the load, checks the histories and deletes the tenants. */
    Counts finish(Porcupine porcupine) throws IOException, InterruptedException {
        stop();
        var counts = new Counts(0, 0, 0, 0, 0, shortSessions.completed());
        for (var tenant : clientsByTenant.entrySet()) {
            counts = counts.plus(check(tenant.getValue(), porcupine));
            ensemble.deleteTenant(tenant.getKey());
        }
        return counts;
    }

    private Counts check(HistoryClients clients, Porcupine porcupine) throws IOException, InterruptedException {
        List<Op> ops = clients.finish();
        List<FiredWatch> fired = clients.fired();
        int linearized = porcupine.check(ops, folder);
        HistoryChecker.check(ops, fired);
        return new Counts(
                ops.size(),
                linearized,
                ops.stream().filter(op -> op.done() == null).count(),
                fired.size(),
                clients.expired(),
                0);
    }

    private void stop() throws InterruptedException {
        for (HistoryClients clients : clientsByTenant.values()) {
            clients.close();
        }
        shortSessions.close();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        stop();
        List<String> lines = new ArrayList<>();
        clientsByTenant.forEach((tenant, clients) -> {
            lines.add("Below /" + tenant);
            clients.all().stream()
                    .flatMap(client -> client.recorded().stream())
                    .sorted(Comparator.comparingLong(Op::invokedNs))
                    .forEach(op -> lines.add(op.toString()));
            clients.fired().forEach(event -> lines.add(event.toString()));
        });
        Files.write(folder.resolve("history.txt"), lines);
    }
}
