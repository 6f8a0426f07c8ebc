package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.metrics.ConnectionStats;
import dev.quorate.ensemble.net.client.RequestAdmission.Wait;
import dev.quorate.ensemble.net.tls.PortTls;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.wire.ClientCodec;
import dev.quorate.ensemble.wire.ConnectResponse;
import dev.quorate.ensemble.wire.MalformedPacketException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The netty handler of one client connection. It decodes requests, encodes replies and applies flow control.
 *
 * <p>The requests from one socket read go to the loop as one batch. Output is encoded only as fast as the client reads
 * it, so a slow reader costs references to values and not copies. Methods run on the channel's thread unless their
 * comment names another.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, and the close is reported
final class ClientHandler extends ChannelInboundHandlerAdapter implements PartialRequest.Listener {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int REPLY_HEADER_BYTES = 128;
    private static final int PROGRESS_CHECK_MS = 1_000;
    private static final int MAX_BLOCKED_MS = 2_000;
    private static final long ACTIVITY_REPORT_NS = 100_000_000;

    /** The state of the connection, which determines how a packet is interpreted. */
    private enum Phase {
        NEW,
        /**
         * A four-letter word is being answered. The connection stays open for that even if the client half-closes it.
         */
        ANSWERING,
        CONNECTING,
        CONNECTED,
        CLOSING
    }

    private final ClientServer server;
    private final Channel channel;
    private final LoopConnection connection;
    private final ConnectionMeter meter;
    private final ArrayDeque<Outgoing> outgoing = new ArrayDeque<>();
    /** The requests that are decoded and not passed to the loop. The socket is not read while any must wait. */
    private List<ClientRequest> batch = new ArrayList<>();
    /** The size of the requests in the batch that {@link #outstandingBytes} does not include yet. */
    private long batchBytes;

    private int outstanding;
    private long outstandingBytes;
    private long activityReportedNs = System.nanoTime();
    private Phase phase = Phase.NEW;
    private boolean knownToLoop;
    private boolean withReadOnly;
    private boolean awaitingAdmission;
    private Wait admissionWait = Wait.BUSY;
    private int admissionWaitCount;
    private boolean monitoringProgress;
    private long stalledMs;
    /** How long the socket has been busy with one chunk of output. */
    private long unwritableMs;

    private @Nullable PartialRequest partialRequest;
    private long sentBytes;
    /** 0 until the session is established. */
    private volatile long sessionId;
    /** A busy client is throttled very often, so each cause is reported once per connection. */
    private final Set<Cause> reportedThrottling = EnumSet.noneOf(Cause.class);

    ClientHandler(ClientServer server, Channel channel, String remoteAddress) {
        this.server = server;
        this.channel = channel;
        this.connection = new LoopConnection(this, server.outputBudget(), remoteAddress);
        this.meter = new ConnectionMeter(
                server.traffic(),
                new ConnectionStats(
                        (InetSocketAddress) channel.remoteAddress(),
                        server.limits().connections().handshakeTimeoutMs()));
    }

    /** Registers the new connection. */
    void onOpened() {
        server.outputBudget().register(connection);
        meter.onOpened();
        channel.closeFuture().addListener(closed -> {
            connection.onClosed();
            meter.onClosed();
        });
    }

