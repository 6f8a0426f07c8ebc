package dev.quorate.ensemble.net.peer;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.admin.MemberStatus.DialFailure.Kind;
import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Remembers why the last attempt at each address of a peer has led to no link, for the status. Thread-safe. */
final class DialFailures {
    /** Outlasts a lookup that waits for a silent DNS server. An address that is no longer dialed is then forgotten. */
    static final long KEEP_MS = 60_000;

    private record Attempt(DialFailure failure, long atMs) {}

    private final LongSupplier monotonicMs;
    private final Map<PeerAddress, Attempt> attempts = new HashMap<>();

    DialFailures(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    /** @param reason must contain no unescaped text from the other side */
    synchronized void onFailed(PeerAddress peer, Kind kind, String reason) {
        expire();
        String message = reason + " (" + LogText.quote(peer.host() + ":" + peer.port()) + ")";
        attempts.put(
                peer,
                new Attempt(new DialFailure(MemberIds.number(peer.id()), kind, message), monotonicMs.getAsLong()));
    }

    /** A refusal stays, because each further one is preceded by a TCP connection. */
    synchronized void onConnected(PeerAddress peer) {
        attempts.computeIfPresent(peer, (_, last) -> last.failure().kind() == Kind.REFUSED ? last : null);
    }

    synchronized void onAdmitted(int peerId) {
        attempts.keySet().removeIf(peer -> peer.id() == peerId);
    }

    /** Returns the most telling failure for each peer, so that the result does not alternate with its addresses. */
    synchronized List<DialFailure> list() {
        expire();
        var byMember = new TreeMap<Integer, DialFailure>();
        attempts.values().stream()
                .map(Attempt::failure)
                .sorted(DialFailure.MOST_TELLING_FIRST)
                .forEach(failure -> byMember.putIfAbsent(failure.member(), failure));
        return List.copyOf(byMember.values());
    }

    private void expire() {
        long nowMs = monotonicMs.getAsLong();
        attempts.values().removeIf(attempt -> nowMs - attempt.atMs() > KEEP_MS);
    }
}
