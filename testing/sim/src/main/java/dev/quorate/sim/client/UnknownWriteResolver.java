package dev.quorate.sim.client;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Errors;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.HistoryViolation;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.TenantModel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds in the committed log the zxids of writes whose client got no reply, and of session and TTL expirations. A
 * session's writes are logged in the order they were sent, so the earliest matching one is chosen. It also checks that
 * every answered write is in the log at its reply's zxid, and that the log holds no unrequested or duplicate write.
 */
public final class UnknownWriteResolver {
    private final Map<Long, Deque<Op>> unknown = new HashMap<>();
    /** The zxid of the session's next reply. A write of unknown outcome committed before it or never. */
    private final IdentityHashMap<Op, Long> before = new IdentityHashMap<>();
    /** Answered writes that have not been found in the log yet, by zxid. */
    private final TreeMap<Long, Op> answered = new TreeMap<>();
    /** Zxids of writes that failed for a reason that the model does not cover. */
    private final Set<Long> refused = new HashSet<>();

    private final Map<Long, Integer> owners = new HashMap<>();
    private final Map<Disk, Txn> last = new HashMap<>();
    private final TreeMap<Long, Op> placed = new TreeMap<>();

    private record Disk(int member, long incarnation) {}

    private UnknownWriteResolver(List<Op> ops) {
        Map<Long, Long> nextAnswer = new HashMap<>();
        List<Op> latestFirst = new ArrayList<>(ops);
        latestFirst.sort(Comparator.comparingLong(Op::order).reversed());
        for (Op op : latestFirst) {
            if (op.done() == null) {
                unknown.computeIfAbsent(op.session(), key -> new ArrayDeque<>()).addFirst(op);
                before.put(op, nextAnswer.getOrDefault(op.session(), Long.MAX_VALUE));
                continue;
            }
            nextAnswer.merge(op.session(), op.done().zxid(), Math::min);
            if (op.call() instanceof Call.Write && op.done().error() != Errors.SYSTEM_ERROR) {
                if (!HistoryChecker.isOrdered(op)) {
                    refused.add(op.done().zxid());
                } else if (answered.put(op.done().zxid(), op) != null) {
                    throw new HistoryViolation("Two writes have the same zxid, one of them:\n  " + op);
                }
            }
        }
    }

    /**
     * Compares the client operations with the log.
     *
     * @param ops all operations of all clients
     * @param committed the log from its first entry up to at least the last zxid that a client saw
     * @return by zxid, the committed writes of unknown outcome and the expirations of sessions and TTL znodes
     * @throws HistoryViolation if the operations contradict the log
     */
    public static SortedMap<Long, Op> resolve(List<Op> ops, List<Entry> committed) {
        return resolve(ops, Set.of(), committed);
    }

    /** @param importedSessions the sessions that the log does not create */
    static SortedMap<Long, Op> resolve(List<Op> ops, Set<Long> importedSessions, List<Entry> committed) {
        var resolver = new UnknownWriteResolver(ops);
        importedSessions.forEach(session -> resolver.owners.put(session, 0));
        return resolver.resolve(committed);
    }

    private SortedMap<Long, Op> resolve(List<Entry> committed) {
        for (Entry entry : committed) {
            Txn txn = decode(entry);
            if (isNew(txn)) {
                resolve(entry.zxid(), txn);
            }
        }
        if (!answered.isEmpty()) {
            throw new HistoryViolation("An answered write is not in the log:\n  "
                    + answered.firstEntry().getValue());
        }
        return placed;
    }

    /** A transaction takes effect only at its first occurrence, and not at all if it comes from an earlier boot. */
    private boolean isNew(Txn txn) {
        Origin origin = txn.origin();
        Disk disk = new Disk(origin.id(), origin.incarnation());
        Txn before = last.get(disk);
        boolean isNew = origin.id() == 0
                || before == null
                || origin.boot() > before.origin().boot()
                || (origin.boot() == before.origin().boot() && txn.seq() > before.seq());
        if (isNew) {
            last.put(disk, txn);
        }
        return isNew;
    }

