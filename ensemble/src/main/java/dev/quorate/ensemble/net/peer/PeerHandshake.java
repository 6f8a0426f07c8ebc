package dev.quorate.ensemble.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.peer.HandshakeAction.Cause;
import dev.quorate.ensemble.net.peer.HandshakeAction.Timer;
import dev.quorate.ensemble.zab.MemberIds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One side of the handshake between two members, as a state machine: frames and timers go in, and actions come out. It
 * uses no Netty, clock or random source, so the simulator runs it.
 *
 * <p>Both sides send HELLO at once, and each answers the other's HELLO with PROOF. The member with the larger id then
 * sends ADOPT to make the connection the link. Only one side decides, so two simultaneous connections cannot both be
 * dropped.
 *
 * <p>A member that is dialed by a process that it does not know withholds its PROOF until the {@link TwinDetector} admits
 * that process. A twin therefore gets neither a link nor rollback evidence.
 *
 * <pre>
 * AWAITING_HELLO
 *   to AWAITING_OLD_LINK   on HELLO, if dialed for a replacement
 *   to AWAITING_PROOF      on any other HELLO. PROOF is sent if this member dialed, or if the incumbent asks for a link
 *   to CLOSED              if the hello or the certificate does not fit, the dial only identifies, or the peer answers
 *                          no inquiry
 * AWAITING_OLD_LINK        keeps one PROOF for the next phase
 *   to AWAITING_PROOF      on GRACE, if the old link has stayed silent. PROOF is sent
 *   to CLOSED              on GRACE otherwise
 * AWAITING_PROOF
 *   to AWAITING_ADMISSION  on PROOF
 *   to CLOSED              on PROOF, if the key is wrong or an inquiry is thereby answered
 * AWAITING_ADMISSION       asks the twin detector at once, and on each ADMISSION. PROOF is sent once it admits the peer
 *   to OPEN                if the peer is admitted and has the smaller id
 *   to AWAITING_ADOPTION   if the peer is admitted and has the larger id
 *   to CLOSED              if the peer is a twin, must wait although it has the PROOF, or either side has evidence of
 *                          a rollback
 * AWAITING_ADOPTION
 *   to OPEN                on ADOPT
 * Any phase
 *   to CLOSED              on a bad frame, or when the connection closes. DEADLINE closes one that is not OPEN
 * </pre>
 */
public final class PeerHandshake {
    /** The dialed id of a connection that the peer opened. */
    static final int ACCEPTED = 0;

    private static final int MIN_DEADLINE_MS = 2000;
    private static final int ADMISSION_POLL_MS = 10;

    /** What the connection knows about its other end. */
    public interface Remote {
        /** Returns null if the address is unknown. */
        @Nullable
        String host();

        /** Returns why the peer's certificate does not fit this member id, or null if it does. */
        @Nullable
        String checkCertificate(int member);
    }

    private enum Phase {
        AWAITING_HELLO,
        AWAITING_OLD_LINK,
        AWAITING_PROOF,
        AWAITING_ADMISSION,
        AWAITING_ADOPTION,
        OPEN,
        CLOSED
    }

    private final PeerAdmission admission;
    private final @Nullable Dial dial;
    private final Remote remote;
    private final PeerHello ownHello;
    private final byte[] ownHelloBytes;
    private final List<HandshakeAction> actions = new ArrayList<>();

    private Phase phase = Phase.AWAITING_HELLO;
    private long connectedNs;
    private byte[] peerHelloBytes = {};
    /** Null until a compatible hello has arrived. */
    private volatile @Nullable PeerHello peerHello;

    private boolean proofSent;
    /** A proof that has arrived in {@link Phase#AWAITING_OLD_LINK}. */
    private byte @Nullable [] earlyProof;
    /** The rollback evidence in this member's proof, if any. */
    private @Nullable String evidenceAgainstPeer;
    /** The rollback evidence in the peer's proof, if any. */
    private @Nullable String evidenceAgainstSelf;

