package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.member.client.admission.ClientSocket;
import dev.quorate.ensemble.member.client.admission.ConnectionFlow;
import dev.quorate.ensemble.member.client.admission.Pause;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.metrics.ConnectionStats;
import dev.quorate.ensemble.net.tls.PortTls;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.wire.ClientCodec;
import dev.quorate.ensemble.wire.ConnectResponse;
import dev.quorate.ensemble.wire.LargeReply;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.MultiReadTooLargeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The netty handler of one client connection. It decodes requests, encodes replies, and carries out what its
 * {@link ConnectionFlow} decides.
 *
 * <p>The requests from one socket read go to the loop as one batch. Output is encoded only as fast as the client reads
 * it, so a slow reader costs references to values and not copies. Methods run on the channel's thread unless their
 * comment names another.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, and the close is reported
final class ClientHandler extends ChannelInboundHandlerAdapter {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int TLS_RECORD_BYTES = 16 << 10;
    private static final int REPLY_HEADER_BYTES = 128;
    private static final int LONG_QUEUE = 2_000;

    /** The heap of one operation and its result, by which a large multiRead's operations are limited. */
    private static final int READ_OPERATION_BYTES = 128;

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
    private final ConnectionFlow flow;
    private final SendBuffer sendBuffer;
    private ArrayDeque<Outgoing> outgoing = new ArrayDeque<>();
    private Phase phase = Phase.NEW;
    private boolean knownToLoop;
    private boolean withReadOnly;

    /** The rest of the first of {@link #outgoing}, if that is written in pieces. */
    private @Nullable LargeReply largeReply;

    /** The size of the requests that were decoded since the last poll. */
    private long decodedBytes;

    /** The writes that the socket has not accepted yet. */
    private int unfinishedWrites;

    /** Whether {@link #outgoing} has grown so much that it is replaced once it is empty. */
    private boolean queueWasLong;

    /** True within {@link #drain}, where Netty reports the writes that complete at once. */
    private boolean draining;

    /** Whether the output waits for a turn, or for the thread that encodes replies with many parts. */
    private boolean awaitsTurn;

    /** 0 until the session is established. */
    private volatile long sessionId;

    ClientHandler(ClientServer server, Channel channel, String remoteAddress) {
        this.server = server;
        this.channel = channel;
        this.flow = server.admission().open(new Decisions(), remoteAddress);
        this.connection = new LoopConnection(
                this::deliver, flow, server.limits().sockets().smallBytes(), remoteAddress);
        this.sendBuffer = new SendBuffer(channel, flow, server.limits().sockets(), this::resume);
        this.meter = new ConnectionMeter(
                server.traffic(),
                new ConnectionStats(
                        (InetSocketAddress) channel.remoteAddress(),
                        server.limits().connections().handshakeTimeoutMs()));
    }

    ClientFrames newDecoder() {
        ClientLimits.Requests limits = server.limits().requests();
        return new ClientFrames(
                limits.maxPacketBytes(),
                () -> connection.allowsLargeMultiReads() ? limits.maxMultiReadBytes() : 0,
                flow::isPartialRequestOnLoan);
    }

