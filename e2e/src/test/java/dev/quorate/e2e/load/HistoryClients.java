package dev.quorate.e2e.load;

import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.Op;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The clients whose operations form one history. */
public final class HistoryClients implements AutoCloseable {
    private final List<HistoryClient> clients = new ArrayList<>();

    /** Starts clients that use the whole tree. */
    public void start(int count, Supplier<List<InetSocketAddress>> members, long seed) {
        for (int i = 0; i < count; i++) {
            start(new HistoryClient(clients.size(), members, seed));
        }
    }

    public void start(HistoryClient client) {
        clients.add(client);
        client.start();
    }

    public List<HistoryClient> all() {
        return List.copyOf(clients);
    }

    /** Throws if a client has failed. */
    public void check() {
        clients.forEach(HistoryClient::check);
    }

    /** Whether every client has had a write acknowledged after this time. Throws if a client has failed. */
    public boolean wroteSince(long sinceNs) {
        check();
        return clients.stream().allMatch(client -> client.lastWriteNs() - sinceNs > 0);
    }

    /** The number of sessions that have expired. */
    public int expired() {
        return clients.stream().mapToInt(HistoryClient::expired).sum();
    }

    /** Stops the clients and returns their operations. */
    public List<Op> finish() throws InterruptedException {
        List<Op> ops = new ArrayList<>();
        for (HistoryClient client : clients) {
            ops.addAll(client.finish());
        }
        return ops;
    }

    /** The watch events of the stopped clients. */
    public List<FiredWatch> fired() {
        return clients.stream().flatMap(client -> client.fired().stream()).toList();
    }

    @Override
    public void close() throws InterruptedException {
        for (HistoryClient client : clients) {
            client.close();
        }
    }
}
