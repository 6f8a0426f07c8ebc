package dev.quorate.sim.network;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.WatermarkSender;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.peer.Dial;
import dev.quorate.ensemble.net.peer.LinkReplacement;
import dev.quorate.ensemble.net.peer.PeerAdmission;
import dev.quorate.ensemble.zab.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The simulated peer transport of one process. */
public final class SimTransport implements Transport, WatermarkSender {
    private static final byte[] KEY = "the key of all members".getBytes(StandardCharsets.UTF_8);
    private static final int KEEPALIVE_MS = 100;

    private final SimNetwork network;
    private final NetworkHost host;
    private final PeerAdmission admission;
    /** The links, at most one for each peer. */
    private final List<Endpoint> endpoints = new ArrayList<>();

    private final List<Endpoint> dirty = new ArrayList<>();
    private @Nullable Listener listener;
    private Directory directory = Directory.EMPTY;
    private long links;

    SimTransport(SimNetwork network, NetworkHost host, DiskRollbackDetector rollbackDetector, TwinDetector twins) {
        this.network = network;
        this.host = host;
        this.admission = new PeerAdmission(KEY, rollbackDetector, twins);
    }

    @Override
    public void start(Listener newListener, LocalInfo newSelf) {
        listener = newListener;
        admission.setLocalInfo(newSelf);
        network.onListening(host.id());
    }

    @Override
    public void updateLocalInfo(LocalInfo newSelf) {
        admission.setLocalInfo(newSelf);
    }

    @Override
    public void setPeers(Directory own, List<PeerAddress> peers) {
        directory = own;
        twins().setAddresses(peers);
        endpoints.forEach(Endpoint::sendDirectory);
        for (PeerAddress peer : peers) {
            if (peer.id() != host.id()) {
                network.call(host.id(), peer.id());
            }
        }
    }

    /** Returns null if it does not dial this member. */
    @Nullable
    PeerAddress addressOf(int member) {
        return twins().addressesOf(member).stream().findFirst().orElse(null);
    }

    /** A link that it still holds is half open, or about to be reported as closed. */
    Dial dialForLink(PeerAddress target) {
        Endpoint old = linkTo(target.id());
        return old == null
                ? new Dial.ForLink(target)
                : new Dial.ForReplacement(target, new LinkReplacement(() -> !old.isClosed(), KEEPALIVE_MS));
    }

    /** The member addresses that it sends to its peers. */
    Directory directory() {
        return directory;
    }

    @Override
    public void send(int peer, long link, Message message) {
        Endpoint end = find(peer, link);
        if (end != null) {
            if (end.queue(message)) {
                dirty.add(end);
            }
        }
    }

    @Override
    public void flush() {
        for (Endpoint end : dirty) {
            end.flush();
        }
        dirty.clear();
    }

    @Override
    public long queuedBytes(int peer, long link) {
        Endpoint end = find(peer, link);
        return end == null ? 0 : end.queuedBytes();
    }

    @Override
    public void disconnect(int peer, long link, String reason) {
        Endpoint end = find(peer, link);
        if (end != null) {
            end.close();
        }
    }

    @Override
    public void broadcastWatermark(long zxid) {
        endpoints.forEach(Endpoint::sendWatermark);
    }

    /** Keepalives are no packets here, so the twin detector learns of them just before it decides. */
    void hearKeepalives(int peer) {
        Endpoint link = linkTo(peer);
        if (link != null && link.receivesKeepalives()) {
            twins().onHeard(peer);
        }
    }

    PeerAdmission admission() {
        return admission;
    }

    TwinDetector twins() {
        return admission.twins();
    }

    DiskRollbackDetector rollbackDetector() {
        return admission.rollbackDetector();
    }

    NetworkHost host() {
        return host;
    }

    boolean isStarted() {
        return listener != null && host.isRunning();
    }

    boolean isAccepting() {
        return host.isAccepting();
    }

    Listener listener() {
        if (listener == null) {
            throw new IllegalStateException("The transport was not started");
        }
        return listener;
    }

    long nextLink() {
        return ++links;
    }

    void add(Endpoint end) {
        endpoints.add(end);
    }

    void remove(Endpoint end) {
        endpoints.remove(end);
        twins().onLinkDown(end.peer());
        dirty.remove(end);
    }

    @Nullable
    Endpoint linkTo(int peer) {
        for (Endpoint end : endpoints) {
            if (end.peer() == peer) {
                return end;
            }
        }
        return null;
    }

    private @Nullable Endpoint find(int peer, long link) {
        Endpoint end = linkTo(peer);
        return end != null && end.link() == link ? end : null;
    }
}
