package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Message;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps at most one link per peer and passes messages between the links and the member. The newest admitted
 * connection replaces an older one, whose remote side may have died without closing it. Runs on the loop.
 */
final class PeerLinks implements PeerConnection.Listener {
    private static final long MAX_MESSAGE_BYTES = 1 << 20;

    private final TransportSettings settings;
    private final PeerDialers dialers;
    private final DiskRollbackDetector rollbackDetector;
    private final TwinDetector twins;
    private final BooleanSupplier diskIsFull;
    private final PeerCounters counters;
    private final Logger log;
    /** The current link of each peer, by member id. */
    private final Map<Integer, PeerLink> links = new LinkedHashMap<>();
    /** Connections that delivered more than the disk can absorb. They are not read until the disk has caught up. */
    private final Set<PeerConnection> paused = new LinkedHashSet<>();
    /** Has an entry for each link that has been silent for too long. */
    private final Map<PeerConnection, LinkReplacement> replacements = new HashMap<>();
    /** Links with messages to flush at the end of the batch. */
    private final List<PeerLink> dirty = new ArrayList<>();

    private Directory directory = Directory.EMPTY;
    private Transport.@Nullable Listener listener;
    private long lastLinkNumber;
    private volatile boolean stopped;

    PeerLinks(
            TransportSettings settings,
            PeerDialers dialers,
            DiskRollbackDetector rollbackDetector,
            TwinDetector twins,
            BooleanSupplier diskIsFull,
            PeerCounters counters,
            Logger log) {
        this.settings = settings;
        this.dialers = dialers;
        this.rollbackDetector = rollbackDetector;
        this.twins = twins;
        this.diskIsFull = diskIsFull;
        this.counters = counters;
        this.log = log;
    }

    void start(Transport.Listener listener) {
        this.listener = listener;
    }

    /** Stops reporting closed links. Any thread may call this. */
    void stop() {
        stopped = true;
    }

    boolean isLinked(int peer) {
        return links.containsKey(peer);
    }

    void setDirectory(Directory directory) {
        this.directory = directory;
        broadcastDirectory();
    }

    /** Closes the links whose certificates do not fit the current addresses of their members. */
    void recheckCertificates() {
        links.values().forEach(link -> closeIfWrongCertificate(link.connection()));
    }

    private static boolean closeIfWrongCertificate(PeerConnection connection) {
        var mismatch = connection.checkCertificate(connection.peer().id());
        if (mismatch != null) {
            connection.close(mismatch);
        }
        return mismatch != null;
    }

    boolean isCertifiedFor(Transport.PeerAddress address) {
        var link = links.get(address.id());
        return link != null && link.connection().isCertifiedFor(address);
    }

    void broadcastWatermark(long zxid) {
        links.values().forEach(link -> link.connection().sendDurableZxid(zxid));
    }

    void send(int peer, long number, Message message) {
        var link = find(peer, number);
        if (link == null) {
            return;
        }
        long size = PeerMessages.sizeOf(message);
        for (var part : PeerMessages.split(message, size, MAX_MESSAGE_BYTES)) {
            if (link.add(part, PeerMessages.sizeOf(part))) {
                dirty.add(link);
            }
        }
        if (link.queuedBytes() > settings.maxQueuedBytes()) {
            link.connection().close("the peer reads too slowly, " + link.queuedBytes() + " bytes are queued for it");
        }
    }

    void flush() {
        if (!dirty.isEmpty()) {
            dirty.forEach(PeerLink::flush);
            dirty.clear();
        }
        long keepaliveNs = TimeUnit.MILLISECONDS.toNanos(settings.keepaliveMs());
        long nowNs = System.nanoTime();
        for (PeerLink link : links.values()) {
            link.keepAlive(keepaliveNs, nowNs);
        }
        if (paused.isEmpty()) {
            return;
        }
        if (diskIsFull.getAsBoolean()) {
            paused.forEach(this::onActivity); // a peer must not time out because this member stopped reading
        } else {
            paused.forEach(PeerConnection::resumeReading);
            paused.clear();
        }
    }

