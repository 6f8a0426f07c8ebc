package dev.quorate.ensemble.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.peer.PeerAdmission.Refusal;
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
 * The netty handler of one connection between two members, dialed or accepted. It runs the handshake, then encodes and
 * decodes messages.
 *
 * <p>Both sides send HELLO at once, and each answers the other's HELLO with PROOF. The member with the larger id then
 * sends ADOPT to make the connection the link. Only one side decides, so two simultaneous connections cannot both be
 * dropped.
 *
 * <p>A member that is dialed by a process that it does not know withholds its PROOF until the {@link TwinDetector} admits
 * that process. A twin of any release therefore gets neither a link nor rollback evidence.
 *
 * <p>Methods run on the channel's thread unless their comment names another.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, and the close is reported
final class PeerConnection extends ChannelInboundHandlerAdapter {
    /** The dialed id of a connection that the peer opened. */
    static final int ACCEPTED = 0;

    private static final int CHUNK_BYTES = 256 << 10;
    private static final int MIN_HANDSHAKE_TIMEOUT_MS = 2000;
    private static final int ADMISSION_POLL_MS = 10;
    private final long maxUnprocessedBytes;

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

    private enum Phase {
        AWAITING_HELLO,
        /** A {@link LinkReplacement} gives the old link time to deliver. */
        AWAITING_OLD_LINK,
        AWAITING_PROOF,
        AWAITING_ADMISSION,
        AWAITING_ADOPTION,
        OPEN,
        CLOSED
    }

    private final Channel channel;
    private final PeerFrames frames;
    private final @Nullable Dial dial;
    private final @Nullable LinkReplacement replacement;
    private final int dialedId;
    private final int timeoutMs;
    private final int linkTimeoutMs;
    private final PeerAdmission admission;
    private final PeerTls tls;
    private final Executor loop;
    private final Listener listener;
    /** Bytes that were passed to the loop and that it has not processed yet. */
    private final AtomicLong unprocessedBytes = new AtomicLong();

    private volatile boolean paused;
    private final @Nullable Inquiry inquiry;
    private final PeerHello ownHello;
    private final byte[] ownHelloBytes;
    private byte[] peerHelloBytes = {};
    private Phase phase = Phase.AWAITING_HELLO;
    private List<Message> batch = new ArrayList<>();
    private long batchBytes;
    private long lastActivityReportNs = System.nanoTime();
    private volatile String closeReason = "the connection was lost";
    private volatile @Nullable PeerHello peerHello;
    /** Evidence that the peer's disk was rolled back, or null if there is none. */
    private @Nullable String evidence;

    private boolean proofSent;

    /** A proof that has arrived in {@link Phase#AWAITING_OLD_LINK}. */
    private byte @Nullable [] earlyProof;

    private long connectedNs;
    /** Whether this connection ever became a link. Only the loop's thread uses it. */
    private boolean linked;

    /** @param dial null if the peer opened the connection */
    PeerConnection(
            Channel channel,
            PeerFrames frames,
            @Nullable Dial dial,
            TransportSettings settings,
            PeerAdmission admission,
            PeerTls tls,
            Executor loop,
            Listener listener) {
        this.channel = channel;
        this.frames = frames;
        this.maxUnprocessedBytes = settings.maxUnprocessedBytes();
        this.dial = dial;
        this.replacement = dial == null ? null : dial.replacement();
        this.dialedId = dial == null ? ACCEPTED : dial.target().id();
        this.timeoutMs = settings.timeoutMs();
        this.linkTimeoutMs = settings.linkTimeoutMs();
        this.admission = admission;
        this.tls = tls;
        this.loop = loop;
        this.listener = listener;
        var body = Unpooled.buffer();
        this.inquiry = dial == null ? null : dial.inquiry();
        this.ownHello = admission.newHello(inquiry != null);
        ownHello.encode(body);
        this.ownHelloBytes = ByteBufUtil.getBytes(body);
    }

    /** Returns the id of the dialed member, or {@link #ACCEPTED}. */
    int dialedId() {
        return dialedId;
    }

    /** Whether a {@link PeerDialer} waits for the outcome. */
    boolean isDialedForALink() {
        return dial != null && !dial.isBesideALink();
    }

    /** Returns the identity from the peer's hello. It can be trusted once the peer is authenticated. */
    LocalInfo peer() {
        return requirePeerHello().member();
    }

    /** Returns the disk watermark with which the peer's process started. */
    DiskWatermark peerWatermark() {
        return requirePeerHello().start();
    }

    /** Runs on the loop. */
    void markLinked() {
        linked = true;
    }

    /** Runs on the loop. */
    boolean wasLinked() {
        return linked;
    }

    private PeerHello requirePeerHello() {
        var hello = peerHello;
        if (hello == null) {
            throw new IllegalStateException("The peer has not sent its hello yet");
        }
        return hello;
    }