    private void resolve(long zxid, Txn txn) {
        switch (txn.command()) {
            case Command.CreateSession create -> owners.put(zxid, txn.origin().id());
            case Command.AttachSession attach ->
                owners.computeIfPresent(
                        attach.sessionId(), (id, old) -> txn.origin().id());
            case Command.CloseSession close -> {
                Integer owner = owners.get(close.sessionId());
                boolean moved = owner != null
                        && !close.expired()
                        && owner != txn.origin().id();
                if (!moved
                        && owners.remove(close.sessionId()) != null
                        && !isAnswered(zxid, close.sessionId(), new Call.CloseSession())) {
                    placed.put(zxid, new Op(close.sessionId(), Long.MAX_VALUE, 0, new Call.CloseSession(), null));
                }
            }
            case Command.Op op -> write(zxid, txn);
            case Command.Multi multi -> write(zxid, txn);
            case Command.Bootstrap bootstrap -> {}
            case Command.SetAcl set -> write(zxid, txn);
            case Command.DeleteContainer delete ->
                placed.put(zxid, new Op(0, Long.MAX_VALUE, 0, new Call.Expire(delete.path()), null));
            case Command.TenantChange change -> placed.put(zxid, new Op(0, Long.MAX_VALUE, 0, call(change), null));
            case Command.Reconfig reconfig -> {}
            case Command.AnnounceCapacity capacity -> {}
            case Command.MigrationStep step -> {}
            case Command.RaiseLevel raise -> {}
            case Command.Joint joint -> {}
            case Command.Final done -> {}
            case Command.Abandon abandon -> {}
            case Command.Recover recover -> {}
        }
    }

    private void write(long zxid, Txn txn) {
        long session = txn.caller().sessionId();
        Call.Write write = call(txn.command());
        Integer owner = owners.get(session);
        // A write is refused if its session has moved to another member.
        boolean inForce = owner != null && owner == txn.origin().id();
        if (isAnswered(zxid, session, write) || refused.contains(zxid) || !inForce) {
            return;
        }
        Deque<Op> candidates = unknown.getOrDefault(session, new ArrayDeque<>());
        for (Op op = candidates.poll(); op != null; op = candidates.poll()) {
            if (op.call().equals(write) && zxid < before.getOrDefault(op, 0L)) {
                placed.put(zxid, op);
                return;
            }
        }
        throw new HistoryViolation(
                "Unrequested or duplicate write at 0x%x, or it was answered with another zxid: session 0x%x %s"
                        .formatted(zxid, session, write));
    }

    /** Whether a client received a reply with this zxid. If so, checks that the reply is for this write. */
    private boolean isAnswered(long zxid, long session, Call.Write write) {
        Op op = answered.remove(zxid);
        if (op != null && (op.session() != session || !op.call().equals(write))) {
            throw new HistoryViolation(
                    "At 0x%x the log holds another write (session 0x%x, %s) than the answered one:\n  %s"
                            .formatted(zxid, session, write, op));
        }
        return op != null;
    }

    static Txn decode(Entry entry) {
        try {
            return TxnCodec.decode(entry.payload());
        } catch (MalformedPacketException malformed) {
            throw new IllegalStateException("Cannot decode a committed transaction", malformed);
        }
    }

    private static Call.TenantChange call(Command.TenantChange change) {
        return switch (change) {
            case Command.SetTenant set -> new Call.SetTenant(definition(set.tenant()), set.adopt(), set.fromVersion());
            case Command.DeleteTenant delete ->
                new Call.DeleteTenant(delete.name(), delete.deleteData(), delete.fromVersion(), delete.paths());
        };
    }

    private static TenantModel.Definition definition(Tenant tenant) {
        return new TenantModel.Definition(
                tenant.name(),
                tenant.path(),
                tenant.identities().stream().map(Users::user).toList(),
                tenant.passwordHashes(),
                tenant.limits().znodes(),
                tenant.limits().bytes(),
                tenant.limits().requestsPerSecond());
    }

    private static Call.Write call(Command command) {
        if (command instanceof Command.SetAcl set) {
            return new Call.SetAcl(set.path(), Users.grants(set.acl()));
        }
        if (command instanceof Command.Multi multi) {
            List<Call.Step> steps = new ArrayList<>();
            for (Command.Op op : multi.ops()) {
                steps.add(step(op));
            }
            return new Call.Multi(steps);
        }
        return step((Command.Op) command);
    }

    private static Call.Step step(Command.Op op) {
        return switch (op) {
            case Command.Create create -> {
                CreateMode mode = create.mode();
                yield new Call.Create(
                        create.path(),
                        create.data() == null ? "" : create.data().text(),
                        mode.isEphemeral(),
                        mode.isSequential(),
                        mode.hasTtl());
            }
            case Command.SetData set ->
                new Call.SetData(
                        set.path(), set.data() == null ? "" : set.data().text(), set.version());
            case Command.Delete delete -> new Call.Delete(delete.path(), delete.version());
            case Command.CheckNotExists check -> new Call.CheckNotExists(check.path(), check.version());
            case Command.CreateIfNotExists conditional ->
                new Call.CreateIfNotExists((Call.Create) step(conditional.create()));
            case Command.RemoveRecursive remove -> new Call.RemoveRecursive(remove.path(), remove.limit());
            case Command.Check check -> new Call.Check(check.path(), check.version());
        };
    }
}
