package dev.quorate.sim.history;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Records the ACL of each znode by zxid, to decide which watch events a session may receive. */
final class AclHistory {
    private final Map<Long, String> users;
    private final Map<String, NavigableMap<Long, List<AclEntry>>> lists = new HashMap<>();

    /** @param users the user of each session; other sessions are anonymous */
    AclHistory(Map<Long, String> users) {
        this.users = users;
    }

    /** Sets the ACL from this zxid on. */
    void set(String path, long zxid, List<AclEntry> list) {
        lists.computeIfAbsent(path, key -> new TreeMap<>()).put(zxid, list);
    }

    /** Whether a session may be notified of the change at this zxid. A deletion uses the ACL before it. */
    boolean mayBeNotified(long session, String path, long zxid, boolean isDeletion) {
        return mayRead(session, at(path, isDeletion ? zxid - 1 : zxid));
    }

    /** Whether every ACL of the path between the two zxids allows the session to read it. */
    boolean mayReadThroughout(long session, String path, long fromZxid, long toZxid) {
        return mayRead(session, at(path, fromZxid))
                && (fromZxid >= toZxid
                        || of(path).subMap(fromZxid, false, toZxid, true).values().stream()
                                .allMatch(list -> mayRead(session, list)));
    }

    private List<AclEntry> at(String path, long zxid) {
        Map.Entry<Long, List<AclEntry>> last = of(path).floorEntry(zxid);
        return last == null ? AclEntry.OPEN : last.getValue();
    }

    private NavigableMap<Long, List<AclEntry>> of(String path) {
        return lists.getOrDefault(path, new TreeMap<>());
    }

    private boolean mayRead(long session, List<AclEntry> list) {
        return AclEntry.allows(list, users.getOrDefault(session, AclEntry.ANYONE), AclEntry.READ);
    }
}