    /** Registers the new connection. */
    void onOpened() {
        meter.onOpened();
        channel.closeFuture().addListener(closed -> {
            meter.onClosed();
            // Closing can happen within any method of this class, and before the channel was active.
            onChannelThread(this::onClosed);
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
            flow.onPartialRequest(partial.bytes());
            poll(0);
            return;
        }

        try {
            if (phase == Phase.NEW) {
                connect((ByteBuf) message);
            } else if (phase == Phase.CONNECTING || phase == Phase.CONNECTED) {
                addRequest(message instanceof ByteBuf packet ? ByteBufUtil.getBytes(packet) : (byte[]) message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
        if (decodedBytes >= (flow.isInputScarce() ? GrowingReads.FIRST_BYTES / 2 : CHUNK_BYTES)) {
            // Netty reads a socket many times before it completes, so the limits would be checked too late.
            poll(0);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        poll(0);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable() && !draining) {
            resume();
        }
    }

    /** Closes a half-closed connection, unless the client is waiting for the answer to a four-letter word. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && phase != Phase.ANSWERING) {
            channel.close();
        } else if (event instanceof SocketMemoryGuard.Eviction eviction) {
            warn(Cause.SOCKET_MEMORY, "its socket holds " + eviction.bytes() + " bytes");
            server.traffic().metrics().slowClosed.increment();
        }
    }

    /** Closes the connection so that the kernel frees its buffers at once. */
    private void reset() {
        phase = Phase.CLOSING;
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            channel.pipeline().firstContext().close();
        }
    }

    private void onClosed() {
        List<ClientRequest> backlog = flow.onClosed();
        if (phase == Phase.CONNECTED) {
            submit(backlog);
        }
        phase = Phase.CLOSING;
        outgoing.clear();
        largeReply = null;
        if (knownToLoop) {
            server.loop().execute(() -> server.clients().onDisconnected(connection));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        switch (reason) {
            case TooLongFrameException tooLong -> onOversizedPacket();
            case MultiReadTooLargeException tooLarge -> {
                server.traffic().metrics().tooLarge.increment();
                warn(Cause.MULTI_READ_SIZE, String.valueOf(tooLarge.getMessage()));
            }
            case WrongProtocolException wrong -> {
                server.traffic().metrics().malformed.increment();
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
        server.traffic().metrics().tooLarge.increment();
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
        server.traffic().metrics().malformed.increment();
        warn(Cause.MALFORMED_PACKET, "it sent a malformed packet: " + LogText.quote(cause.getMessage()));
    }

    private void warn(Cause cause, String reason) {
        server.log().warn(cause, connection.remoteAddress(), sessionId, connection.tenant(), reason);
    }

    /** Closes the connection, because a client that missed a reply must neither wait for it nor receive later ones. */
    private void closeOnError(Throwable cause) {
        server.log().onInternalError(connection.remoteAddress(), cause);
        phase = Phase.CLOSING;
        channel.close();
    }

    /** Passes the output of one batch to the channel's thread. Runs on the loop. */
    private void deliver(Outgoing.Batch output) {
        onChannelThread(() -> acceptOutput(output));
    }

    private void onChannelThread(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            server.log().onConnectionLost(connection.remoteAddress(), e); // the network stopped before the loop
        }
    }

    private void connect(ByteBuf packet) throws MalformedPacketException {
        var request = ClientCodec.decodeConnect(packet);
        if (channel instanceof DuplexChannel duplex && duplex.isInputShutdown()) {
            // The client gave up during its TLS handshake. Resuming its session would close its next connection.
            phase = Phase.CLOSING;
            channel.close();
            return;
        }
        meter.onConnectRequest(request.sessionId());
        phase = Phase.CONNECTING;
        flow.onConnectRequest();
        withReadOnly = request.hasReadOnly();
        connection.setAcceptsReadOnly(request.readOnly());
        connection.setTls(PortTls.isEncrypted(channel), PortTls.certificateChain(channel));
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

    private void addRequest(byte[] packet) throws MalformedPacketException {
        int bytes = packet.length;
        ClientLimits.Requests limits = server.limits().requests();
        int maxReads =
                bytes > limits.maxPacketBytes() ? limits.maxMultiReadBytes() / READ_OPERATION_BYTES : Integer.MAX_VALUE;
        var decoded = ClientCodec.decodeRequest(packet, maxReads);
        meter.onDecoded(decoded.request());
        decodedBytes += bytes;
        flow.onDecoded(new ClientRequest(decoded.xid(), decoded.request()), decoded.heapBytes());
    }

    /** Passes the requests that the flow admits to the loop, and starts or stops reading as it says. */
    private void poll(int replies) {
        if (decodedBytes > 0) {
            meter.onReceived(decodedBytes);
            decodedBytes = 0;
        }
        sendBuffer.report(unfinishedWrites > 0);
        if (awaitsTurn && unfinishedWrites == 0) {
            flow.onOutputHeldBack();
        }
        submit(flow.poll(replies, outgoing.size(), unfinishedWrites > 0 || !outgoing.isEmpty()));
        boolean mayRead = flow.mayRead();
        if (channel.config().isAutoRead() != mayRead) {
            channel.config().setAutoRead(mayRead);
            meter.setReading(mayRead);
        }
    }

    private void submit(List<ClientRequest> requests) {
        if (requests.isEmpty()) {
            return;
        }
        long readNs = System.nanoTime();
        meter.onSubmitted(requests.size(), readNs);
        server.loop()
                .execute(() -> server.clients()
                        .onRequests(connection, requests, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readNs)));
    }

    private void acceptOutput(Outgoing.Batch output) {
        if (phase != Phase.CLOSING) {
            outgoing.addAll(output.items());
            queueWasLong |= outgoing.size() > LONG_QUEUE;
            drain();
        }
        poll(output.credit());
    }

    private void resume() {
        drain();
        poll(0);
    }

    /** Encodes and writes queued output in chunks while the socket has room. */
    private void drain() {
        draining = true;
        try {
            while (!outgoing.isEmpty() && channel.isWritable() && phase != Phase.CLOSING && !awaitsTurn) {
                int limitBytes = flow.sendLimitBytes();
                if (limitBytes == 0) {
                    writeInTurn(CHUNK_BYTES);
                } else if (unfinishedWrites == 0 && sendBuffer.isDrained()) {
                    writeInTurn(Math.min(limitBytes, CHUNK_BYTES));
                } else {
                    break;
                }
            }
        } catch (Throwable failed) { // includes OutOfMemoryError, which this client's reply caused
            closeOnError(failed);
        } finally {
            draining = false;
        }
        if (queueWasLong && outgoing.isEmpty()) {
            queueWasLong = false;
            outgoing = new ArrayDeque<>();
        }
    }

    /** Writes a chunk now, unless it is costly to encode or to encrypt, and must wait for a turn. */
    private void writeInTurn(int chunkBytes) {
        if (needsEncoderThread()) {
            encodeOnOtherThread((Outgoing.Reply) outgoing.element());
            return;
        }
        boolean isCostly = outgoing.element().hasManyParts()
                || (PortTls.isEncrypted(channel) && estimateChunkBytes(chunkBytes) >= TLS_RECORD_BYTES);
        if (!isCostly) {
            writeChunk(chunkBytes);
            return;
        }
        OutputTurns turns = server.outputTurns(channel.eventLoop());
        if (turns.hasTime()) {
            long startNs = System.nanoTime();
            writeChunk(chunkBytes);
            turns.spend(System.nanoTime() - startNs);
        } else {
            awaitsTurn = true;
            turns.await(() -> {
                awaitsTurn = false;
                resume();
            });
        }
    }

    private boolean needsEncoderThread() {
        return largeReply == null && outgoing.element().hasManyParts();
    }

    private void encodeOnOtherThread(Outgoing.Reply reply) {
        awaitsTurn = true;
        CompletableFuture.supplyAsync(() -> channel.isOpen() ? reply.inPieces() : null, server.encoderThread())
                .whenCompleteAsync(
                        (pieces, failed) -> {
                            awaitsTurn = false;
                            if (failed != null) {
                                closeOnError(failed);
                            } else if (pieces != null && phase != Phase.CLOSING) {
                                largeReply = pieces;
                                meter.onReply(reply, pieces.remainingBytes(), System.nanoTime());
                                resume();
                            }
                        },
                        this::onChannelThread);
    }

    private void writeChunk(int chunkBytes) {
        ByteBuf out = channel.alloc().ioBuffer(estimateChunkBytes(chunkBytes));
        try {
            encodeChunk(out, chunkBytes);
        } catch (Throwable failed) {
            out.release();
            throw failed;
        }
        boolean last = phase == Phase.CLOSING;
        sendBuffer.onWriting(out.readableBytes());
        unfinishedWrites++;
        var written = channel.writeAndFlush(out).addListener(done -> onWritten());
        if (last) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** A buffer that is too small would be replaced and copied. */
    private int estimateChunkBytes(int chunkBytes) {
        long bytes = 0;
        for (Outgoing item : outgoing) {
            bytes += Math.max(item.bytes(), REPLY_HEADER_BYTES);
            if (bytes >= chunkBytes) {
                return chunkBytes;
            }
        }
        return (int) bytes;
    }

    private void onWritten() {
        unfinishedWrites--;
        if (!draining) {
            resume();
        }
    }

    private void encodeChunk(ByteBuf out, int chunkBytes) {
        long nowNs = System.nanoTime();
        long bytes = 0;
        int sharingReplies = 0;
        while (!outgoing.isEmpty()
                && out.readableBytes() < chunkBytes
                && phase != Phase.CLOSING
                && !needsEncoderThread()) {
            Outgoing next = outgoing.element();
            encode(next, out, chunkBytes, nowNs);
            if (largeReply == null) {
                bytes += outgoing.remove().bytes();
                sharingReplies += next instanceof Outgoing.Reply reply && reply.sharedContent() != null ? 1 : 0;
            }
        }
        meter.recordReplies(nowNs);
        flow.onEncoded(bytes, sharingReplies);
    }

    private void encodePiece(Outgoing.Reply reply, ByteBuf out, int chunkBytes, long nowNs) {
        if (largeReply == null) {
            largeReply = reply.inPieces();
            meter.onReply(reply, largeReply.remainingBytes(), nowNs);
        }
        largeReply.writeTo(out, chunkBytes - out.readableBytes());
        if (largeReply.remainingBytes() == 0) {
            largeReply = null;
        }
    }

    private void encode(Outgoing item, ByteBuf out, int chunkBytes, long nowNs) {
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
                    flow.onSessionEstablished(connected.timeoutMs());
                }
            }
            case Outgoing.Reply reply -> {
                if (largeReply != null || start + reply.bytes() > chunkBytes) {
                    encodePiece(reply, out, chunkBytes, nowNs);
                    return;
                }
                ClientCodec.encodeReply(reply.xid(), reply.zxid(), reply.response(), out);
                meter.onReply(reply, out.writerIndex() - start, nowNs);
            }
            case Outgoing.Event next -> {
                WatchEvent event = flow.takeEvent();
                if (event == null) {
                    phase = Phase.CLOSING; // no later reply may overtake the dropped event
                    return;
                }
                ClientCodec.encodeEvent(event, out);
                meter.onWatchEvent(out.writerIndex() - start);
            }
            case Outgoing.Close close -> phase = Phase.CLOSING;
        }
    }

    /** Any thread may call these methods. */
    private final class Decisions implements ClientSocket {
        @Override
        public void pollLater() {
            onChannelThread(() -> {
                TcpInfo info = flow.pause() == Pause.NONE ? null : TcpInfo.of(channel);
                flow.onPausedSocket(info == null || info.retransmits() == 0, info == null || TcpInfo.hasInput(channel));
                resume();
            });
        }

        @Override
        public void retryReadsLater() {
            server.loop().execute(() -> server.clients().onDrained(connection));
        }

        @Override
        public void reportActivityLater() {
            server.loop().execute(() -> server.clients().onStillActive(connection));
        }

        @Override
        public void evictLater() {
            server.traffic().metrics().slowClosed.increment();
            onChannelThread(ClientHandler.this::reset);
        }

        @Override
        public void report(Cause cause, String reason) {
            warn(cause, reason);
        }
    }
}
