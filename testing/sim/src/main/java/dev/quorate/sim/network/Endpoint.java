package dev.quorate.sim.network;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.net.peer.Dial;
import dev.quorate.ensemble.net.peer.HandshakeAction;
import dev.quorate.ensemble.net.peer.PeerHandshake;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One end of a simulated connection between two members. It delivers the packets that its process sends, in order, and
 * applies delays, partitions, corruption and resets to them. It becomes a link if its {@link SimHandshake} succeeds.
 */
final class Endpoint {
    /** Capacity of the socket buffers. Only bytes beyond it count as queued in the process. */
    private static final long SOCKET_BYTES = 64 << 10;

    private static final long LOW_WATER_BYTES = 1 << 20;

    private final SimNetwork network;
    private final MemberConnection connection;
    private final SimTransport transport;
    private final SimHandshake handshake;
    /** 0 until it is a link. */
    private long link;
    /** Counts the {@link #handle} calls that wait for the loop. Later arrivals must not overtake them. */
    private int waitingInputs;

    private @Nullable Endpoint remote;
    private List<Message> unflushed = new ArrayList<>();
    private final Deque<Packet> inFlight = new ArrayDeque<>();
    private long bytesInFlight;
    private boolean aboveLowWater;
    private long lastArrivalNs;
    private boolean closed;
    private boolean corruptsNext;
    private boolean watermarkHeld;
    private boolean stalled;
    private boolean suspectsTwin;

    /** Formats a received message lazily for the trace. */
    private record ReceivedMessage(int from, Message message) {
        @Override
        public String toString() {
            return "from m" + from + ": " + message;
        }
    }

    /** The messages of one flush, a member directory or a handshake frame. A packet with none ends the stream. */
    private static final class Packet {
        final List<Message> messages;
        final Transport.@Nullable Directory directory;
        final HandshakeAction.@Nullable Send frame;
        final long bytes;
        final long checksum;
        boolean held;
        boolean lost;
        boolean corrupt;

        Packet(
                CodecRoundTrip.Packed packed,
                Transport.@Nullable Directory directory,
                HandshakeAction.@Nullable Send frame) {
            this.directory = directory;
            this.frame = frame;
            this.messages = packed.messages();
            this.bytes = packed.bytes();
            this.checksum = packed.checksum();
        }
    }

    Endpoint(SimNetwork network, MemberConnection connection, SimTransport transport, @Nullable Dial dial) {
        this.network = network;
        this.connection = connection;
        this.transport = transport;
        this.handshake = new SimHandshake(network, transport, this, dial);
    }

    void connect(Endpoint other) {
        remote = other;
    }

    void start() {
        handshake.start();
    }

    SimTransport transport() {
        return transport;
    }

    int member() {
        return transport.host().id();
    }

    int peer() {
        return remote().member();
    }

    private DiskWatermark peerProcess() {
        return handshake.peerHello().start();
    }

    long link() {
        return link;
    }

    boolean isClosed() {
        return closed;
    }

    /** Keepalives are not simulated as packets. */
    boolean receivesKeepalives() {
        return !remote().closed && remote().transport.isAccepting() && !network.isBlocked(peer(), member());
    }

    long queuedBytes() {
        return Math.max(0, bytesInFlight - SOCKET_BYTES);
    }

    private Endpoint remote() {
        if (remote == null) {
            throw new IllegalStateException("The connection has no remote endpoint");
        }
        return remote;
    }

    /** A twin's connection closes as soon as either side would trust the other. */
    boolean closesForTwin() {
        if (remote().transport.host() instanceof SimTwin twin) {
            twin.onAdmittedBy(transport);
        }
        if (!connection.isForLink()) {
            close();
        }
        return closed;
    }

    void adopt() {
        long order = connection.number();
        send(PeerHandshake.adopt(order));
        becomeLink(order);
    }

