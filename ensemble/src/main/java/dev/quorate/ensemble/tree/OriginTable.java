package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the last applied transaction of each member, so that a write that is forwarded twice is applied only once.
 */
final class OriginTable {
    private final TreeMap<Integer, OriginSeq> rows = new TreeMap<>();
    private long digest;

    /**
     * Returns true, and records the transaction, if it has not been applied yet. Transactions from an earlier boot of
     * the same disk are rejected. A new incarnation starts a new sequence. Member id 0 stands for the leader's own
     * transactions, which are never resubmitted and have no row.
     */
    boolean admit(Origin origin, long seq) {
        if (origin.id() == 0) {
            return true;
        }
        OriginSeq last = rows.get(origin.id());
        if (last != null && last.origin().incarnation() == origin.incarnation()) {
            long boot = last.origin().boot();
            if (origin.boot() < boot || (origin.boot() == boot && seq <= last.seq())) {
                return false;
            }
        }
        put(new OriginSeq(origin, seq));
        return true;
    }

    void put(OriginSeq row) {
        OriginSeq before = rows.put(row.origin().id(), row);
        digest += hash(row) - (before == null ? 0 : hash(before));
    }

    @Nullable
    OriginSeq get(int memberId) {
        return rows.get(memberId);
    }

    List<OriginSeq> all() {
        return new ArrayList<>(rows.values());
    }

    long digest() {
        return digest;
    }

    private static long hash(OriginSeq row) {
        long start = Hash.mix(
                row.origin().id() ^ row.origin().incarnation(), row.origin().boot());
        return Hash.mix(start, row.seq());
    }
}
