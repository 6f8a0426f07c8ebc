package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.member.MemberInspector;
import dev.quorate.ensemble.member.MemberInspector.SessionExpiry;
import dev.quorate.ensemble.tree.Confinement;
import dev.quorate.ensemble.tree.model.SessionPaths;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * Collects all sessions, ephemeral znodes or watches, for {@code dump}, {@code wchc} and {@code wchp}. It fetches one
 * bounded slice at a time from the event loop, so that requests are served in between. The methods block, and must not
 * run on the loop.
 *
 * <p>These commands need no authentication, so the paths of tenants are left out.
 */
final class Listings {
    static final int SLICE = 5000;
    /** The approximate memory that an element needs besides its path, until its answer is sent. */
    private static final int ELEMENT_BYTES = 64;

    private final LoopGateway loop;
    private final MemberInspector member;
    private final long maxBytes;

    /** Both are from the same zxid, because a tenant may be deleted between two calls on the loop. */
    private record Slice(List<SessionPaths> sessions, Tenants tenants) {}

    /** Thrown instead of building an answer that could exhaust the heap. */
    static final class TooLongException extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooLongException(long maxBytes) {
            super("The answer is not sent because it exceeds " + maxBytes + " bytes, the limit for this heap size.");
        }
    }

    Listings(LoopGateway loop, MemberInspector member, long maxBytes) {
        this.loop = loop;
        this.member = member;
        this.maxBytes = maxBytes;
    }

    List<SessionExpiry> sessions() {
        var sessions = new ArrayList<SessionExpiry>();
        List<SessionExpiry> slice;
        do {
            long after =
                    sessions.isEmpty() ? Long.MIN_VALUE : sessions.getLast().id();
            slice = loop.await(() -> member.sessionsAfter(after, SLICE));
            sessions.addAll(slice);
            checkSize((long) sessions.size() * ELEMENT_BYTES);
        } while (slice.size() == SLICE);
        return sessions;
    }

    Map<Long, List<String>> ephemeralsBySession() {
        return collect(last -> member.tree().ephemeralsAfter(last, SLICE));
    }

    Map<Long, List<String>> watchesBySession() {
        return collect(last -> member.tree().watchesAfter(last, SLICE));
    }

    Map<String, List<Long>> watchesByPath() {
        var byPath = new TreeMap<String, List<Long>>();
        watchesBySession()
                .forEach((session, paths) ->
                        paths.forEach(path -> byPath.computeIfAbsent(path, unused -> new ArrayList<>(1))
                                .add(session)));
        return byPath;
    }

    private Map<Long, List<String>> collect(LongFunction<List<SessionPaths>> sliceAfter) {
        var bySession = new LinkedHashMap<Long, List<String>>();
        long bytes = 0;
        long lastId = Long.MIN_VALUE;
        int count;
        do {
            long after = lastId;
            Slice slice = loop.await(() -> new Slice(sliceAfter.apply(after), member.tenants()));
            Confinement anonymous = Confinement.of(slice.tenants(), List.of());
            count = 0;
            for (SessionPaths session : slice.sessions()) {
                lastId = session.sessionId();
                List<String> paths = session.paths();
                count += paths.size();
                paths.removeIf(path -> !anonymous.mayRead(path));
                for (String path : paths) {
                    bytes += ELEMENT_BYTES + path.length();
                }
                if (!paths.isEmpty()) {
                    bySession.put(lastId, paths);
                }
            }
            checkSize(bytes);
        } while (count >= SLICE);
        return bySession;
    }

    private void checkSize(long bytes) {
        if (bytes > maxBytes) {
            throw new TooLongException(maxBytes);
        }
    }
}