    /**
     * Reports the link as up, by the rules of the server's {@code PeerLinks}. A half-open older link is dropped, and goes
     * down either before or after the new one comes up.
     */
    void becomeLink(long order) {
        Endpoint old = transport.linkTo(peer());
        if (!transport.twins().isIncumbent(peerProcess()) || (old != null && old.connection.number() > order)) {
            close();
            return;
        }
        if (old != null) {
            old.onReplaced(network.random().chance(0.5));
        }
        link = transport.nextLink();
        transport.add(this);
        Transport.LocalInfo info = handshake.peerHello().member();
        transport
                .host()
                .post(
                        "link up",
                        link,
                        "to " + peer() + " as " + link,
                        () -> transport.listener().onLinkUp(peer(), link, info.info(), info.clusterId()));
        sendWatermark();
        sendDirectory();
    }

    /**
     * Sends the announced watermark behind the packets in flight. It is not a packet itself and draws no random delay,
     * so it does not change the timing of other messages.
     */
    void sendWatermark() {
        watermarkHeld = network.isBlocked(member(), peer());
        if (watermarkHeld) {
            return;
        }
        long zxid = transport.rollbackDetector().announcedZxid();
        network.scheduler()
                .at(
                        Math.max(lastArrivalNs, network.scheduler().nowNs() + network.minDelayNs()),
                        () -> remote().inOrder(() -> remote().onWatermark(zxid)));
    }

    private void onWatermark(long zxid) {
        if (link != 0 && passes(transport.twins().believesDurableZxid(peerProcess(), zxid))) {
            transport.rollbackDetector().onPeerWatermark(peerProcess(), zxid);
        }
    }

    void sendDirectory() {
        if (!closed) {
            send(new Packet(CodecRoundTrip.Packed.END, transport.directory(), null));
        }
    }

    void send(HandshakeAction.Send frame) {
        send(new Packet(CodecRoundTrip.Packed.END, null, frame));
    }

    /** Returns whether this is the first message since the last flush. */
    boolean queue(Message message) {
        unflushed.add(message);
        return unflushed.size() == 1;
    }

    void flush() {
        if (!unflushed.isEmpty() && !closed) {
            List<Message> messages = unflushed;
            unflushed = new ArrayList<>();
            send(network.wire().pack(messages));
        }
    }

    private void send(CodecRoundTrip.Packed packed) {
        send(new Packet(packed, null, null));
    }

    private void send(Packet packet) {
        packet.corrupt = corruptsNext;
        corruptsNext = false;
        inFlight.add(packet);
        bytesInFlight += packet.bytes;
        aboveLowWater |= queuedBytes() > LOW_WATER_BYTES;
        dispatch(packet);
    }

    private void dispatch(Packet packet) {
        stalled = network.dropsLargePackets(member(), peer())
                && (stalled || packet.messages.stream().anyMatch(Endpoint::isLarge));
        if (stalled || network.isBlocked(member(), peer())) {
            packet.held = true;
            return;
        }
        packet.held = false;
        lastArrivalNs = Math.max(lastArrivalNs, network.arrivalNs(member(), peer()));
        network.scheduler().at(lastArrivalNs, () -> arrive(packet));
    }

    private static boolean isLarge(Message message) {
        return message instanceof Message.Propose || message instanceof MemberMessage.Forward;
    }

    void release() {
        for (Packet packet : inFlight) {
            if (packet.held) {
                dispatch(packet);
            }
        }
        if (watermarkHeld && !closed) {
            sendWatermark();
        }
    }

    void corruptNext() {
        corruptsNext = true;
    }

    private void arrive(Packet packet) {
        if (packet.lost) {
            return;
        }
        inFlight.remove(packet);
        bytesInFlight -= packet.bytes;
        if (aboveLowWater && queuedBytes() <= LOW_WATER_BYTES && !closed) {
            aboveLowWater = false;
            transport
                    .host()
                    .post(
                            "drained",
                            link,
                            "to " + peer(),
                            () -> transport.listener().onDrained(peer(), link));
        }
        Endpoint receiver = remote();
        HandshakeAction.Send frame = packet.frame;
        if (packet.messages.isEmpty() && packet.directory == null && frame == null) {
            receiver.inOrder(receiver::onClosed);
        } else if (packet.corrupt) {
            receiver.inOrder(receiver::close);
        } else if (frame != null) {
            receiver.handle(frame.kind(), () -> receiver.handshake.onFrame(frame));
        } else {
            receiver.inOrder(() -> receiver.receive(packet));
        }
    }