    /**
     * @param dial null if the peer opened the connection
     * @param nonce {@link PeerHello#NONCE_BYTES} random bytes
     */
    public PeerHandshake(PeerAdmission admission, @Nullable Dial dial, Remote remote, byte[] nonce) {
        this.admission = admission;
        this.dial = dial;
        this.remote = remote;
        this.ownHello = admission.newHello(nonce, dial instanceof Dial.ForInquiry);
        this.ownHelloBytes = ownHello.encode();
    }

    /** Returns the id of the dialed member, or {@link #ACCEPTED}. */
    int dialedId() {
        return dial == null ? ACCEPTED : dial.target().id();
    }

    boolean hasPeerHello() {
        return peerHello != null;
    }

    /** It can be trusted once the peer is admitted. */
    public PeerHello peerHello() {
        return Objects.requireNonNull(peerHello, "The peer has not sent its hello yet");
    }

    boolean isAwaitingHello() {
        return phase == Phase.AWAITING_HELLO;
    }

    /** Whether the frames of a link may arrive. */
    public boolean isOpen() {
        return phase == Phase.OPEN;
    }

    boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    public List<HandshakeAction> onConnected(long nowNs, int linkTimeoutMs) {
        connectedNs = nowNs;
        send(FrameKind.HELLO, ownHelloBytes);
        startTimer(Timer.DEADLINE, Math.max(MIN_DEADLINE_MS, linkTimeoutMs));
        return takeActions();
    }

    /** Takes every frame that is not one of a link. Throws if a hello cannot be {@linkplain PeerHello#decode decoded}. */
    public List<HandshakeAction> onFrame(FrameKind kind, byte[] body, long nowNs) {
        if (phase == Phase.CLOSED) {
            return List.of();
        }
        switch (kind) {
            case HELLO -> onHello(body, nowNs);
            case PROOF -> onProof(body);
            case ADOPT -> onAdopt(body);
            case REFUSAL -> {
                // Ignored on accepted connections: any remote process could otherwise write to the log.
                if (dialedId() != ACCEPTED && phase != Phase.OPEN) {
                    actions.add(new HandshakeAction.RefusedByPeer(text(body)));
                }
            }
            case KEEPALIVE -> {
                // The peer is in phase OPEN, and may send keepalives, before its loop sends ADOPT.
                if (phase != Phase.OPEN && phase != Phase.AWAITING_ADOPTION) {
                    refuseFrame("KEEPALIVE before the handshake completed");
                }
            }
            case MESSAGE, DIRECTORY, DURABLE_ZXID -> throw new IllegalArgumentException(kind + " belongs to a link");
        }
        return takeActions();
    }

    public List<HandshakeAction> onBadFrame(@Nullable String problem) {
        refuseFrame(problem);
        return takeActions();
    }

    public List<HandshakeAction> onTimer(Timer timer) {
        switch (timer) {
            case DEADLINE -> {
                if (phase != Phase.OPEN) {
                    abandon("the handshake timed out");
                }
            }
            case GRACE -> onGraceEnded();
            case ADMISSION -> tryAdmission();
        }
        return takeActions();
    }

    /** The connection has closed or is about to. Later frames are ignored. */
    public void onClosed() {
        phase = Phase.CLOSED;
    }

    /** Returns the frame with which the member that {@linkplain HandshakeAction.Admitted decides} makes the link. */
    public static HandshakeAction.Send adopt(long order) {
        return new HandshakeAction.Send(
                FrameKind.ADOPT, ByteBuffer.allocate(Long.BYTES).putLong(order).array());
    }

