package dev.quorate.ensemble.net.peer;

import static dev.quorate.ensemble.net.peer.PeerHandshake.ACCEPTED;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.net.peer.HandshakeAction.Cause;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.PeerCodec;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The netty handler of one connection between two members, dialed or accepted. It performs the actions of its {@link
 * PeerHandshake}, and then encodes and decodes messages.
 *
 * <p>Methods run on the channel's thread unless their comment names another.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, and the close is reported
final class PeerConnection extends ChannelInboundHandlerAdapter implements PeerHandshake.Remote {
    private static final int CHUNK_BYTES = 256 << 10;

    /** Receives the events of connections. Methods run on the loop unless their comment names another thread. */
    interface Listener {
        /** The peer is authenticated. This member has the larger id and decides whether to adopt the connection. */
        void onAuthenticated(PeerConnection connection);

        /** The peer has the larger id and made this connection the link. */
        void onAdopted(PeerConnection connection, long order);

        /** Messages arrived, in order. The listener must pass {@code bytes} to {@link PeerConnection#onProcessed}. */
        void onMessages(PeerConnection connection, List<Message> messages, long bytes);

        /** Part of a long message arrived, so the peer is alive. */
        void onActivity(PeerConnection connection);

        /** Nothing has arrived for a peer timeout, or for a further one. */
        void onSilence(PeerConnection connection);

        void onSilenceEnded(PeerConnection connection);

        void onDirectory(PeerConnection connection, PeerDirectory directory);

        /** The peer's history is committed and durable up to the zxid. This is the first frame on a new link. */
        void onDurableZxid(PeerConnection connection, long zxid);

        /** The peer keeps the link, but sends no data on it. */
        void onRefusalAnnounced(PeerConnection connection);

        /** The send queue was long and is short again. */
        void onDrained(PeerConnection connection);

        /** A message could not be encoded, and the connection is closing. Runs on the channel's thread. */
        void onEncodeFailure(PeerConnection connection, Throwable cause);

        /** The connection closed, whether or not it was a link. */
        void onClosed(PeerConnection connection);
    }

    /** Tracks the progress of {@link PeerConnection#write}. */
    interface WriteObserver {
        /** The bytes left the send queue. Returns whether that drained the queue. Runs on the channel's thread. */
        boolean onWritten(long bytes);
    }

    /** What all connections of a member use. */
    record Shared(
            TransportSettings settings,
            PeerAdmission admission,
            PeerRefusals refusals,
            DialFailures dialFailures,
            PeerConnector connector,
            PeerTls tls,
            SecureRandom random,
            Executor loop,
            Listener listener) {}

    private final Channel channel;
    private final PeerFrames frames;
    private final @Nullable Dial dial;
    private final Shared shared;
    private final TransportSettings settings;
    private final Executor loop;
    private final Listener listener;
    private final PeerHandshake handshake;
    /** Bytes that were passed to the loop and that it has not processed yet. */
    private final AtomicLong unprocessedBytes = new AtomicLong();

    private volatile boolean paused;
    private List<Message> batch = new ArrayList<>();
    private long batchBytes;
    private long lastActivityReportNs = System.nanoTime();
    private volatile String closeReason = "the connection was lost";
    /** Whether this connection ever became a link. Only the loop's thread uses it. */
    private boolean linked;

    /** @param dial null if the peer opened the connection */
    PeerConnection(Channel channel, PeerFrames frames, @Nullable Dial dial, Shared shared) {
        this.channel = channel;
        this.frames = frames;
        this.dial = dial;
        this.shared = shared;
        this.settings = shared.settings();
        this.loop = shared.loop();
        this.listener = shared.listener();
        byte[] nonce = new byte[PeerHello.NONCE_BYTES];
        shared.random().nextBytes(nonce);
        this.handshake = new PeerHandshake(shared.admission(), dial, this, nonce);
    }

    /** Returns the id of the dialed member, or {@link PeerHandshake#ACCEPTED}. */
    int dialedId() {
        return handshake.dialedId();
    }

