package dev.quorate.sim.history;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Records the ACL of each znode and the tenants by zxid, to decide which watch events a session may receive. */
final class AclHistory {
    private final Map<Long, String> users;
    private final Map<String, NavigableMap<Long, List<AclEntry>>> lists = new HashMap<>();

    private final NavigableMap<Long, TenantModel> tenants = new TreeMap<>(Map.of(Long.MIN_VALUE, TenantModel.NONE));

    /** @param users the user of each session; other sessions are anonymous */
    AclHistory(Map<Long, String> users) {
        this.users = users;
    }

    /** Sets the ACL from this zxid on. */
    void set(String path, long zxid, List<AclEntry> list) {
        lists.computeIfAbsent(path, key -> new TreeMap<>()).put(zxid, list);
    }

    /** Sets the tenants from this zxid on. */
    void setTenants(long zxid, TenantModel current) {
        tenants.put(zxid, current);
    }

    /** Whether a session may be notified of the change at this zxid. A deletion uses the ACL before it. */
    boolean mayBeNotified(long session, String path, long zxid, boolean isDeletion) {
        return mayRead(session, at(path, isDeletion ? zxid - 1 : zxid))
                && mayUseThroughout(session, path, zxid - 1, zxid - 1);
    }

    /** Whether every ACL of the path between the two zxids allows the session to read it. */
    boolean mayReadThroughout(long session, String path, long fromZxid, long toZxid) {
        return mayRead(session, at(path, fromZxid))
                && mayUseThroughout(session, path, fromZxid, Math.max(fromZxid, toZxid))
                && (fromZxid >= toZxid
                        || of(path).subMap(fromZxid, false, toZxid, true).values().stream()
                                .allMatch(list -> mayRead(session, list)));
    }

    private boolean mayUseThroughout(long session, String path, long fromZxid, long toZxid) {
        String user = users.getOrDefault(session, AclEntry.ANYONE);
        return tenants.subMap(tenants.floorKey(fromZxid), true, toZxid, true).values().stream()
                .allMatch(each -> each.mayUse(user, path));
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
