package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.member.client.admission.ConnectionFlow;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.refusal.RefusalCounts;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ClientConnection} that the event loop uses for a netty channel. It collects the output of a batch and
 * passes it to the channel's thread in one step.
 */
final class LoopConnection implements ClientConnection {
    private static final Outgoing EVENT = new Outgoing.Event();
    private static final Outgoing CLOSE = new Outgoing.Close();

    private final Consumer<Outgoing.Batch> handler;
    private final ConnectionFlow flow;
    private final int smallBytes;
    private final String remoteAddress;
    private List<Outgoing> queued = new ArrayList<>();
    /** The size of the queued output that the flow has not counted yet. */
    private long uncountedBytes;

    private int credit;
    private volatile String tenant = RefusalCounts.NO_TENANT;
    private volatile boolean acceptsReadOnly;
    private volatile boolean allowsLargeMultiReads;
    private volatile boolean usesTls;
    private volatile List<X509Certificate> certificateChain = List.of();

    LoopConnection(Consumer<Outgoing.Batch> handler, ConnectionFlow flow, int smallBytes, String remoteAddress) {
        this.handler = handler;
        this.flow = flow;
        this.smallBytes = smallBytes;
        this.remoteAddress = remoteAddress;
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public boolean usesTls() {
        return usesTls;
    }

    @Override
    public List<X509Certificate> certificateChain() {
        return certificateChain;
    }

    /** Runs on the channel's thread, before the loop learns of the connection. */
    void setTls(boolean usesTls, List<X509Certificate> chain) {
        this.usesTls = usesTls;
        certificateChain = chain;
    }

    @Override
    public boolean acceptsReadOnly() {
        return acceptsReadOnly;
    }

    /** Runs on the channel's thread, before the loop learns of the connection. */
    void setAcceptsReadOnly(boolean acceptsReadOnly) {
        this.acceptsReadOnly = acceptsReadOnly;
    }

    @Override
    public void sendConnectResponse(int timeoutMs, long sessionId, byte[] password, boolean readOnly) {
        queued.add(new Outgoing.Connected(timeoutMs, sessionId, password, readOnly));
    }

    @Override
    public void reply(int xid, long zxid, Response response) {
        long bytes = response.bytes();
        uncountedBytes += bytes;
        var reply = new Outgoing.Reply(xid, zxid, response, bytes);
        queued.add(reply);
        if (bytes >= smallBytes) {
            countQueuedBytes(reply.sharedContent()); // the next client in this batch must already see it
        }
    }

    @Override
    public boolean hasTooMuchOutput() {
        return flow.hasTooMuchOutput(uncountedBytes);
    }

    @Override
    public boolean isOutputScarce() {
        return flow.isOutputScarce();
    }

    @Override
    public boolean tryReserveReply(long bytes) {
        return flow.tryReserveReply(bytes);
    }

    @Override
    public void setTenant(String name, boolean leavesReserve) {
        tenant = name;
        flow.setTenant(leavesReserve ? name : null);
    }

    /** Any thread may call this. */
    String tenant() {
        return tenant;
    }

    @Override
    public void allowLargeMultiReads() {
        allowsLargeMultiReads = true;
    }

    /** Any thread may call this. */
    boolean allowsLargeMultiReads() {
        return allowsLargeMultiReads;
    }

    @Override
    public void sendWatchEvent(WatchEvent event) {
        flow.onEvent(event);
        queued.add(EVENT);
    }

    @Override
    public void flush() {
        if (queued.isEmpty() && credit == 0) {
            return;
        }
        countQueuedBytes(null);
        var batch = new Outgoing.Batch(queued, credit);
        queued = new ArrayList<>(Math.min(queued.size(), 64));
        credit = 0;
        handler.accept(batch);
    }

    private void countQueuedBytes(@Nullable Bytes content) {
        if (uncountedBytes > 0) {
            flow.onQueued(uncountedBytes, content);
            uncountedBytes = 0;
        }
    }

    @Override
    public void holdOutput() {
        countQueuedBytes(null);
    }

    /** The close frees what the flow has counted for it. */
    @Override
    public void discardOutput() {
        queued.clear();
    }

    /** Takes effect at the next {@link #flush}. */
    @Override
    public void close() {
        queued.add(CLOSE);
    }

    @Override
    public void credit(int requests) {
        credit += requests;
    }
}
