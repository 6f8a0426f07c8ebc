package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SessionPaths;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The replicated sessions, their passwords and the ephemeral znodes that each one owns. */
final class SessionTable {
    /** The limit per session. */
    static final int MAX_EPHEMERALS = 100_000;

    private static final int PASSWORD_BYTES = 16;

    private final TreeMap<Long, Session> sessions = new TreeMap<>();
    private final TreeMap<Long, TreeSet<String>> ephemerals = new TreeMap<>();
    private Bytes clusterKey = Bytes.EMPTY;
    private @Nullable Mac mac;
    private int importedPasswordCount;
    private int ephemeralCount;
    private long ephemeralBytes;
    private long digest;

    /** Sets the secret from which session passwords are derived. */
    void setClusterKey(Bytes key) {
        clusterKey = key;
        try {
            mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.toArray(), "HmacSHA256"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is not available", e);
        }
    }

    Bytes clusterKey() {
        return clusterKey;
    }

    int size() {
        return sessions.size();
    }

    int importedPasswordCount() {
        return importedPasswordCount;
    }

    int ephemeralCount() {
        return ephemeralCount;
    }

    /** Returns the {@link HeapEstimate} of the sessions and their sets of ephemerals. */
    long sizeBytes() {
        return (long) sessions.size() * HeapEstimate.SESSION_BYTES + ephemeralBytes;
    }

    long digest() {
        return digest;
    }

    @Nullable
    Session get(long id) {
        return sessions.get(id);
    }

    List<Session> all() {
        return new ArrayList<>(sessions.values());
    }

    List<Session> after(long id, int limit) {
        List<Session> slice = new ArrayList<>();
        // A stream would first count the whole view.
        for (var rest = sessions.tailMap(id, false).values().iterator(); rest.hasNext() && slice.size() < limit; ) {
            slice.add(rest.next());
        }
        return slice;
    }

    List<SessionPaths> ephemeralsAfter(long id, int limit) {
        return TreeListings.slice(ephemerals, ArrayList::new, id, limit);
    }

    void put(Session session) {
        Session before = sessions.put(session.id(), session);
        digest += hash(session) - (before == null ? 0 : hash(before));
        importedPasswordCount += importedPasswords(session) - importedPasswords(before);
    }

    void remove(long id) {
        Session before = sessions.remove(id);
        digest -= before == null ? 0 : hash(before);
        importedPasswordCount -= importedPasswords(before);
    }

    private static int importedPasswords(@Nullable Session session) {
        return session == null || session.importedPassword() == null ? 0 : 1;
    }

    /** Removes all sessions, and forgets their ephemerals. */
    void clear() {
        sessions.clear();
        ephemerals.clear();
        importedPasswordCount = 0;
        ephemeralCount = 0;
        ephemeralBytes = 0;
        digest = 0;
    }

    /** Returns a session's password: the first 16 bytes of the HMAC-SHA256 of its big-endian id. */
    Bytes password(long id) {
        if (mac == null) {
            throw new IllegalStateException("Session passwords are not available before bootstrap");
        }
        byte[] message = new byte[8];
        for (int i = 0; i < 8; i++) {
            message[i] = (byte) (id >>> (8 * (7 - i)));
        }
        return new Bytes(Arrays.copyOf(mac.doFinal(message), PASSWORD_BYTES));
    }

    /** The HMAC stays valid beside an imported password, because the answer that carried that one may be lost. */
    boolean isValidPassword(long id, Bytes password) {
        Session session = sessions.get(id);
        Bytes imported = session == null ? null : session.importedPassword();
        return Objects.equals(imported, password)
                || MessageDigest.isEqual(password(id).toArray(), password.toArray());
    }

    /** The number is limited because one transaction deletes all of them and blocks all other requests meanwhile. */
    boolean canAddEphemeral(long id) {
        return ephemerals(id).size() < MAX_EPHEMERALS;
    }

    /** Returns the sorted paths of a session's ephemerals. The set is a live view, not a copy. */
    SortedSet<String> ephemerals(long id) {
        TreeSet<String> paths = ephemerals.get(id);
        return paths == null ? Collections.emptySortedSet() : paths;
    }

    void addEphemeral(long id, String path) {
        ephemerals.computeIfAbsent(id, key -> new TreeSet<>()).add(path);
        ephemeralCount++;
        ephemeralBytes += HeapEstimate.ephemeral(path);
    }

    void removeEphemeral(long id, String path) {
        TreeSet<String> paths = ephemerals.get(id);
        if (paths == null || !paths.remove(path)) {
            throw new IllegalStateException(
                    "Znode " + path + " is not an ephemeral of session 0x" + Long.toHexString(id));
        }
        ephemeralCount--;
        ephemeralBytes -= HeapEstimate.ephemeral(path);
        if (paths.isEmpty()) {
            ephemerals.remove(id);
        }
    }

    private static long hash(Session session) {
        long hash = Hash.mix(Hash.mix(session.id(), session.timeoutMs()), session.owner());
        Bytes imported = session.importedPassword();
        return imported == null ? hash : Hash.mix(hash, Hash.bytes(imported.toArray(), 0, imported.length()));
    }
}
