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

/**
 * Whom this member calls, and where: at the addresses that the configuration and the config file name, and where other
 * members have a link to it. Only the loop touches it.
 */
final class PeerDialers {
    private final PeerTransport transport;
    private final IntPredicate isLinked;
    private final Map<Integer, PeerDialer> dialers = new LinkedHashMap<>();
    private Map<Integer, List<PeerAddress>> named = Map.of();
    /** By who said it last: whoever had links and is gone now may be the reason why others need each other. */
    private final Map<Integer, Map<Integer, InetAddress>> seen = new LinkedHashMap<>();

    /** @param isLinked whether there is a link to this peer */
    PeerDialers(PeerTransport transport, IntPredicate isLinked) {
        this.transport = transport;
        this.isLinked = isLinked;
    }

    /** Calls these from now on, and nobody else; several addresses of one member are tried in turn. */
    void call(Iterable<PeerAddress> peers) {
        var addresses = new LinkedHashMap<Integer, List<PeerAddress>>();
        for (var peer : peers) {
            if (peer.id() != transport.selfId()) {
                addresses.computeIfAbsent(peer.id(), id -> new ArrayList<>()).add(peer);
            }
        }
        named = addresses;
        seen.keySet().retainAll(addresses.keySet());
        dialers.entrySet().removeIf(dialer -> stopUnlessNamed(dialer.getKey(), dialer.getValue()));
        addresses.keySet().forEach(this::call);
    }

    /** A peer has links to members at these addresses now. */
    void seen(int teller, Map<Integer, InetAddress> members) {
        if (named.containsKey(teller)) {
            seen.put(teller, members);
            named.keySet().forEach(this::call);
        }
    }

    void linkUp(int peer) {
        var dialer = dialers.get(peer);
        if (dialer != null) {
            dialer.linkUp();
        }
    }

    /** @param livedMs how long the link was up */
    void linkDown(int peer, long livedMs) {
        var dialer = dialers.get(peer);
        if (dialer != null) {
            dialer.linkDown(livedMs);
        }
    }

    /** A call came to nothing. */
    void failed(int peer) {
        var dialer = dialers.get(peer);
        if (dialer != null) {
            dialer.failed();
        }
    }

    private boolean stopUnlessNamed(int peer, PeerDialer dialer) {
        if (named.containsKey(peer)) {
            return false;
        }
        dialer.stop();
        return true;
    }

    private void call(int peer) {
        var addresses = addresses(peer);
        var dialer = dialers.get(peer);
        if (dialer == null) {
            dialer = new PeerDialer(transport, addresses, isLinked.test(peer));
            dialers.put(peer, dialer);
            dialer.start();
        } else {
            dialer.moved(addresses);
        }
    }

    private List<PeerAddress> addresses(int peer) {
        var known = named.getOrDefault(peer, List.of());
        var addresses = new LinkedHashSet<PeerAddress>();
        for (var links : seen.values()) {
            var address = links.get(peer);
            // Several members at one address are behind a gateway, which would lead to any of them.
            if (address != null && Collections.frequency(links.values(), address) == 1) {
                addresses.add(new PeerAddress(peer, address.getHostAddress(), known.getFirst().port()));
            }
        }
        addresses.addAll(known);
        return List.copyOf(addresses);
    }
}