    private void onHello(byte[] body, long nowNs) {
        if (phase != Phase.AWAITING_HELLO) {
            refuseFrame("Duplicate HELLO");
            return;
        }
        peerHelloBytes = body;
        PeerHello hello;
        try {
            hello = PeerHello.decode(body);
        } catch (PeerHello.OldReleaseException old) {
            refuse(Cause.OLD_RELEASE, String.valueOf(old.getMessage()));
            return;
        }
        var mismatch = admission.checkHello(ownHello, hello, dialedId());
        if (mismatch != null) {
            refuse(Cause.INCOMPATIBLE_HELLO, mismatch);
            return;
        }
        peerHello = hello;
        var wrongCertificate = remote.checkCertificate(peerId());
        if (wrongCertificate != null) {
            refuse(Cause.WRONG_CERTIFICATE, wrongCertificate);
        } else if (isInquiry()) {
            onInquiryHello(hello);
        } else {
            onLinkHello(hello, nowNs);
        }
    }

    private void onInquiryHello(PeerHello hello) {
        if (hello.tree() == null) {
            abandon("the peer answers no inquiry"); // after a proof, it would take the connection for a link
            return;
        }
        phase = Phase.AWAITING_PROOF;
        if (dial instanceof Dial.ForInquiry) {
            sendProofOnce();
        }
    }

    private void onLinkHello(PeerHello hello, long nowNs) {
        if (dial != null && admission.twins().addressesOf(dialedId()).contains(dial.target())) {
            admission.twins().onFoundAtAddress(hello.start());
        }
        if (dial instanceof Dial.ForIdentification) {
            abandon("the peer is identified");
        } else if (dial instanceof Dial.ForReplacement(var _, var replacement)) {
            phase = Phase.AWAITING_OLD_LINK;
            startTimer(Timer.GRACE, replacement.graceMs((nowNs - connectedNs) / 1_000_000));
        } else {
            phase = Phase.AWAITING_PROOF;
            if (dial != null || admission.twins().isIncumbent(hello.start())) {
                sendProofOnce();
            }
        }
    }

    private void onGraceEnded() {
        if (phase == Phase.CLOSED || !(dial instanceof Dial.ForReplacement(var _, var attempt) && attempt.isNeeded())) {
            abandon("the link needs no replacement");
            return;
        }
        phase = Phase.AWAITING_PROOF;
        sendProofOnce();
        if (earlyProof != null) {
            onProof(earlyProof);
        }
    }

    /** The proof covers any rollback evidence, which costs the peer its vote. Both sides may have evidence. */
    private void sendProofOnce() {
        if (proofSent) {
            return;
        }
        proofSent = true;
        evidenceAgainstPeer = isInquiry()
                ? null
                : admission.rollbackDetector().evidenceAgainst(peerHello().start());
        byte[] evidence = evidenceAgainstPeer == null ? new byte[0] : evidenceAgainstPeer.getBytes(UTF_8);
        var proof = admission.proof();
        byte[] own = proof == null
                ? new byte[PeerProof.BYTES]
                : proof.compute(dialedId() != ACCEPTED, evidence, ownHelloBytes, peerHelloBytes);
        send(
                FrameKind.PROOF,
                ByteBuffer.allocate(own.length + evidence.length)
                        .put(own)
                        .put(evidence)
                        .array());
    }

    private void onProof(byte[] body) {
        boolean isEarly = phase == Phase.AWAITING_OLD_LINK && earlyProof == null;
        if (!(isEarly || phase == Phase.AWAITING_PROOF) || body.length < PeerProof.BYTES) {
            refuseFrame("Unexpected or malformed PROOF");
            return;
        }
        if (isEarly) {
            earlyProof = body;
            return;
        }
        byte[] given = Arrays.copyOf(body, PeerProof.BYTES);
        byte[] evidence = Arrays.copyOfRange(body, PeerProof.BYTES, body.length);
        var proof = admission.proof();
        if (proof != null && !proof.accepts(given, dialedId() == ACCEPTED, evidence, peerHelloBytes, ownHelloBytes)) {
            sendProofOnce(); // lets the peer count the failure too
            refuse(
                    Cause.WRONG_KEY,
                    "the peer keys differ. Give all members the same quorate.peerKeyFile or QUORATE_PEER_KEY");
            return;
        }
        if (isInquiry()) {
            sendProofOnce();
            if (dial instanceof Dial.ForInquiry(var _, var inquiry)) {
                inquiry.onAuthenticated(ownHello, peerHello());
            }
            abandon("the inquiry is answered");
            return;
        }
        phase = Phase.AWAITING_ADMISSION;
        evidenceAgainstSelf = evidence.length > 0 ? text(evidence) : null;
        if (!tryAdmission()) {
            for (var address : admission.twins().addressesOf(peerId())) {
                actions.add(new HandshakeAction.Identify(new Dial.ForIdentification(address)));
            }
        }
    }