    /** Runs a step of the handshake on the loop, so that a paused process does not answer. */
    void handle(Object what, Runnable step) {
        if (!closed) {
            waitingInputs++;
            transport.host().post("handshake", peer(), what, () -> {
                waitingInputs--;
                if (!closed) {
                    step.run();
                }
            });
        }
    }

    private void inOrder(Runnable arrival) {
        if (waitingInputs > 0) {
            handle("arrival", arrival);
        } else if (!closed) {
            arrival.run();
        }
    }

    private void receive(Packet packet) {
        transport.twins().onHeard(peer());
        Transport.Directory directory = packet.directory;
        if (directory != null) {
            transport.host().post("directory", directory.version(), directory, () -> deliver(directory));
        }
        for (Message message : packet.messages) {
            transport
                    .host()
                    .post("received", packet.checksum, new ReceivedMessage(peer(), message), () -> deliver(message));
        }
    }

    private void deliver(Transport.Directory directory) {
        if (passes(transport.twins().believes(peerProcess(), directory))) {
            transport.listener().onDirectory(peer(), directory);
        }
    }

    private void deliver(Message message) {
        if (passes(transport.twins().believes(peerProcess(), message))) {
            transport.listener().onMessage(peer(), link, message);
        }
    }

    /** Closes the link at the first input that is not believed, and drops all later ones. */
    private boolean passes(boolean believed) {
        if (!believed) {
            suspectsTwin = true;
            close();
        }
        return !suspectsTwin;
    }

    /** Closes the connection. The peer sees the close after all earlier packets. */
    void close() {
        if (!closed) {
            flush();
            onClosed();
            send(CodecRoundTrip.Packed.END);
        }
    }

    /** Drops a random suffix of the packets in flight. */
    void loseSuffix() {
        int kept = inFlight.isEmpty() ? 0 : network.random().below(inFlight.size() + 1);
        Iterator<Packet> packets = inFlight.iterator();
        for (int i = 0; packets.hasNext(); i++) {
            Packet packet = packets.next();
            if (i >= kept) {
                packet.lost = true;
                bytesInFlight -= packet.bytes;
                packets.remove();
            }
        }
    }

    /** Delivers a reset after the surviving packets. Packets that are sent in the meantime are lost. */
    void scheduleReset() {
        Packet end = new Packet(CodecRoundTrip.Packed.END, null, null);
        remote().inFlight.add(end);
        remote().lastArrivalNs =
                Math.max(remote().lastArrivalNs, network.scheduler().nowNs() + 1);
        network.scheduler().at(remote().lastArrivalNs, () -> {
            remote().dropInFlight();
            inOrder(this::onClosed);
        });
    }

    private void dropInFlight() {
        for (Packet packet : inFlight) {
            packet.lost = true;
        }
        inFlight.clear();
        bytesInFlight = 0;
    }

    /** Closes the endpoint because its process has stopped. Like the server, a peer that is not told waits for the link timeout. */
    void onProcessExit(boolean silently) {
        loseSuffix();
        closed = true;
        if (silently) {
            Endpoint peerEnd = remote();
            network.scheduler().after(SimHandshake.LINK_TIMEOUT_MS * 1_000_000L, () -> {
                if (!peerEnd.closed) {
                    peerEnd.inOrder(peerEnd::onClosed);
                }
            });
        } else {
            send(CodecRoundTrip.Packed.END);
        }
    }

    /** Closes the endpoint because a newer connection replaces it. */
    private void onReplaced(boolean delayed) {
        closed = true;
        transport.remove(this);
        network.forgetClosed();
        long delayNs = delayed ? network.random().between(1, 50_000_000) : 0;
        if (delayNs == 0) {
            postDown();
        } else {
            network.scheduler().after(delayNs, this::postDown);
        }
    }

    private void onClosed() {
        if (!closed) {
            // Until the peer learns of the close, it knows only that this link was alive a moment ago.
            if (link != 0) {
                remote().transport.hearKeepalives(member());
            }
            closed = true;
            if (link != 0) {
                transport.remove(this);
                postDown();
            }
            network.onClosed(connection);
        }
    }

    private void postDown() {
        transport
                .host()
                .post(
                        "link down",
                        link,
                        "to " + peer() + " as " + link,
                        () -> transport.listener().onLinkDown(peer(), link));
    }
}
