package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.ClientListener;
import dev.quorate.ensemble.tree.model.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fake for the member behind the client port. It grants or refuses sessions, and answers every request at once or on
 * demand. Runs on the test's loop.
 */
public final class FakeClients implements ClientListener {
    final List<ClientConnection> connections = new CopyOnWriteArrayList<>();
    final List<Integer> xids = new CopyOnWriteArrayList<>();
    final AtomicInteger disconnected = new AtomicInteger();
    final AtomicInteger drained = new AtomicInteger();
    final AtomicInteger progressReports = new AtomicInteger();
    volatile Response response = new Response.Done();
    volatile boolean hold;
    volatile long freeTreeBytes;
    volatile boolean refuseSessions;
    private final List<Held> held = new ArrayList<>();

    private record Held(ClientConnection connection, int xid) {}

    @Override
    public void onConnect(
            ClientConnection connection, long lastZxidSeen, int timeoutMs, long sessionId, byte[] password) {
        connections.add(connection);
        if (refuseSessions) {
            connection.sendConnectResponse(0, 0, new byte[16], false);
            connection.close();
        } else {
            connection.sendConnectResponse(timeoutMs, connections.size(), new byte[16], false);
        }
        connection.flush();
    }

    @Override
    public void onRequests(ClientConnection connection, List<ClientRequest> requests) {
        requests.forEach(request -> {
            xids.add(request.xid());
            held.add(new Held(connection, request.xid()));
        });
        if (!hold) {
            answerAll();
        }
    }

    void answerAll() {
        held.forEach(one -> {
            one.connection.reply(one.xid, 77, response);
            one.connection.credit(1);
            one.connection.flush();
        });
        held.clear();
    }

    @Override
    public void onDrained(ClientConnection connection) {
        drained.incrementAndGet();
    }

    @Override
    public void onStillActive(ClientConnection connection) {
        progressReports.incrementAndGet();
    }

    @Override
    public long freeWatchBytes() {
        return 0;
    }

    @Override
    public long freeTreeBytes() {
        return freeTreeBytes;
    }

    @Override
    public void onDisconnected(ClientConnection connection) {
        disconnected.incrementAndGet();
    }
}