    /** Whether a {@link PeerDialer} waits for the outcome. */
    boolean isDialedForALink() {
        return dial instanceof Dial.ForLink;
    }

    /** Returns the identity from the peer's hello. It can be trusted once the peer is authenticated. */
    LocalInfo peer() {
        return handshake.peerHello().member();
    }

    /** Returns the disk watermark with which the peer's process started. */
    DiskWatermark peerWatermark() {
        return handshake.peerHello().start();
    }

    /** Runs on the loop. */
    void markLinked() {
        linked = true;
    }

    /** Runs on the loop. */
    boolean wasLinked() {
        return linked;
    }

    String closeReason() {
        return closeReason;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        perform(handshake.onConnected(System.nanoTime(), settings.linkTimeoutMs()));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws MalformedPacketException {
        var frame = (ByteBuf) message;
        try {
            if (!handshake.isClosed()) {
                read(PeerFrames.readKind(frame), frame);
            }
        } finally {
            frame.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (linked && channel.isActive()) {
            shared.admission().twins().onHeard(peer().id());
        }
        if (batch.isEmpty()) {
            reportPartialMessage();
            return;
        }
        var messages = batch;
        long bytes = batchBytes;
        batch = new ArrayList<>();
        batchBytes = 0;
        if (unprocessedBytes.addAndGet(bytes) > settings.maxUnprocessedBytes()) {
            channel.config().setAutoRead(false);
        }
        loop.execute(() -> listener.onMessages(this, messages, bytes));
    }

    /** Keeps the peer from timing out while a long message, with heartbeats queued behind it, is in transit. */
    private void reportPartialMessage() {
        long now = System.nanoTime();
        boolean due = now - lastActivityReportNs > TimeUnit.MILLISECONDS.toNanos(settings.timeoutMs()) / 4;
        if (due && handshake.isOpen() && frames.hasPartialMessage()) {
            lastActivityReportNs = now;
            loop.execute(() -> listener.onActivity(this));
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == IdleLinkHandler.Silence.LASTS) {
            loop.execute(() -> listener.onSilence(this));
        } else if (event == IdleLinkHandler.Silence.ENDS) {
            loop.execute(() -> listener.onSilenceEnded(this));
        }
        if (!(event instanceof IdleStateEvent idle)) {
            return;
        }
        if (idle.state() == IdleState.WRITER_IDLE && handshake.isOpen()) {
            sendKeepalive();
        } else if (idle.state() == IdleState.READER_IDLE && isReading()) {
            close("nothing was received for " + settings.linkTimeoutMs()
                    + " ms (this member, that member or the network stalled)");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        handshake.onClosed();
        loop.execute(() -> listener.onClosed(this));
        if (dial instanceof Dial.ForInquiry(var _, var inquiry)) {
            loop.execute(inquiry::finish);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        if (reason instanceof DecoderException || reason instanceof MalformedPacketException) {
            perform(handshake.onBadFrame(reason.getMessage()));
        } else {
            // In TLS 1.3, the dialer learns only after its own handshake that its certificate was refused.
            if (reason instanceof SSLException && handshake.isAwaitingHello()) {
                onTlsFailure("the TLS handshake failed: " + LogText.quote(reason.getMessage()));
            }
            close(String.valueOf(reason.getMessage()));
        }
    }

    /** Logs why the TLS handshake failed. The caller closes the connection. */
    void onTlsFailure(String reason) {
        recordRefusal(reason);
        shared.refusals()
                .onRefused(
                        Cause.TLS_HANDSHAKE,
                        dialedId(),
                        dialedId() == ACCEPTED ? address() : memberAt(dialedId()),
                        reason);
    }

    /** Any thread may call this. */
    @Override
    public @Nullable String checkCertificate(int member) {
        return dial instanceof Dial.ForInquiry
                ? shared.tls().checkMember(channel, dialedId(), true, List.of(dial.target()))
                : shared.tls().checkMember(channel, member, dialedId() != ACCEPTED);
    }

    boolean isCertifiedFor(PeerAddress address) {
        return shared.tls().checkMember(channel, address.id(), dialedId() != ACCEPTED, List.of(address)) == null;
    }

    @Override
    public @Nullable String host() {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : null;
    }

    /** Sends the messages in order. {@code bytes} is their estimated size. Runs on the loop. */
    void write(WriteObserver observer, List<Message> messages, long bytes) {
        try {
            channel.eventLoop().execute(() -> encodeOrClose(observer, messages, bytes));
        } catch (RejectedExecutionException e) {
            closeReason = "this member is shutting down";
        }
    }

    /** Reports that the loop has processed this many received bytes. Runs on the loop. */
    void onProcessed(long bytes) {
        unprocessedBytes.addAndGet(-bytes);
        resumeReadingIfCaughtUp();
    }

    /** A connection that is not read is not silent. */
    boolean isReading() {
        return channel.config().isAutoRead();
    }

    /** Stops reading until {@link #resumeReading}. Runs on the loop. */
    void pauseReading() {
        paused = true;
        channel.config().setAutoRead(false);
    }

    /** Runs on the loop. */
    void resumeReading() {
        paused = false;
        resumeReadingIfCaughtUp();
    }

    private void resumeReadingIfCaughtUp() {
        if (!paused
                && unprocessedBytes.get() < settings.maxUnprocessedBytes() / 2
                && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
    }

    /** Makes this connection the link. Runs on the loop of the member with the larger id. */
    void sendAdopt(long order) {
        perform(PeerHandshake.adopt(order));
    }

    /**
     * Returns an address at which other members can reach the peer. Empty for a connection accepted from a loopback
     * address, because that peer may listen on a different address.
     */
    Optional<InetAddress> reachableAddress() {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                        && (dialedId() != ACCEPTED || !remote.getAddress().isLoopbackAddress())
                ? Optional.of(remote.getAddress())
                : Optional.empty();
    }

    /** Sends an encoded {@link PeerDirectory}. Runs on the loop. */
    void sendDirectory(byte[] directory) {
        send(FrameKind.DIRECTORY, directory);
    }

    /** Sends the zxid up to which this member's history is committed and durable. Runs on the loop. */
    void sendDurableZxid(long zxid) {
        send(FrameKind.DURABLE_ZXID, Unpooled.copyLong(zxid).array());
    }

    void sendKeepalive() {
        send(FrameKind.KEEPALIVE, new byte[0]);
    }

    /** Sends a REFUSAL without a reason. Runs on the loop. */
    void announceRefusal() {
        send(FrameKind.REFUSAL, new byte[0]);
    }

    /** Any thread may call this. */
    void close(String reason) {
        closeReason = reason;
        channel.close();
    }

    private void read(FrameKind kind, ByteBuf body) throws MalformedPacketException {
        switch (kind) {
            case MESSAGE -> {
                require(handshake.isOpen(), "MESSAGE before the handshake completed");
                batchBytes += body.readableBytes();
                batch.add(PeerCodec.decode(body));
            }
            case DIRECTORY -> {
                require(handshake.isOpen(), "DIRECTORY before the handshake completed");
                var directory = PeerDirectory.decode(body);
                loop.execute(() -> listener.onDirectory(this, directory));
            }
            case DURABLE_ZXID -> {
                require(
                        handshake.isOpen() && body.readableBytes() == Long.BYTES,
                        "Unexpected or malformed durable zxid");
                long zxid = body.readLong();
                loop.execute(() -> listener.onDurableZxid(this, zxid));
            }
            case HELLO, PROOF, ADOPT, REFUSAL, KEEPALIVE -> {
                if (kind == FrameKind.REFUSAL && handshake.isOpen() && !body.isReadable()) {
                    loop.execute(() -> listener.onRefusalAnnounced(this));
                } else {
                    perform(handshake.onFrame(kind, ByteBufUtil.getBytes(body), System.nanoTime()));
                }
            }
        }
    }

    private void perform(List<HandshakeAction> actions) {
        actions.forEach(this::perform);
    }

    private void perform(HandshakeAction action) {
        switch (action) {
            case HandshakeAction.Send(var kind, var body) -> send(kind, body);
            case HandshakeAction.StartTimer(var timer, long delayMs) ->
                channel.eventLoop().schedule(() -> onTimer(timer), delayMs, TimeUnit.MILLISECONDS);
            case HandshakeAction.Identify(var identification) ->
                shared.connector().identify(identification);
            case HandshakeAction.Admitted(boolean decides) -> {
                frames.onAuthenticated();
                shared.refusals().onAuthenticated(channel);
                shared.dialFailures().onAdmitted(peer().id());
                if (decides) {
                    loop.execute(() -> listener.onAuthenticated(this));
                }
            }
            case HandshakeAction.Adopted(long order) -> loop.execute(() -> listener.onAdopted(this, order));
            case HandshakeAction.ReportRollback(var evidence) ->
                loop.execute(() -> shared.admission().rollbackDetector().onEvidence(peer().id(), evidence));
            case HandshakeAction.Refused(var cause, var reason) -> {
                recordRefusal(reason);
                shared.refusals()
                        .onRefused(
                                cause,
                                dialedId(),
                                handshake.hasPeerHello() ? memberAt(peer().id()) : address(),
                                reason);
            }
            case HandshakeAction.RefusedByPeer(var reason) -> {
                recordRefusal("that member refuses the connection with " + reason);
                shared.refusals().onRefusedByPeer(dialedId(), reason);
            }
            case HandshakeAction.Close(var reason) -> close(reason);
        }
    }

    /** Only a dialed connection counts, because an unauthenticated one can claim any id. */
    private void recordRefusal(String reason) {
        if (dial instanceof Dial.ForLink(var peer)) {
            shared.dialFailures().onFailed(peer, DialFailure.Kind.REFUSED, reason);
        }
    }

    private void onTimer(HandshakeAction.Timer timer) {
        if (channel.isActive()) {
            perform(handshake.onTimer(timer));
        }
    }

    private String memberAt(int id) {
        return "member " + MemberIds.number(id) + " at " + address();
    }

    private String address() {
        return String.valueOf(channel.remoteAddress());
    }

    /** Closes the link on failure. A link may lose a suffix of its messages, but must never skip one. */
    private void encodeOrClose(WriteObserver observer, List<Message> messages, long bytes) {
        if (handshake.isClosed()) {
            return;
        }
        try {
            encode(observer, messages, bytes);
        } catch (Throwable failed) { // includes OutOfMemoryError, which the next link may not hit
            handshake.onClosed();
            listener.onEncodeFailure(this, failed);
            close("a message could not be encoded: " + failed.getMessage());
        }
    }

    private void encode(WriteObserver observer, List<Message> messages, long bytes) {
        ByteBuf out = channel.alloc().ioBuffer((int) Math.min(CHUNK_BYTES, bytes));
        long left = bytes;
        long chunkBytes = 0;
        for (var message : messages) {
            encode(message, out);
            chunkBytes += PeerMessages.sizeOf(message);
            if (out.readableBytes() >= CHUNK_BYTES) {
                write(observer, out, chunkBytes);
                left -= chunkBytes;
                chunkBytes = 0;
                out = channel.alloc().ioBuffer(Math.clamp(left, 256, CHUNK_BYTES));
            }
        }
        write(observer, out, chunkBytes);
        channel.flush();
    }

    private static void encode(Message message, ByteBuf out) {
        try {
            int start = PeerFrames.begin(FrameKind.MESSAGE, out);
            PeerCodec.encode(message, out);
            PeerFrames.finish(start, out);
        } catch (Throwable failed) {
            out.release();
            throw failed;
        }
    }

    private void write(WriteObserver observer, ByteBuf out, long bytes) {
        channel.write(out).addListener(done -> {
            if (observer.onWritten(bytes) && done.isSuccess()) {
                loop.execute(() -> listener.onDrained(this));
            }
        });
    }

    private void send(FrameKind kind, byte[] body) {
        var out = channel.alloc().ioBuffer(body.length + 16);
        int start = PeerFrames.begin(kind, out);
        out.writeBytes(body);
        PeerFrames.finish(start, out);
        channel.writeAndFlush(out);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CorruptedFrameException(message);
        }
    }
}
