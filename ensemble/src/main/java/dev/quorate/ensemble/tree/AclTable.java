package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Interns the ACLs in use, so that a znode stores only a number. ACLs are reference-counted. The numbers are local and
 * may differ between members.
 */
final class AclTable {
    /** The number of {@link Acl#OPEN}, which is never dropped. */
    static final int OPEN = 0;

    private static final Comparator<Acl> BY_CONTENT = Comparator.comparingInt(Acl::perms)
            .thenComparing(aclEntry -> aclEntry.identity().scheme())
            .thenComparing(aclEntry -> aclEntry.identity().id());

    /** Sorted rather than hashed, because clients could choose thousands of ACLs with the same hash code. */
    private final Map<List<Acl>, Integer> numbers = new TreeMap<>(AclTable::compare);

    private final List<Entry> entries = new ArrayList<>();
    private final List<Integer> unused = new ArrayList<>();
    private final List<Integer> idle = new ArrayList<>();
    /** Fills the place of a dropped entry, so that its ACL can be collected. */
    private final Entry vacant = new Entry(List.of());

    private long sizeBytes;
    private long releasedBytes;

    /** The identities of the last permission check. Entries do not hold them, because each would keep its own copy. */
    private @Nullable List<AuthIdentity> checkedIdentities;
    /** Increases whenever {@link #checkedIdentities} changes. */
    private long checkGeneration;

    private static final class Entry {
        private final List<Acl> acl;
        private final long hash;
        private final long bytes;
        private final boolean restrictive;
        private int references;
        /** True while the entry counts in {@link AclTable#releasedBytes}. */
        private boolean released;

        private long cachedGeneration;
        private int cachedPermissions;

        private Entry(List<Acl> acl) {
            this.acl = acl;
            this.hash = hash(acl);
            this.restrictive = (AccessControl.granted(acl, List.of()) & Acl.ALL) != Acl.ALL;
            this.bytes = acl.stream()
                    .mapToLong(aclEntry ->
                            Response.STRING_BYTES + aclEntry.identity().id().length())
                    .sum();
        }

        private static long hash(List<Acl> acl) {
            long hash = acl.size();
            for (Acl aclEntry : acl) {
                hash = Hash.mix(
                        hash + aclEntry.perms(), Hash.text(aclEntry.identity().scheme()));
                hash = Hash.mix(hash, Hash.text(aclEntry.identity().id()));
            }
            return hash;
        }
    }

    AclTable() {
        entries.add(new Entry(Acl.OPEN));
        numbers.put(Acl.OPEN, OPEN);
    }

    /** Returns what {@link #hash(int)} would, without interning the ACL. */
    static long hashOf(List<Acl> acl) {
        return Entry.hash(acl);
    }

    private static int compare(List<Acl> one, List<Acl> other) {
        int order = Integer.compare(one.size(), other.size());
        for (int i = 0; order == 0 && i < one.size(); i++) {
            order = BY_CONTENT.compare(one.get(i), other.get(i));
        }
        return order;
    }

    /** Returns the number of an ACL. A new ACL is kept only if {@link #retain} is called before {@link #dropUnused}. */
    int intern(List<Acl> acl) {
        if (acl.equals(Acl.OPEN)) {
            return OPEN;
        }
        Integer known = numbers.get(acl);
        if (known != null) {
            return known;
        }
        Entry entry = new Entry(List.copyOf(acl));
        int number = unused.isEmpty() ? entries.size() : unused.removeLast();
        if (number == entries.size()) {
            entries.add(entry);
        } else {
            entries.set(number, entry);
        }
        numbers.put(entry.acl, number);
        idle.add(number);
        return number;
    }

    List<Acl> acl(int number) {
        return entries.get(number).acl;
    }

    /** Returns the approximate size of the ACL in a reply. */
    long bytes(int number) {
        return entries.get(number).bytes;
    }

    /**
     * Returns true if the ACL grants one of the permissions. The last result is cached, because a single multi can
     * check the same long ACL thousands of times.
     */
    boolean allows(int number, int perm, List<AuthIdentity> identities) {
        if (number == OPEN) {
            return true;
        }
        Entry entry = entries.get(number);
        if (!identities.equals(checkedIdentities)) {
            checkedIdentities = identities;
            checkGeneration++;
        }
        if (entry.cachedGeneration != checkGeneration) {
            entry.cachedPermissions = AccessControl.granted(entry.acl, identities);
            entry.cachedGeneration = checkGeneration;
        }
        return (entry.cachedPermissions & perm) != 0;
    }

    /** Returns whether the ACL denies any permission to a client without an identity. */
    boolean isRestrictive(int number) {
        return entries.get(number).restrictive;
    }

    long hash(int number) {
        return entries.get(number).hash;
    }

    /** Returns the {@link HeapEstimate} of the ACLs that znodes refer to, except {@link Acl#OPEN}. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the {@link HeapEstimate} of the ACLs that lost their last reference and await {@link #dropUnused}. */
    long releasedBytes() {
        return releasedBytes;
    }

    void retain(int number) {
        Entry entry = entries.get(number);
        if (entry.references++ == 0 && number != OPEN) {
            long bytes = HeapEstimate.acl(entry.acl);
            sizeBytes += bytes;
            if (entry.released) {
                entry.released = false;
                releasedBytes -= bytes;
            }
        }
    }

    /** Drops a reference. The ACL stays until {@link #dropUnused}, so that a rollback can still find it. */
    void release(int number) {
        Entry entry = entries.get(number);
        if (--entry.references == 0 && number != OPEN) {
            long bytes = HeapEstimate.acl(entry.acl);
            sizeBytes -= bytes;
            releasedBytes += bytes;
            entry.released = true;
            idle.add(number);
        }
    }

    /** Removes the ACLs without references. */
    void dropUnused() {
        for (int i = 0; i < idle.size(); i++) {
            int number = idle.get(i);
            Entry entry = entries.get(number);
            if (entry.references == 0 && entry != vacant) {
                numbers.remove(entry.acl);
                entries.set(number, vacant);
                unused.add(number);
            }
        }
        idle.clear();
        releasedBytes = 0;
    }
}
