package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;

/**
 * Keeps a {@link PeerDialer} for each peer and supplies its addresses. They come from the ensemble configuration, the
 * config file, and the links that other members report. Runs on the loop.
 */
final class PeerDialers {
    private final PeerDialer.Connector connector;
    private final IntSupplier selfId;
    private final int timeoutMs;
    private final IntPredicate isLinked;
    private final Map<Integer, PeerDialer> dialers = new LinkedHashMap<>();
    private Map<Integer, List<PeerAddress>> configured = Map.of();
    /** The last report of each peer. It outlives the link, because it is needed most after the reporter fails. */
    private final Map<Integer, Map<Integer, InetAddress>> observed = new LinkedHashMap<>();

    /** @param isLinked whether there is a link to this peer */
    PeerDialers(PeerDialer.Connector connector, IntSupplier selfId, IntPredicate isLinked, int timeoutMs) {
        this.connector = connector;
        this.selfId = selfId;
        this.timeoutMs = timeoutMs;
        this.isLinked = isLinked;
    }

    /** Replaces the set of peers to dial. A member may appear with several addresses. */
    void setPeers(Iterable<PeerAddress> peers) {
        var addresses = new LinkedHashMap<Integer, List<PeerAddress>>();
        for (var peer : peers) {
            if (peer.id() != selfId.getAsInt()) {
                addresses.computeIfAbsent(peer.id(), id -> new ArrayList<>()).add(peer);
            }
        }
        configured = addresses;
        observed.keySet().retainAll(addresses.keySet());
        dialers.entrySet().removeIf(dialer -> stopIfResetAddresses(dialer.getKey(), dialer.getValue()));
        addresses.keySet().forEach(this::updateDialer);
    }

    /** Records the addresses at which the reporting peer has links to other members. */
    void onObservedAddresses(int reporter, Map<Integer, InetAddress> members) {
        if (configured.containsKey(reporter)) {
            observed.put(reporter, members);
            configured.keySet().forEach(this::updateDialer);
        }
    }

    void onLinkUp(int peer) {
        var dialer = dialers.get(peer);
        if (dialer != null) {
            dialer.onLinkUp();
        }
    }

    void onLinkDown(int peer, long uptimeMs) {
        var dialer = dialers.get(peer);
        if (dialer != null) {
            dialer.onLinkDown(uptimeMs);
        }
    }

    void dialBeside(int peer, LinkReplacement replacement) {
        var dialer = dialers.get(peer);
        if (dialer != null) {
            dialer.dialBeside(replacement);
        }
    }

    void onDialFailed(int peer) {
        var dialer = dialers.get(peer);
        if (dialer != null) {
            dialer.onDialFailed();
        }
    }

    private boolean stopIfResetAddresses(int peer, PeerDialer dialer) {
        if (configured.containsKey(peer)) {
            return false;
        }
        dialer.stop();
        return true;
    }

    private void updateDialer(int peer) {
        var addresses = addresses(peer);
        var dialer = dialers.get(peer);
        if (dialer == null) {
            int redialDelayMs = selfId.getAsInt() > peer ? 0 : timeoutMs;
            dialer = new PeerDialer(connector, addresses, redialDelayMs, isLinked.test(peer));
            dialers.put(peer, dialer);
            dialer.start();
        } else {
            dialer.setAddresses(addresses);
        }
    }

    private List<PeerAddress> addresses(int peer) {
        var known = configured.getOrDefault(peer, List.of());
        var addresses = new LinkedHashSet<PeerAddress>();
        for (var links : observed.values()) {
            var address = links.get(peer);
            // An address shared by several members is a gateway, which could route to any of them.
            if (address != null && Collections.frequency(links.values(), address) == 1) {
                addresses.add(new PeerAddress(
                        peer, address.getHostAddress(), known.getFirst().port()));
            }
        }
        addresses.addAll(known);
        return List.copyOf(addresses);
    }
}
