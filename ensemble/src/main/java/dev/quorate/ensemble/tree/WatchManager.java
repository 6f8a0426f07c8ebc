package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.EventType;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantReserve;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.tree.model.WatchSink;
import dev.quorate.ensemble.tree.model.WatcherType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Manages this member's watches and fires their events. Data and existence watches are in one table, and child watches
 * in another. A persistent watch is in both, and a recursive watch in the data table. A transaction's changes are
 * collected and fire only once it has succeeded.
 */
final class WatchManager {
    /**
     * A session whose watches count at most this much is exempt from the member's limit, so that a few large sessions
     * cannot lock out all others. The connection limit bounds the total of the exempt watches.
     */
    static final int SMALL_SESSION_BYTES = 2 << 10;

    private final WatchSink sink;
    private final WatchTable data = new WatchTable();
    private final WatchTable child = new WatchTable();
    private final Map<Long, List<AuthIdentity>> identities = new HashMap<>();
    private final List<Change> changes = new ArrayList<>();
    private Tenants tenants = Tenants.NONE;

    /** By the name of each of {@link #tenants}. */
    private final Map<String, WatchTable.Group> groups = new HashMap<>();

    /** The last zxid that a session had seen when it restored watches on hidden paths, before its login. */
    private final Map<Long, Long> uncheckedSinceZxid = new HashMap<>();

    /** A change that may trigger watches. The parent is set only for creation and deletion. */
    private record Change(EventType type, String path, List<Acl> acl, String parent, List<Acl> parentAcl) {}

    WatchManager(WatchSink sink) {
        this.sink = sink;
    }

    WatchTable dataWatches() {
        return data;
    }

    WatchTable childWatches() {
        return child;
    }

    int size() {
        return data.size() + child.size();
    }

    /** Returns the number of watches of a tenant's clients, counted as in {@link #size}. */
    long count(Tenant tenant) {
        return Objects.requireNonNull(groups.get(tenant.name())).size();
    }

    void setTenants(Tenants current) {
        tenants = current;
        groups.clear();
        current.all().forEach(tenant -> groups.put(tenant.name(), new WatchTable.Group()));
        identities.forEach(this::assignGroup);
    }

    private void assignGroup(long session, List<AuthIdentity> sessionIdentities) {
        if (tenants.version() != 0) {
            Tenant tenant = Confinement.of(tenants, sessionIdentities).tenant();
            WatchTable.Group group = tenant == null ? null : groups.get(tenant.name());
            data.setGroup(session, group);
            child.setGroup(session, group);
        }
    }

    /** If this is false, changes need not be reported. */
    boolean hasWatches() {
        return data.size() + child.size() > 0;
    }

    void onCreated(String path, List<Acl> acl, String parent, List<Acl> parentAcl) {
        changes.add(new Change(EventType.CREATED, path, acl, parent, parentAcl));
    }

    void onDeleted(String path, List<Acl> acl, String parent, List<Acl> parentAcl) {
        changes.add(new Change(EventType.DELETED, path, acl, parent, parentAcl));
    }

    void onDataChanged(String path, List<Acl> acl) {
        changes.add(new Change(EventType.DATA_CHANGED, path, acl, "", List.of()));
    }

    /** Called when the transaction is rolled back. */
    void discardChanges() {
        changes.clear();
    }

