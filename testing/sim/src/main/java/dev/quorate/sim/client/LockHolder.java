package dev.quorate.sim.client;

import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimProcess;

/**
 * A client that relies on its session for as long as it believes that it is connected: until its connection closes, or
 * has been silent for two thirds of the timeout. It never reconnects, so its session then expires.
 */
public final class LockHolder implements SimClientConnection.Inbound {
    private final SimContext context;
    private final SimClientConnection connection;
    private final boolean isBusy;
    private long sessionId;
    private int timeoutMs;
    private long heardNs;
    private int lastXid;
    private boolean isReachable = true;
    private boolean isClosed;

    /** @param isBusy whether it reads all the time, instead of sending pings */
    public LockHolder(SimContext context, SimProcess process, int timeoutMs, boolean isBusy, SimRandom random) {
        this.context = context;
        this.isBusy = isBusy;
        this.connection = new SimClientConnection(context, random, process, this);
        connection.open(0, timeoutMs, 0, new byte[16]);
    }

    public long session() {
        return sessionId;
    }

    public boolean believesItIsConnected() {
        return !isClosed && context.scheduler().nowNs() - heardNs < timeoutMs * 1_000_000L * 2 / 3;
    }

    /** From now on no packet passes in either direction, not even the end of the connection. */
    public void loseNetwork() {
        isReachable = false;
    }

    public void hangUp() {
        isClosed = true;
        connection.hangUp();
    }

    private void sendRegularly() {
        if (isReachable && believesItIsConnected()) {
            if (isBusy) {
                connection.send(++lastXid, new Request.Exists("/", false));
            } else {
                connection.send(SimClientConnection.PING_XID, new Request.Ping());
            }
            context.scheduler().after(timeoutMs * 1_000_000L / (isBusy ? 30 : 3), this::sendRegularly);
        }
    }

    @Override
    public void connected(SimClientConnection from, int negotiatedMs, long id, byte[] password) {
        if (isReachable) {
            sessionId = id;
            timeoutMs = negotiatedMs;
            heardNs = context.scheduler().nowNs();
            sendRegularly();
        }
    }

    @Override
    public void reply(SimClientConnection from, int xid, long zxid, Response response) {
        if (isReachable && believesItIsConnected()) {
            heardNs = context.scheduler().nowNs();
        }
    }

    @Override
    public void event(SimClientConnection from, WatchEvent event) {
        throw new IllegalStateException("A client without watches received " + event);
    }

    @Override
    public void closed(SimClientConnection from) {
        isClosed |= isReachable;
    }
}
