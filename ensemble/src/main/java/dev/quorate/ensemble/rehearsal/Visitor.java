package dev.quorate.ensemble.rehearsal;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;

/** A client that counts what it is answered. */
final class Visitor implements ClientConnection {
    private boolean connected;
    private int asked;
    private int answered;

    int nextXid() {
        return ++asked;
    }

    /** Whether it has a session, and all that it asked for was answered. */
    boolean isServed() {
        return connected && answered == asked;
    }

    @Override
    public String remoteAddress() {
        return "127.0.0.1";
    }

    @Override
    public void sendConnectResponse(int timeoutMs, long sessionId, byte[] password) {
        connected = true;
    }

    @Override
    public void reply(int xid, long zxid, Response response) {
        answered++;
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public void sendWatchEvent(WatchEvent event) {}

    @Override
    public void flush() {}

    @Override
    public void close() {
        connected = false;
    }

    @Override
    public void credit(int requests) {}
}