    /** Fires the watches for the changes of a successful transaction, in order. */
    void fireChanges(long zxid) {
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            Set<Long> seen = fire(data, change.path());
            deliver(seen, Set.of(), change.type(), change.path(), zxid, change.acl());
            if (change.type() == EventType.DELETED) {
                deliver(fire(child, change.path()), seen, EventType.DELETED, change.path(), zxid, change.acl());
            }
            if (change.type() != EventType.DATA_CHANGED) {
                deliver(
                        fire(child, change.parent()),
                        Set.of(),
                        EventType.CHILDREN_CHANGED,
                        change.parent(),
                        zxid,
                        change.parentAcl());
            }
        }
        changes.clear();
    }

    private Set<Long> fire(WatchTable table, String path) {
        return table.fire(path, session -> isHidden(session, path));
    }

    /** Fires an event that a session missed while it was disconnected. Its zxid is -1, as in ZooKeeper. */
    void fireMissed(long session, EventType type, String path) {
        sink.onEvent(new WatchEvent(session, type, path, -1));
    }

    /** Returns true if the limits allow a watch on this path. A path that the session already watches is free. */
    boolean canAdd(long session, String path, ReadLimits limits) {
        long sessionBytes = data.bytes(session) + child.bytes(session) + ReadLimits.BYTES_PER_WATCH + path.length();
        long memberBytes = heapBytes() + ReadLimits.HEAP_BYTES_PER_WATCH + path.length();
        boolean fitsMember = sessionBytes <= SMALL_SESSION_BYTES || memberBytes <= limits.maxMemberWatchBytes();
        return (sessionBytes <= limits.maxWatchBytes() && fitsMember) || contains(session, path, WatcherType.ANY);
    }

    /** Whether a further watch of this session would take from the reserve of the other tenants. */
    boolean takesReserve(long session, Tenant tenant, ReadLimits limits) {
        return TenantReserve.applies(tenants)
                && !TenantReserve.admits(
                        Objects.requireNonNull(groups.get(tenant.name())).heapBytes(),
                        heapBytes(),
                        limits.maxMemberWatchBytes())
                && data.bytes(session) + child.bytes(session) >= SMALL_SESSION_BYTES;
    }

    /**
     * Returns true if the watches restored after a reconnect are within the limit. The limit is doubled here: a path
     * with a data and a child watch was admitted once but counts twice, and a session at the limit must be able to
     * reconnect. The member's limit is raised by a quarter, so that restoring watches wins over setting new ones.
     */
    boolean isWithinRestoreLimit(long session, ReadLimits limits) {
        long sessionBytes = data.bytes(session) + child.bytes(session);
        boolean fitsMember = sessionBytes <= SMALL_SESSION_BYTES
                || heapBytes() - limits.maxMemberWatchBytes() <= limits.maxMemberWatchBytes() / 4;
        return sessionBytes <= 2 * limits.maxWatchBytes() && fitsMember;
    }

    /** Says which of the two limits has refused a watch: the one that leaves less space for its path. */
    Refusal refusal(long session, ReadLimits limits, boolean restored) {
        long sessionBytes = data.bytes(session) + child.bytes(session);
        long sessionFree = limits.maxWatchBytes() - sessionBytes - ReadLimits.BYTES_PER_WATCH;
        long memberFree = limits.maxMemberWatchBytes() - heapBytes() - ReadLimits.HEAP_BYTES_PER_WATCH;
        boolean bySession = restored ? sessionBytes > 2 * limits.maxWatchBytes() : sessionFree <= memberFree;
        return bySession ? new Refusal.TooManySessionWatches(restored) : new Refusal.TooManyWatches(restored);
    }

    long heapBytes() {
        return data.heapBytes() + child.heapBytes();
    }

    void watchData(Caller caller, String path) {
        add(data, caller, path, WatchTable.STANDARD);
    }

    void watchChildren(Caller caller, String path) {
        add(child, caller, path, WatchTable.STANDARD);
    }

    /** Restores a data or existence watch without checking whether it has missed an event. */
    void watchDataUnchecked(Caller caller, String path, boolean isPresent) {
        add(data, caller, path, isPresent ? WatchTable.UNCHECKED_PRESENT : WatchTable.UNCHECKED_ABSENT);
    }

    void watchChildrenUnchecked(Caller caller, String path) {
        add(child, caller, path, WatchTable.UNCHECKED_PRESENT);
    }

    /** Lets {@link #takeUnchecked} return the session's unchecked watches. */
    void checkAfterLogin(long session, long seenZxid) {
        uncheckedSinceZxid.merge(session, seenZxid, Math::min);
    }

    /** Removes a session's unchecked watches, and returns the request that restores them, or null. */
    Request.@Nullable SetWatches takeUnchecked(long session) {
        Long seenZxid = uncheckedSinceZxid.remove(session);
        return seenZxid == null
                ? null
                : new Request.SetWatches(
                        seenZxid,
                        data.removeAll(session, WatchTable.UNCHECKED_PRESENT),
                        data.removeAll(session, WatchTable.UNCHECKED_ABSENT),
                        child.removeAll(session, WatchTable.UNCHECKED_PRESENT),
                        List.of(),
                        List.of());
    }

    void watchPersistently(Caller caller, String path, AddWatchMode mode) {
        switch (mode) {
            case PERSISTENT -> {
                add(data, caller, path, WatchTable.PERSISTENT);
                add(child, caller, path, WatchTable.PERSISTENT);
            }
            case PERSISTENT_RECURSIVE -> add(data, caller, path, WatchTable.RECURSIVE);
        }
    }

    boolean contains(long session, String path, WatcherType type) {
        return switch (type) {
            case CHILDREN -> child.contains(session, path, WatchTable.ONE_SHOT);
            case DATA -> data.contains(session, path, WatchTable.ONE_SHOT);
            case PERSISTENT -> data.contains(session, path, WatchTable.PERSISTENT);
            case PERSISTENT_RECURSIVE -> data.contains(session, path, WatchTable.RECURSIVE);
            case ANY -> data.contains(session, path, WatchTable.ANY) || child.contains(session, path, WatchTable.ANY);
        };
    }

    /** Returns true if such a watch existed. */
    boolean remove(long session, String path, WatcherType type) {
        return switch (type) {
            case CHILDREN -> child.remove(session, path, WatchTable.ONE_SHOT);
            case DATA -> data.remove(session, path, WatchTable.ONE_SHOT);
            case PERSISTENT -> removeBoth(session, path, WatchTable.PERSISTENT);
            case PERSISTENT_RECURSIVE -> data.remove(session, path, WatchTable.RECURSIVE);
            case ANY -> removeBoth(session, path, WatchTable.ANY);
        };
    }

    void removeSession(long session) {
        data.removeSession(session);
        child.removeSession(session);
        identities.remove(session);
        uncheckedSinceZxid.remove(session);
    }

    /** Frees some of the inactive watches of removed sessions. Returns whether more are left. */
    boolean purgeRemoved(int atMost) {
        data.purgeRemoved(atMost);
        child.purgeRemoved(atMost);
        return data.hasRemoved() || child.hasRemoved();
    }

    /** Updates a session's identities. They are tracked only for sessions that have set a watch. */
    void updateIdentities(Caller caller) {
        if (identities.containsKey(caller.sessionId())) {
            identities.put(caller.sessionId(), caller.identities());
            assignGroup(caller.sessionId(), caller.identities());
        }
    }

    private boolean removeBoth(long session, String path, int modes) {
        boolean ofData = data.remove(session, path, modes);
        boolean ofChildren = child.remove(session, path, modes);
        return ofData || ofChildren;
    }

    private void add(WatchTable table, Caller caller, String path, int mode) {
        identities.put(caller.sessionId(), caller.identities());
        table.add(caller.sessionId(), path, mode);
        assignGroup(caller.sessionId(), caller.identities());
    }

    private void deliver(Set<Long> sessions, Set<Long> except, EventType type, String path, long zxid, List<Acl> acl) {
        for (long session : sessions) {
            if (!except.contains(session) && mayRead(session, acl)) {
                sink.onEvent(new WatchEvent(session, type, path, zxid));
            }
        }
    }

    private boolean isHidden(long session, String path) {
        return tenants.version() != 0
                && !Confinement.of(tenants, identities.getOrDefault(session, List.of()))
                        .mayRead(path);
    }

    private boolean mayRead(long session, List<Acl> acl) {
        return acl.equals(Acl.OPEN)
                || AccessControl.isAllowed(acl, Acl.READ, identities.getOrDefault(session, List.of()));
    }
}
