package dev.quorate.sim.history;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides from their read and write sets whether one client operation can change the reply or the effect of another.
 * {@link HistoryReplay} uses this to limit its search.
 */
final class OpDependencies {
    private final Map<Long, Set<String>> ephemerals = new HashMap<>();
    private final IdentityHashMap<Op, Touched> touched = new IdentityHashMap<>();

    /**
     * The read and write sets of an operation. They hold paths, {@code path/*} for a child list, and {@code path/?} for
     * any sequential child. {@code path/**} stands for the removal of a subtree. Two writes that only add to or remove
     * from a child list are independent.
     */
    private record Touched(Set<String> reads, Set<String> writes) {
        void reads(String path) {
            reads.add(path);
            reads.add(path + "/*");
            reads.add(TreeModel.parentOf(path) + "/?");
            for (String top = path; !top.equals("/"); top = TreeModel.parentOf(top)) {
                reads.add(top + "/**");
            }
        }

        void createsOrDeletes(String path) {
            reads(path);
            reads.add(TreeModel.parentOf(path));
            writes.add(path);
            writes.add(TreeModel.parentOf(path) + "/*");
        }
    }

    OpDependencies(List<Op> ops) {
        for (Op op : ops) {
            addEphemerals(
                    op.session(),
                    op.call(),
                    op.done() == null ? Result.NONE : op.done().result());
        }
    }

    /** Whether one operation can change the reply or the effect of the other. */
    boolean conflict(Op one, Op other) {
        Touched first = of(one);
        Touched second = of(other);
        return !Collections.disjoint(first.writes, second.reads) || !Collections.disjoint(second.writes, first.reads);
    }

    private Touched of(Op op) {
        return touched.computeIfAbsent(op, key -> {
            Touched found = new Touched(new HashSet<>(), new HashSet<>());
            touch(key.call(), key.session(), found);
            return found;
        });
    }

    private void touch(Call call, long session, Touched found) {
        switch (call) {
            case Call.Multi multi -> {
                for (Call.Step step : multi.steps()) {
                    touch(step, session, found);
                }
            }
            case Call.CloseSession unused ->
                ephemerals.getOrDefault(session, Set.of()).forEach(found::createsOrDeletes);
            case Call.Create create -> {
                found.createsOrDeletes(create.path());
                if (create.sequential()) {
                    found.reads(TreeModel.parentOf(create.path()));
                    found.writes.add(TreeModel.parentOf(create.path()) + "/?");
                }
            }
            case Call.Delete delete -> found.createsOrDeletes(delete.path());
            case Call.Expire expire -> found.createsOrDeletes(expire.path());
            case Call.SetData set -> {
                found.reads(set.path());
                found.writes.add(set.path());
            }
            case Call.SetAcl set -> {
                found.reads(set.path());
                found.writes.add(set.path());
            }
            case Call.CheckNotExists check -> found.reads(check.path());
            case Call.CreateIfNotExists conditional -> touch(conditional.create(), session, found);
            case Call.RemoveRecursive remove -> {
                found.createsOrDeletes(remove.path());
                found.writes.add(remove.path() + "/**");
            }
            case Call.Check check -> found.reads(check.path());
            case Call.Read read -> found.reads(read.path());
            case Call.TenantChange unused -> {} // its position is always known
            case Call.Watch unused -> {}
            case Call.Sync unused -> {}
        }
    }

    /** Collects the paths of all ephemeral znodes that a session may have owned. */
    private void addEphemerals(long session, Call call, Result result) {
        if (call instanceof Call.Multi multi) {
            for (int i = 0; i < multi.steps().size(); i++) {
                Result of =
                        result instanceof Result.Steps steps ? steps.results().get(i) : Result.NONE;
                addEphemerals(session, multi.steps().get(i), of);
            }
        } else if (call instanceof Call.CreateIfNotExists conditional) {
            addEphemerals(session, conditional.create(), result);
        } else if (call instanceof Call.Create create && create.ephemeral()) {
            ephemerals
                    .computeIfAbsent(session, key -> new HashSet<>())
                    .add(result instanceof Result.Created made ? made.path() : create.path());
        }
    }
}
