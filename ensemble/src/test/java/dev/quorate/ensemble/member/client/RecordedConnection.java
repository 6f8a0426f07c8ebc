package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** A client connection that records everything sent to it. */
public final class RecordedConnection implements ClientConnection {
    public record Reply(int xid, long zxid, Response response) {}

    final List<Object> sent = new ArrayList<>();
    public long sessionId;
    int timeoutMs = -1;
    byte[] password = {};
    public boolean closed;
    boolean acceptsReadOnly;
    boolean readOnly;
    boolean usesTls;
    boolean full;
    boolean memberFull;
    boolean leavesReserve;
    int credit;
    int flushes;
    boolean discarded;
    String address = "127.0.0.1";
    List<X509Certificate> certificates = List.of();

    public List<Reply> replies() {
        return sent.stream()
                .filter(Reply.class::isInstance)
                .map(Reply.class::cast)
                .toList();
    }

    @Override
    public String remoteAddress() {
        return address;
    }

    @Override
    public boolean usesTls() {
        return usesTls;
    }

    @Override
    public List<X509Certificate> certificateChain() {
        return certificates;
    }

    @Override
    public boolean acceptsReadOnly() {
        return acceptsReadOnly;
    }

    @Override
    public void sendConnectResponse(int negotiatedMs, long id, byte[] secret, boolean isReadOnly) {
        readOnly = isReadOnly;
        timeoutMs = negotiatedMs;
        sessionId = id;
        password = secret;
    }

    @Override
    public void reply(int xid, long zxid, Response response) {
        // A client receives the error code, and not its cause.
        sent.add(new Reply(
                xid, zxid, response instanceof Response.Failed ? new Response.Failed(response.error()) : response));
    }

    @Override
    public boolean hasTooMuchOutput() {
        return full;
    }

    @Override
    public boolean isOutputScarce() {
        return memberFull;
    }

    @Override
    public boolean tryReserveReply(long bytes) {
        return bytes < ClientLimits.Sockets.LARGE_BYTES;
    }

    @Override
    public void setTenant(String name, boolean leavesReserve) {
        this.leavesReserve = leavesReserve;
    }

    @Override
    public void sendWatchEvent(WatchEvent event) {
        sent.add(event);
    }

    @Override
    public void flush() {
        flushes++;
    }

    @Override
    public void discardOutput() {
        discarded = true;
    }

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public void credit(int requests) {
        credit += requests;
    }
}