    String closeReason() {
        return closeReason;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connectedNs = System.nanoTime();
        send(PeerFrames.Kind.HELLO, ownHelloBytes);
        channel.eventLoop()
                .schedule(
                        () -> {
                            if (phase != Phase.OPEN && channel.isActive()) {
                                close("the handshake timed out");
                            }
                        },
                        Math.max(MIN_HANDSHAKE_TIMEOUT_MS, linkTimeoutMs),
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws MalformedPacketException {
        var frame = (ByteBuf) message;
        try {
            if (phase != Phase.CLOSED) {
                read(PeerFrames.readKind(frame), frame);
            }
        } finally {
            frame.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (linked && channel.isActive()) {
            admission.twins().onHeard(peer().id());
        }
        if (batch.isEmpty()) {
            reportPartialMessage();
            return;
        }
        var messages = batch;
        long bytes = batchBytes;
        batch = new ArrayList<>();
        batchBytes = 0;
        if (unprocessedBytes.addAndGet(bytes) > maxUnprocessedBytes) {
            channel.config().setAutoRead(false);
        }
        loop.execute(() -> listener.onMessages(this, messages, bytes));
    }

    /** Keeps the peer from timing out while a long message, with heartbeats queued behind it, is in transit. */
    private void reportPartialMessage() {
        long now = System.nanoTime();
        boolean due = now - lastActivityReportNs > TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 4;
        if (due && phase == Phase.OPEN && frames.hasPartialMessage()) {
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
        if (idle.state() == IdleState.WRITER_IDLE && phase == Phase.OPEN) {
            send(PeerFrames.Kind.KEEPALIVE, new byte[0]);
        } else if (idle.state() == IdleState.READER_IDLE && isReading()) {
            close("nothing was received for " + linkTimeoutMs
                    + " ms (this member, that member or the network stalled)");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        phase = Phase.CLOSED;
        loop.execute(() -> listener.onClosed(this));
        if (inquiry != null) {
            loop.execute(inquiry::finish);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        if (reason instanceof DecoderException || reason instanceof MalformedPacketException) {
            refuse(Refusal.BAD_FRAME, "received a bad frame: " + reason.getMessage());
        } else {
            // In TLS 1.3, the dialer learns only after its own handshake that its certificate was refused.
            if (reason instanceof SSLException && phase == Phase.AWAITING_HELLO) {
                onTlsFailure("the TLS handshake failed: " + LogText.quote(reason.getMessage()));
            }
            close(String.valueOf(reason.getMessage()));
        }
    }

    /** Logs why the TLS handshake failed. The caller closes the connection. */
    void onTlsFailure(String reason) {
        var address = String.valueOf(channel.remoteAddress());
        admission.onRefused(
                Refusal.TLS_HANDSHAKE,
                dialedId,
                dialedId == ACCEPTED ? address : "member " + MemberIds.number(dialedId) + " at " + address,
                reason);
    }

    /** Returns why the peer's certificate does not fit its member id, or null if it does. Any thread may call this. */
    @Nullable
    String checkCertificate() {
        return dial != null && inquiry != null
                ? tls.checkMember(channel, dialedId, true, List.of(dial.target()))
                : tls.checkMember(channel, peer().id(), dialedId != ACCEPTED);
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
                && unprocessedBytes.get() < maxUnprocessedBytes / 2
                && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
    }

    /** Makes this connection the link. Runs on the loop of the member with the larger id. */
    void sendAdopt(long order) {
        send(PeerFrames.Kind.ADOPT, Unpooled.copyLong(order).array());
    }

    /**
     * Returns an address at which other members can reach the peer. Empty for a connection accepted from a loopback
     * address, because that peer may listen on a different address.
     */
    Optional<InetAddress> reachableAddress() {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                        && (dialedId != ACCEPTED || !remote.getAddress().isLoopbackAddress())
                ? Optional.of(remote.getAddress())
                : Optional.empty();
    }

    /** Sends an encoded {@link PeerDirectory}. Runs on the loop. */
    void sendDirectory(byte[] directory) {
        send(PeerFrames.Kind.DIRECTORY, directory);
    }

    /** Sends the zxid up to which this member's history is committed and durable. Runs on the loop. */
    void sendDurableZxid(long zxid) {
        send(PeerFrames.Kind.DURABLE_ZXID, Unpooled.copyLong(zxid).array());
    }

    /** Any thread may call this. */
    void close(String reason) {
        closeReason = reason;
        channel.close();
    }

    private void read(PeerFrames.Kind kind, ByteBuf body) throws MalformedPacketException {
        switch (kind) {
            case HELLO -> onHello(body);
            case PROOF -> onProof(body);
            case ADOPT -> onAdopt(body);
            case MESSAGE -> {
                require(phase == Phase.OPEN, "MESSAGE before the handshake completed");
                batchBytes += body.readableBytes();
                batch.add(PeerCodec.decode(body));
            }
            case DIRECTORY -> {
                require(phase == Phase.OPEN, "DIRECTORY before the handshake completed");
                var directory = PeerDirectory.decode(body);
                loop.execute(() -> listener.onDirectory(this, directory));
            }
            case DURABLE_ZXID -> {
                require(
                        phase == Phase.OPEN && body.readableBytes() == Long.BYTES,
                        "Unexpected or malformed durable zxid");
                long zxid = body.readLong();
                loop.execute(() -> listener.onDurableZxid(this, zxid));
            }
            case REFUSAL -> {
                // Ignored on accepted connections: any remote process could otherwise write to the log.
                if (dialedId != ACCEPTED && phase != Phase.OPEN) {
                    admission.onRefusedByPeer(dialedId, text(body));
                }
            }
            // The peer is in phase OPEN, and may send keepalives, before its loop sends ADOPT.
            case KEEPALIVE ->
                require(
                        phase == Phase.OPEN || phase == Phase.AWAITING_ADOPTION,
                        "KEEPALIVE before the handshake completed");
        }
    }

    private void onHello(ByteBuf body) {
        require(phase == Phase.AWAITING_HELLO, "Duplicate HELLO");
        peerHelloBytes = ByteBufUtil.getBytes(body);
        var hello = PeerHello.decode(body);
        var mismatch = admission.checkHello(ownHello, hello, dialedId);
        if (mismatch != null) {
            refuse(Refusal.INCOMPATIBLE_HELLO, mismatch);
            return;
        }
        peerHello = hello;
        var wrongCertificate = checkCertificate();
        if (wrongCertificate != null) {
            refuse(Refusal.WRONG_CERTIFICATE, wrongCertificate);
            return;
        }
        if (isInquiry()) {
            onInquiryHello(hello);
            return;
        }
        if (dial != null && admission.twins().addressesOf(dialedId).contains(dial.target())) {
            admission.twins().onFoundAtAddress(hello.start());
        }
        if (dial != null && dial.onlyIdentifies()) {
            abandon("the peer is identified");
            return;
        }
        if (replacement != null) {
            phase = Phase.AWAITING_OLD_LINK;
            long graceMs = replacement.graceMs(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - connectedNs));
            channel.eventLoop().schedule(() -> onGraceEnded(replacement), graceMs, TimeUnit.MILLISECONDS);
            return;
        }
        phase = Phase.AWAITING_PROOF;
        if (dial != null || admission.twins().isIncumbent(hello.start())) {
            sendProofOnce();
        }
    }

    private boolean isInquiry() {
        return inquiry != null || requirePeerHello().inquires();
    }

    private void onInquiryHello(PeerHello hello) {
        if (hello.tree() == null) {
            abandon("the peer answers no inquiry"); // after a proof, it would take the connection for a link
            return;
        }
        phase = Phase.AWAITING_PROOF;
        if (inquiry != null) {
            sendProofOnce();
        }
    }

    private void onGraceEnded(LinkReplacement attempt) {
        if (phase == Phase.CLOSED || !attempt.isNeeded()) {
            abandon("the link needs no replacement");
            return;
        }
        phase = Phase.AWAITING_PROOF;
        sendProofOnce();
        if (earlyProof != null) {
            onProof(Unpooled.wrappedBuffer(earlyProof));
        }
    }

    /** The proof covers any rollback evidence, which costs the peer its vote. Both sides may have evidence. */
    private void sendProofOnce() {
        if (proofSent) {
            return;
        }
        proofSent = true;
        evidence = isInquiry() ? null : admission.rollbackDetector().evidenceAgainst(peerWatermark());
        byte[] sentEvidence = evidence == null ? new byte[0] : evidence.getBytes(UTF_8);
        var proof = admission.proof();
        byte[] own = proof == null
                ? new byte[PeerProof.BYTES]
                : proof.compute(dialedId != ACCEPTED, sentEvidence, ownHelloBytes, peerHelloBytes);
        send(
                PeerFrames.Kind.PROOF,
                ByteBufUtil.getBytes(Unpooled.buffer().writeBytes(own).writeBytes(sentEvidence)));
    }

    private void onProof(ByteBuf body) {
        boolean isEarly = phase == Phase.AWAITING_OLD_LINK && earlyProof == null;
        require(
                (isEarly || phase == Phase.AWAITING_PROOF) && body.readableBytes() >= PeerProof.BYTES,
                "Unexpected or malformed PROOF");
        if (isEarly) {
            earlyProof = ByteBufUtil.getBytes(body);
            return;
        }
        byte[] given = ByteBufUtil.getBytes(body.readSlice(PeerProof.BYTES));
        byte[] sentEvidence = ByteBufUtil.getBytes(body);
        var proof = admission.proof();
        if (proof != null && !proof.accepts(given, dialedId == ACCEPTED, sentEvidence, peerHelloBytes, ownHelloBytes)) {
            sendProofOnce(); // lets the peer count the failure too
            refuse(
                    Refusal.WRONG_KEY,
                    "the peer keys differ. Give all members the same quorate.peerKeyFile or QUORATE_PEER_KEY");
            return;
        }
        if (isInquiry()) {
            sendProofOnce();
            if (inquiry != null) {
                inquiry.onAuthenticated(ownHello, requirePeerHello());
            }
            abandon("the inquiry is answered");
            return;
        }
        phase = Phase.AWAITING_ADMISSION;
        if (!tryAdmission(sentEvidence.length > 0 ? text(body) : null)) {
            admission.identify(peer().id());
        }
    }

    /**
     * Returns whether the peer is admitted now.
     *
     * @param against its evidence that this member's disk was rolled back, or null
     */
    private boolean tryAdmission(@Nullable String against) {
        if (phase != Phase.AWAITING_ADMISSION || !(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            return false;
        }
        var verdict =
                admission.twins().decide(peerWatermark(), remote.getAddress().getHostAddress(), against != null);
        switch (verdict) {
            case ADMIT -> onAdmitted(against);
            case WAIT -> {
                if (proofSent) {
                    abandon("the peer may be a twin"); // it would take the connection for a link
                } else {
                    channel.eventLoop().schedule(() -> tryAdmission(against), ADMISSION_POLL_MS, TimeUnit.MILLISECONDS);
                }
            }
            case REFUSE ->
                refuse(
                        Refusal.TWIN,
                        "the process is a twin of member " + MemberIds.number(peer().id())
                                + ", such as a cloned host or a restored volume. Stop it, or block its access to the"
                                + " peer ports. If the member has moved there, change its address with a reconfig");
        }
        return verdict == TwinDetector.Verdict.ADMIT;
    }

    private void onAdmitted(@Nullable String against) {
        sendProofOnce();
        if (against != null) {
            loop.execute(() -> admission.rollbackDetector().onEvidence(peer().id(), against));
            refuse(Refusal.LOCAL_DISK_ROLLBACK, "it knows a later state of this member's data: " + against);
        } else if (evidence != null) {
            refuse(
                    Refusal.PEER_DISK_ROLLBACK,
                    "the data of member " + MemberIds.number(peer().id()) + " was rolled back, so it must not vote: "
                            + evidence);
        } else {
            open();
        }
    }

    private void open() {
        frames.onAuthenticated();
        admission.onAuthenticated(channel);
        if (admission.selfId() > peer().id()) {
            phase = Phase.OPEN;
            loop.execute(() -> listener.onAuthenticated(this));
        } else {
            phase = Phase.AWAITING_ADOPTION;
        }
    }

    private void onAdopt(ByteBuf body) {
        require(
                phase == Phase.AWAITING_ADOPTION && body.readableBytes() == Long.BYTES,
                "Unexpected or malformed ADOPT");
        phase = Phase.OPEN;
        long order = body.readLong();
        loop.execute(() -> listener.onAdopted(this, order));
    }

    /** Closes the link on failure. A link may lose a suffix of its messages, but must never skip one. */
    private void encodeOrClose(WriteObserver observer, List<Message> messages, long bytes) {
        if (phase == Phase.CLOSED) {
            return;
        }
        try {
            encode(observer, messages, bytes);
        } catch (Throwable failed) { // includes OutOfMemoryError, which the next link may not hit
            phase = Phase.CLOSED;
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
            int start = PeerFrames.begin(PeerFrames.Kind.MESSAGE, out);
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

    private void send(PeerFrames.Kind kind, byte[] body) {
        var out = channel.alloc().ioBuffer(body.length + 16);
        int start = PeerFrames.begin(kind, out);
        out.writeBytes(body);
        PeerFrames.finish(start, out);
        channel.writeAndFlush(out);
    }

    /** Closes the connection, and ignores the frames that have already arrived. */
    private void abandon(String reason) {
        phase = Phase.CLOSED;
        close(reason);
    }

    private void refuse(Refusal cause, String reason) {
        phase = Phase.CLOSED;
        var hello = peerHello;
        var address = String.valueOf(channel.remoteAddress());
        admission.onRefused(
                cause,
                dialedId,
                hello == null
                        ? address
                        : "member " + MemberIds.number(hello.member().id()) + " at " + address,
                reason);
        send(PeerFrames.Kind.REFUSAL, reason.getBytes(UTF_8));
        close(reason);
    }

    /** Decodes text from the peer, replacing characters that could break a log line. */
    private static String text(ByteBuf body) {
        return body.toString(UTF_8).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CorruptedFrameException(message);
        }
    }
}