    long queuedBytes(int peer, long number) {
        var link = find(peer, number);
        return link == null ? 0 : link.queuedBytes();
    }

    void disconnect(int peer, long number, String reason) {
        var link = find(peer, number);
        if (link != null) {
            link.flush();
            link.connection().close(reason);
        }
    }

    void announceRefusal(int peer, long number) {
        var link = find(peer, number);
        if (link != null) {
            link.connection().announceRefusal();
        }
    }

    @Override
    public void onRefusalAnnounced(PeerConnection connection) {
        var link = currentLink(connection);
        if (link != null) {
            listener().onRefusalAnnounced(link.peerId(), link.number());
        }
    }

    @Override
    public void onAuthenticated(PeerConnection connection) {
        var current = links.get(connection.peer().id());
        if (current != null && current.isRecentLinkTo(connection.peer(), settings.timeoutMs())) {
            connection.close("both sides dialed"); // replacing the link would make it flap at every start
            return;
        }
        long order = lastLinkNumber + 1;
        connection.sendAdopt(order);
        addLink(connection, order);
    }

    @Override
    public void onAdopted(PeerConnection connection, long order) {
        addLink(connection, order);
    }

    @Override
    public void onMessages(PeerConnection connection, List<Message> messages, long bytes) {
        connection.onProcessed(bytes);
        var link = currentLink(connection);
        for (int i = 0; link != null && i < messages.size() && links.get(link.peerId()) == link; i++) {
            if (!twins.believes(connection.peerWatermark(), messages.get(i))) {
                closeAsPossibleTwin(connection);
                return;
            }
            listener().onMessage(link.peerId(), link.number(), messages.get(i));
        }
        if (diskIsFull.getAsBoolean() && messages.stream().anyMatch(PeerMessages::isHistory)) {
            paused.add(connection);
            connection.pauseReading();
        }
    }

    @Override
    public void onActivity(PeerConnection connection) {
        var link = currentLink(connection);
        if (link != null) {
            twins.onHeard(link.peerId());
            listener().onPartialMessage(link.peerId(), link.number());
        }
    }

    @Override
    public void onSilence(PeerConnection connection) {
        var link = currentLink(connection);
        if (link != null && isReplaceable(connection) && link.tolerance().onSilence(link.ageMs())) {
            var replacement = replacements.computeIfAbsent(
                    connection, _ -> new LinkReplacement(() -> isReplaceable(connection), settings.keepaliveMs()));
            if (replacement.needsAttempt()) {
                dialers.dialBeside(connection.peer().id(), replacement);
            }
        }
    }

    /** A catch-up would start over on a new link. */
    private boolean isReplaceable(PeerConnection connection) {
        var link = currentLink(connection);
        return link != null && connection.isReading() && !listener().carriesCatchUp(link.peerId());
    }

    @Override
    public void onSilenceEnded(PeerConnection connection) {
        var link = currentLink(connection);
        if (link != null) {
            link.tolerance().onSilenceEnded(link.ageMs());
        }
        var replacement = replacements.remove(connection);
        if (replacement != null) {
            replacement.cancel();
        }
    }

    @Override
    public void onDirectory(PeerConnection connection, PeerDirectory reported) {
        var link = currentLink(connection);
        if (link != null) {
            if (!twins.believes(connection.peerWatermark(), reported.members())) {
                closeAsPossibleTwin(connection);
                return;
            }
            dialers.onObservedAddresses(link.peerId(), reported.observed());
            listener().onDirectory(link.peerId(), reported.members());
        }
    }

    @Override
    public void onDurableZxid(PeerConnection connection, long zxid) {
        if (currentLink(connection) != null) {
            if (!twins.believesDurableZxid(connection.peerWatermark(), zxid)) {
                closeAsPossibleTwin(connection);
                return;
            }
            rollbackDetector.onPeerWatermark(connection.peerWatermark(), zxid);
        }
    }