    /** Returns whether the peer is admitted now. */
    private boolean tryAdmission() {
        String host = phase == Phase.AWAITING_ADMISSION ? remote.host() : null;
        if (host == null) {
            return false;
        }
        var verdict = admission.twins().decide(peerHello().start(), host, evidenceAgainstSelf != null);
        switch (verdict) {
            case ADMIT -> onAdmitted();
            case WAIT -> {
                if (proofSent) {
                    abandon("the peer may be a twin"); // it would take the connection for a link
                } else {
                    startTimer(Timer.ADMISSION, ADMISSION_POLL_MS);
                }
            }
            case REFUSE ->
                refuse(
                        Cause.TWIN,
                        "the process is a twin of member " + MemberIds.number(peerId())
                                + ", such as a cloned host or a restored volume. Stop it, or block its access to the"
                                + " peer ports. If the member has moved there, change its address with a reconfig");
        }
        return verdict == TwinDetector.Verdict.ADMIT;
    }

    private void onAdmitted() {
        sendProofOnce();
        if (evidenceAgainstSelf != null) {
            actions.add(new HandshakeAction.ReportRollback(evidenceAgainstSelf));
            refuse(Cause.LOCAL_DISK_ROLLBACK, "it knows a later state of this member's data: " + evidenceAgainstSelf);
        } else if (evidenceAgainstPeer != null) {
            refuse(
                    Cause.PEER_DISK_ROLLBACK,
                    "the data of member " + MemberIds.number(peerId()) + " was rolled back, so it must not vote: "
                            + evidenceAgainstPeer);
        } else {
            boolean decides = admission.selfId() > peerId();
            phase = decides ? Phase.OPEN : Phase.AWAITING_ADOPTION;
            actions.add(new HandshakeAction.Admitted(decides));
        }
    }

    private void onAdopt(byte[] body) {
        if (phase != Phase.AWAITING_ADOPTION || body.length != Long.BYTES) {
            refuseFrame("Unexpected or malformed ADOPT");
            return;
        }
        phase = Phase.OPEN;
        actions.add(new HandshakeAction.Adopted(ByteBuffer.wrap(body).getLong()));
    }

    private boolean isInquiry() {
        return dial instanceof Dial.ForInquiry || peerHello().inquires();
    }

    private int peerId() {
        return peerHello().member().id();
    }

    private void refuseFrame(@Nullable String problem) {
        refuse(Cause.BAD_FRAME, "received a bad frame: " + problem);
    }

    private void refuse(Cause cause, String reason) {
        actions.add(new HandshakeAction.Refused(cause, reason));
        send(FrameKind.REFUSAL, reason.getBytes(UTF_8));
        abandon(reason);
    }

    /** Closes the connection, and ignores the frames that have already arrived. */
    private void abandon(String reason) {
        phase = Phase.CLOSED;
        actions.add(new HandshakeAction.Close(reason));
    }

    private void send(FrameKind kind, byte[] body) {
        actions.add(new HandshakeAction.Send(kind, body));
    }

    private void startTimer(Timer timer, long delayMs) {
        actions.add(new HandshakeAction.StartTimer(timer, delayMs));
    }

    private List<HandshakeAction> takeActions() {
        var taken = List.copyOf(actions);
        actions.clear();
        return taken;
    }

    /** Decodes text from the peer, replacing characters that could break a log line. */
    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ");
    }
}