    /** Starts the timeout for the connect request. A TLS handshake comes before this, and has its own timeout. */
    @Override
    public void channelActive(ChannelHandlerContext context) {
        int timeoutMs = server.limits().connections().handshakeTimeoutMs();
        channel.eventLoop()
                .schedule(
                        () -> {
                            if (phase == Phase.NEW && channel.isActive()) {
                                server.traffic().metrics().handshakeTimeouts.increment();
                                warn(Cause.HANDSHAKE_TIMEOUT, "it sent no connect request within " + timeoutMs + " ms");
                                channel.close();
                            }
                        },
                        timeoutMs,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws MalformedPacketException {
        if (message instanceof String word) {
            if (phase != Phase.NEW) {
                return;
            }
            phase = Phase.ANSWERING;
            meter.onWord();
            server.words().answer(word, text -> server.wordAnswers().send(channel, text));
            return;
        }
        if (message instanceof ClientFrames.Partial partial) {
            onPartialRequest(partial);
            return;
        }
        releasePartialRequest();
        var packet = (ByteBuf) message;
        try {
            switch (phase) {
                case NEW -> connect(packet);
                case CONNECTING, CONNECTED -> addRequest(packet);
                case ANSWERING, CLOSING -> packet.skipBytes(packet.readableBytes());
            }
        } finally {
            packet.release();
        }
        if (batchBytes >= CHUNK_BYTES) {
            // Netty reads a socket many times before it completes, so the limits would be checked too late.
            resume();
        }
    }

    private void onPartialRequest(ClientFrames.Partial partial) {
        if (partialRequest == null) {
            partialRequest = new PartialRequest(
                    server.partialRequests(), channel.eventLoop(), connection.remoteAddress(), partial.bytes(), this);
        }
        partialRequest.onReceived(partial.receivedBytes());
        updateAutoRead();
    }

    @Override
    public void onGranted() {
        updateAutoRead();
    }

    @Override
    public void onStillDelayed() {
        onLoop(() -> server.clients().onReadProgress(connection));
    }

    @Override
    public void onTooSlow(int bytes) {
        evict(Cause.SLOW_SENDER, "it sends a request of " + bytes + " bytes too slowly, while others wait");
    }

    private void releasePartialRequest() {
        if (partialRequest != null) {
            partialRequest.release();
            partialRequest = null;
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        resume();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            unwritableMs = 0;
            drain();
        } else {
            monitorProgress();
        }
        updateAutoRead();
    }

    /** Closes a half-closed connection, unless the client is waiting for the answer to a four-letter word. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && phase != Phase.ANSWERING) {
            channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        submit(batch.size()); // it may end with a CloseSession
        phase = Phase.CLOSING;
        outgoing.clear();
        batch.clear();
        server.admission().cancel(this);
        releasePartialRequest();
        releaseRequests(outstanding);
        if (knownToLoop) {
            server.loop().execute(() -> server.clients().onDisconnected(connection));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        switch (reason) {
            case TooLongFrameException tooLong -> onOversizedPacket();
            case WrongProtocolException wrong -> {
                server.traffic().malformed.increment();
                warn(Cause.WRONG_PROTOCOL, String.valueOf(wrong.getMessage()));
            }
            case CorruptedFrameException malformed -> onMalformedPacket(malformed);
            case MalformedPacketException malformed -> onMalformedPacket(malformed);
            case IOException e -> server.log().onConnectionLost(connection.remoteAddress(), e);
            default -> server.log().onInternalError(connection.remoteAddress(), reason);
        }
        phase = Phase.CLOSING;
        channel.close();
    }

    private void onOversizedPacket() {
        server.traffic().tooLarge.increment();
        if (knownToLoop) {
            warn(
                    Cause.REQUEST_SIZE,
                    "a request exceeds " + server.limits().requests().maxPacketBytes() + " bytes");
        } else {
            warn(
                    Cause.CONNECT_REQUEST_SIZE,
                    "its connect request exceeds " + ClientFrames.MAX_CONNECT_BYTES
                            + " bytes, so it is probably not a ZooKeeper client");
        }
    }

    private void onMalformedPacket(Exception cause) {
        server.traffic().malformed.increment();
        warn(Cause.MALFORMED_PACKET, "it sent a malformed packet: " + LogText.quote(cause.getMessage()));
    }

    private void warn(Cause cause, String reason) {
        server.log().warn(cause, connection.remoteAddress(), sessionId, reason);
    }

    /** Closes the connection, because a client that missed a reply must neither wait for it nor receive later ones. */
    private void closeOnError(Throwable cause) {
        server.log().onInternalError(connection.remoteAddress(), cause);
        phase = Phase.CLOSING;
        channel.close();
    }

    /** Passes the output of one batch to the channel's thread. Runs on the loop. */
    void deliver(Outgoing.Batch output) {
        try {
            channel.eventLoop().execute(() -> acceptOrClose(output));
        } catch (RejectedExecutionException e) {
            server.log().onConnectionLost(connection.remoteAddress(), e); // the network stopped before the loop
        }
    }

    /** Resumes reading after {@link RequestAdmission#await}. Any thread may call this. */
    void resumeLater() {
        channel.eventLoop().execute(() -> {
            awaitingAdmission = false;
            resume();
        });
    }

    /** Returns the size of unread output above which this client's reads wait. Any thread may call this. */
    long maxUnreadBytes() {
        return server.limits().connections().maxUnreadBytes();
    }

    /** Any thread may call this. */
    void onLoop(Runnable task) {
        server.loop().execute(task);
    }

    /** Retries the reads that waited for output to drain. Runs on the loop. */
    void resumeReads() {
        server.clients().onDrained(connection);
    }

    /** Reports that the loop delays this client's reads because of unread output. Runs on the loop. */
    void onReadsDelayed(boolean sharedLimit) {
        var limits = server.limits().connections();
        if (sharedLimit) {
            warn(
                    Cause.GLOBAL_UNREAD_BYTES,
                    "the unread output of all clients exceeds " + limits.maxTotalUnreadBytes() + " bytes");
        } else {
            warn(Cause.CONNECTION_UNREAD_BYTES, "its unread output exceeds " + limits.maxUnreadBytes() + " bytes");
        }
    }

    private void connect(ByteBuf packet) throws MalformedPacketException {
        var request = ClientCodec.decodeConnect(packet);
        meter.onConnectRequest(request.sessionId());
        phase = Phase.CONNECTING;
        withReadOnly = request.hasReadOnly();
        connection.setAcceptsReadOnly(request.readOnly());
        connection.setCertificateChain(PortTls.certificateChain(channel));
        knownToLoop = true;
        server.loop()
                .execute(() -> server.clients()
                        .onConnect(
                                connection,
                                request.lastZxidSeen(),
                                request.timeoutMs(),
                                request.sessionId(),
                                request.password().toArray()));
    }

    private void addRequest(ByteBuf packet) throws MalformedPacketException {
        batchBytes += packet.readableBytes();
        var decoded = ClientCodec.decodeRequest(packet);
        meter.onDecoded(decoded.request());
        batch.add(new ClientRequest(decoded.xid(), decoded.request()));
    }

    /** Passes on as many requests as the limits allow, and then decides whether to read more. */
    private void resume() {
        submit(server.admission().allowance(outstanding));
        updateAutoRead();
    }

    /** Passes up to this many decoded requests to the loop. They wait here until the session is established. */
    private void submit(int allowance) {
        if (batch.isEmpty() || phase != Phase.CONNECTED) {
            return;
        }
        int count = Math.min(allowance, batch.size());
        long bytes = batchBytes;
        batchBytes = 0;
        outstandingBytes += bytes;
        server.admission().acquire(count, bytes);
        meter.onReceived(bytes);
        if (count == 0) {
            return;
        }
        List<ClientRequest> requests = takeRequests(count);
        if (outstanding == 0) {
            server.admission().onBusyChanged(true);
        }
        outstanding += count;
        long readNs = System.nanoTime();
        meter.onSubmitted(count, readNs);
        server.loop()
                .execute(() -> server.clients()
                        .onRequests(connection, requests, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readNs)));
    }

    private List<ClientRequest> takeRequests(int count) {
        List<ClientRequest> all = batch;
        if (count == all.size()) {
            batch = new ArrayList<>(Math.min(count, 64));
            return all;
        }
        List<ClientRequest> taken = new ArrayList<>(all.subList(0, count));
        all.subList(0, count).clear();
        return taken;
    }

    private void acceptOrClose(Outgoing.Batch output) {
        try {
            acceptOutput(output);
        } catch (Throwable failed) { // includes OutOfMemoryError, which this client's reply caused
            closeOnError(failed);
        }
    }

    private void acceptOutput(Outgoing.Batch output) {
        releaseRequests(Math.min(output.credit(), outstanding));
        if (phase == Phase.CLOSING) {
            return;
        }
        outgoing.addAll(output.items());
        drain();
        if (outgoing.size() > server.limits().connections().maxQueued()) {
            evict(
                    Cause.QUEUED_OUTPUT,
                    outgoing.size() + " replies and events are queued for it, more than "
                            + server.limits().connections().maxQueued());
        }
        resume();
        if (output.credit() > 0 && phase == Phase.CONNECTED && !channel.config().isAutoRead()) {
            reportActivity();
        }
    }

    /** A reply counts as session activity while the client's pings are not read. */
    private void reportActivity() {
        long nowNs = System.nanoTime();
        if (nowNs - activityReportedNs >= ACTIVITY_REPORT_NS) {
            activityReportedNs = nowNs;
            onLoop(() -> server.clients().onReadProgress(connection));
        }
    }

    private void releaseRequests(int requests) {
        int unanswered = outstanding + batch.size();
        long bytes = requests == unanswered ? outstandingBytes : outstandingBytes / unanswered * requests;
        if (requests == 0 && bytes == 0) {
            return;
        }
        outstanding -= requests;
        outstandingBytes -= bytes;
        if (requests > 0 && outstanding == 0) {
            server.admission().onBusyChanged(false);
        }
        server.admission().release(requests, bytes);
    }

    /** Encodes and writes queued output in chunks while the channel is writable. */
    private void drain() {
        while (!outgoing.isEmpty() && channel.isWritable() && phase != Phase.CLOSING) {
            ByteBuf out = channel.alloc().ioBuffer(Math.min(CHUNK_BYTES, outgoing.size() * 128));
            long bytes;
            try {
                bytes = encodeChunk(out);
            } catch (Throwable failed) {
                out.release();
                throw failed;
            }
            // Read the phase first: the write may complete at once and reenter this method.
            boolean last = phase == Phase.CLOSING;
            int size = out.readableBytes();
            var written = channel.writeAndFlush(out).addListener(done -> {
                sentBytes += size;
                connection.onSent(bytes);
            });
            if (last) {
                written.addListener(ChannelFutureListener.CLOSE);
            }
        }
        connection.setSocketFull(!channel.isWritable());
    }

    /** Returns the estimated size of the items that were encoded. */
    private long encodeChunk(ByteBuf out) {
        long nowNs = System.nanoTime();
        long bytes = 0;
        while (!outgoing.isEmpty() && out.readableBytes() < CHUNK_BYTES && phase != Phase.CLOSING) {
            var next = outgoing.poll();
            bytes += next.bytes();
            if (next.bytes() > CHUNK_BYTES) {
                // Growing by doubling could take twice the memory that the budget counts.
                out.capacity(Math.max(out.capacity(), out.writerIndex() + (int) next.bytes() + REPLY_HEADER_BYTES));
            }
            encode(next, out, nowNs);
        }
        return bytes;
    }

    private void encode(Outgoing item, ByteBuf out, long nowNs) {
        int start = out.writerIndex();
        switch (item) {
            case Outgoing.Connected connected -> {
                ClientCodec.encodeConnect(
                        new ConnectResponse(
                                connected.timeoutMs(),
                                connected.sessionId(),
                                new Bytes(connected.password()),
                                withReadOnly,
                                connected.readOnly()),
                        out);
                if (connected.timeoutMs() > 0) {
                    phase = Phase.CONNECTED;
                    sessionId = connected.sessionId();
                    meter.onSessionEstablished(
                            connected.sessionId(), connected.timeoutMs(), PortTls.isEncrypted(channel));
                    submit(server.admission().allowance(outstanding));
                }
            }
            case Outgoing.Reply reply -> {
                ClientCodec.encodeReply(reply.xid(), reply.zxid(), reply.response(), out);
                meter.onReply(reply, out.writerIndex() - start, nowNs);
            }
            case Outgoing.Event event -> {
                ClientCodec.encodeEvent(event.event(), out);
                meter.onWatchEvent(out.writerIndex() - start);
            }
            case Outgoing.Close close -> phase = Phase.CLOSING;
        }
    }

    /** Starts or stops reading from the socket according to the limits. */
    private void updateAutoRead() {
        boolean atOwnLimit = outstanding >= server.limits().requests().perConnection();
        if (atOwnLimit && reportedThrottling.add(Cause.CONNECTION_OUTSTANDING)) {
            warn(Cause.CONNECTION_OUTSTANDING, "it has " + outstanding + " outstanding requests");
        }
        boolean shouldRead = !atOwnLimit && outgoing.isEmpty() && channel.isWritable() && phase != Phase.CONNECTING;
        boolean hasWaitingRequests = !batch.isEmpty() && batchBytes == 0;
        if (phase == Phase.CONNECTED
                && (hasWaitingRequests
                        || (shouldRead && server.admission().isFullFor(outstanding, outstandingBytes)))) {
            shouldRead = false;
            awaitAdmission();
        }
        if (partialRequest != null) {
            if (shouldRead) {
                partialRequest.reserve();
            }
            partialRequest.setThrottled(atOwnLimit || (awaitingAdmission && !shouldRead));
            shouldRead &= partialRequest.isGranted();
        }
        if (channel.config().isAutoRead() != shouldRead) {
            channel.config().setAutoRead(shouldRead);
            meter.setReading(shouldRead);
        }
    }

    private void awaitAdmission() {
        // A connection that began to wait with outstanding requests can resume much earlier without them.
        Wait wait = outstanding > 0 ? Wait.BUSY : batch.isEmpty() ? Wait.IDLE : Wait.DECODED;
        if (!awaitingAdmission || wait.compareTo(admissionWait) > 0) {
            awaitingAdmission = true;
            admissionWait = wait;
            admissionWaitCount++;
            reportSharedRequestLimit();
            server.admission().await(this, wait);
            if (outstanding == 0) {
                monitorAdmission();
            }
        }
    }

    private void reportSharedRequestLimit() {
        var limits = server.limits().requests();
        if (server.admission().isAtByteLimit()) {
            if (reportedThrottling.add(Cause.GLOBAL_OUTSTANDING_BYTES)) {
                warn(
                        Cause.GLOBAL_OUTSTANDING_BYTES,
                        "the outstanding requests of all clients have reached " + limits.totalBytes() + " bytes");
            }
        } else if (reportedThrottling.add(Cause.GLOBAL_OUTSTANDING)) {
            warn(
                    Cause.GLOBAL_OUTSTANDING,
                    "all clients together have reached " + limits.total() + " outstanding requests");
        }
    }

    /**
     * At twice the shared limit no connection is read, not even for pings. If that lasts, this disconnects the client
     * that has the most of what is exhausted, so that the other sessions do not expire.
     */
    private void monitorAdmission() {
        int waitCount = admissionWaitCount;
        channel.eventLoop()
                .schedule(
                        () -> {
                            if (awaitingAdmission && admissionWaitCount == waitCount && channel.isActive()) {
                                server.outputBudget()
                                        .evictBusiest(server.admission().isFullOfBytes());
                                monitorAdmission();
                            }
                        },
                        MAX_BLOCKED_MS,
                        TimeUnit.MILLISECONDS);
    }

    /** Any thread may call this. The value may be stale. */
    int outstanding() {
        return outstanding;
    }

    /** Any thread may call this. The value may be stale. */
    long outstandingBytes() {
        return outstandingBytes;
    }

    /**
     * Monitors a client whose socket buffer is full. Progress counts as session activity, because the client's pings
     * are not read meanwhile. A client without progress is disconnected after the timeout, or sooner if its requests
     * help to block all other clients.
     */
    private void monitorProgress() {
        if (monitoringProgress) {
            return;
        }
        monitoringProgress = true;
        int limitMs = server.limits().connections().slowTimeoutMs();
        int checkMs = Math.min(PROGRESS_CHECK_MS, limitMs);
        long acceptedBefore = acceptedBytes();
        channel.eventLoop()
                .schedule(
                        () -> {
                            monitoringProgress = false;
                            boolean progressed = acceptedBytes() != acceptedBefore;
                            stalledMs = progressed ? 0 : stalledMs + checkMs;
                            unwritableMs += checkMs;
                            if (progressed && phase == Phase.CONNECTED) {
                                server.loop().execute(() -> server.clients().onReadProgress(connection));
                            }
                            if (!channel.isActive() || channel.isWritable()) {
                                stalledMs = 0;
                                unwritableMs = 0;
                            } else if (stalledMs >= limitMs) {
                                evict(Cause.SLOW_READER, "it has read nothing for " + stalledMs + " ms");
                            } else if (!progressed
                                    && outstanding > 0
                                    && server.admission().isFullForAll()) {
                                evict(
                                        Cause.BLOCKS_OTHER_CLIENTS,
                                        "it has read nothing for " + stalledMs
                                                + " ms, and outstanding requests block all clients");
                            } else if (unwritableMs > MAX_BLOCKED_MS
                                    && connection.unreadBytes() >= ClientConnection.LARGE_REPLY_BYTES
                                    && server.outputBudget().hasWaiters()) {
                                evict(
                                        Cause.MOST_UNREAD_BYTES,
                                        "it has not finished reading a reply for " + unwritableMs
                                                + " ms, while others wait for that memory");
                            } else {
                                monitorProgress();
                            }
                        },
                        checkMs,
                        TimeUnit.MILLISECONDS);
    }

    /** Returns the total number of bytes that the socket has accepted. */
    private long acceptedBytes() {
        var buffer = channel.unsafe().outboundBuffer();
        return sentBytes + (buffer == null ? 0 : buffer.currentProgress());
    }

    /** Any thread may call this. */
    void evictLater(Cause cause, String reason) {
        onChannelThread(() -> evict(cause, reason));
    }

    /** Runs the task later, also if the caller is on the channel's thread. */
    void onChannelThread(Runnable task) {
        channel.eventLoop().execute(task);
    }

    private void evict(Cause cause, String reason) {
        server.traffic().slowClosed.increment();
        warn(cause, reason);
        phase = Phase.CLOSING;
        channel.close();
    }
}