    @Override
    public void onDrained(PeerConnection connection) {
        var link = currentLink(connection);
        if (link != null) {
            listener().onDrained(link.peerId(), link.number());
        }
    }

    @Override
    public void onEncodeFailure(PeerConnection connection, Throwable cause) {
        counters.unwritable.increment();
        log.error(
                "Cannot encode a message for member {}; closing the link and reconnecting",
                MemberIds.number(connection.peer().id()),
                cause);
    }

    @Override
    public void onClosed(PeerConnection connection) {
        if (stopped) {
            return;
        }
        paused.remove(connection);
        replacements.remove(connection);
        var link = currentLink(connection);
        if (link != null) {
            removeLink(link, connection.closeReason());
            dialers.onLinkDown(link.peerId(), link.ageMs());
            broadcastDirectory();
        } else if (connection.isDialedForALink() && !connection.wasLinked()) {
            dialers.onDialFailed(connection.dialedId());
        }
    }

    /** Removes the link at once, so that nothing else that it has delivered reaches the member. */
    private void closeAsPossibleTwin(PeerConnection connection) {
        connection.close("the peer reports a later history, and has not answered at that member's address yet");
        onClosed(connection);
    }

    private void addLink(PeerConnection connection, long order) {
        if (closeIfWrongCertificate(connection)) {
            return; // the member's address became known during the handshake
        }
        if (!twins.isIncumbent(connection.peerWatermark())) {
            connection.close("another process with this member id was admitted meanwhile");
            return;
        }
        var link = new PeerLink(
                ++lastLinkNumber, connection.peer(), connection, order, new SilenceTolerance(settings.linkTimeoutMs()));
        var previous = links.get(link.peerId());
        if (previous != null && link.isOlderThan(previous)) {
            connection.close("a newer connection exists");
            return;
        }
        if (previous != null) {
            boolean wasSilent = replacements.containsKey(previous.connection());
            removeLink(
                    previous,
                    wasSilent ? "it is silent, and a new connection works" : "replaced by a newer connection");
            previous.connection().close("replaced by a newer connection");
        }
        links.put(link.peerId(), link);
        connection.markLinked();
        connection.sendDurableZxid(rollbackDetector.announcedZxid());
        broadcastDirectory();
        dialers.onLinkUp(link.peerId());
        log.info("Link {} to member {} is up", link.number(), MemberIds.number(link.peerId()));
        listener()
                .onLinkUp(
                        link.peerId(),
                        link.number(),
                        link.peer().info(),
                        link.peer().clusterId());
    }

    private void removeLink(PeerLink link, String reason) {
        log.info("Link {} to member {} is down: {}", link.number(), MemberIds.number(link.peerId()), reason);
        links.remove(link.peerId());
        twins.onLinkDown(link.peerId());
        listener().onLinkDown(link.peerId(), link.number());
    }

    /** Also runs whenever the links change: if this member fails next, its peers may need each other's addresses. */
    private void broadcastDirectory() {
        var observed = new LinkedHashMap<Integer, InetAddress>();
        for (var link : links.values()) {
            link.connection().reachableAddress().ifPresent(address -> observed.put(link.peerId(), address));
        }
        byte[] encoded = new PeerDirectory(directory, observed).encode();
        links.values().forEach(link -> link.connection().sendDirectory(encoded));
    }

    private @Nullable PeerLink find(int peer, long number) {
        var link = links.get(peer);
        return link != null && link.number() == number ? link : null;
    }

    /** Returns null if the connection never became a link or is no longer the peer's link. */
    private @Nullable PeerLink currentLink(PeerConnection connection) {
        var link = connection.wasLinked() ? links.get(connection.peer().id()) : null;
        return link != null && link.connection() == connection ? link : null;
    }

    private Transport.Listener listener() {
        return Objects.requireNonNull(listener);
    }
}
