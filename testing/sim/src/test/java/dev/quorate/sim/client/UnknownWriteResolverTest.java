package dev.quorate.sim.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.HistoryViolation;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes with an unknown outcome are resolved from the committed log. */
class UnknownWriteResolverTest {
    private static final Origin FIRST = new Origin(1, 11, 1);
    private static final Origin SECOND = new Origin(2, 22, 1);
    private static final long SESSION = 1;
    private static final long READER = 2;

    private final List<Op> ops = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private long order;

    @BeforeEach
    void createTwoSessionsAndAZnode() {
        append(FIRST, 0, new Command.CreateSession(4_000));
        append(SECOND, 0, new Command.CreateSession(4_000));
        append(FIRST, SESSION, create("/a", "v0"));
        done(SESSION, 3, 0, new Call.Create("/a", "v0", false, false), new Result.Created("/a"));
    }

    @Test
    void findsTheZxidsOfUnknownWrites() {
        Op lost = unknown(SESSION, set("never"));
        Op kept = unknown(SESSION, set("v1"));
        append(FIRST, SESSION, setData("v1"));
        read(4, "v1", 4, 1);
        assertThat(settled()).hasSize(1).containsEntry(4L, kept).doesNotContainValue(lost);
        check();
    }

    /** The session received a reply after the first write and before the log entry, which rules that write out. */
    @Test
    void choosesTheIdenticalWriteThatCanStillCommit() {
        Op given = unknown(SESSION, set("v1"));
        done(SESSION, 3, 10, new Call.Sync("/a"), Result.NONE);
        Op meant = unknown(SESSION, set("v1"));
        append(FIRST, SESSION, setData("v1"));
        assertThat(settled()).containsEntry(4L, meant).doesNotContainValue(given);
        check();
    }

    @Test
    void answeredWriteMustBeInTheLog() {
        done(SESSION, 4, 0, set("v1"), stated(4, 1));
        refused("An answered write is not in the log");
        append(FIRST, SESSION, setData("v2"));
        refused("the log holds another write");
    }

    @Test
    void answeredWriteMustHaveTheZxidOfItsReply() {
        append(FIRST, SESSION, setData("v1"));
        done(SESSION, 5, 0, set("v1"), stated(5, 1));
        refused("it was answered with another zxid");
    }

    @Test
    void unknownWriteCommitsAtMostOnce() {
        unknown(SESSION, set("v1"));
        append(FIRST, SESSION, setData("v1"));
        check();
        append(FIRST, SESSION, setData("v1"));
        refused("duplicate write");
    }

    @Test
    void duplicateForwardTakesEffectOnce() {
        unknown(SESSION, set("v1"));
        append(FIRST, SESSION, setData("v1"));
        Entry again = log.getLast();
        log.add(new Entry(again.zxid() + 1, 0, again.payload()));
        read(5, "v1", 4, 1);
        check();
    }

    @Test
    void writeAtTheOldMemberOfAMovedSessionHasNoEffect() {
        unknown(SESSION, set("v1"));
        append(SECOND, 0, new Command.AttachSession(SESSION, Bytes.EMPTY));
        append(FIRST, SESSION, setData("v1"));
        read(5, "v0", 3, 0);
        assertThat(settled()).isEmpty();
        check();
    }

    @Test
    void writePrecedesTheNextWriteOfItsSession() {
        unknown(SESSION, set("v1"));
        append(FIRST, SESSION, setData("v2"));
        done(SESSION, 4, 0, set("v2"), stated(4, 1));
        append(FIRST, SESSION, setData("v1"));
        refused("Unrequested");
    }

    @Test
    void readThatMissesAResolvedWriteIsRejected() {
        unknown(SESSION, set("v1"));
        append(FIRST, SESSION, setData("v1"));
        read(4, "v0", 3, 0);
        assertThatThrownBy(this::check)
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining("The model at 0x4 answers");
    }

    @Test
    void staleReadAfterSyncIsRejected() {
        append(FIRST, SESSION, setData("v1"));
        done(SESSION, 4, 0, set("v1"), stated(4, 1));
        done(READER, 3, 10, new Call.Sync("/a"), Result.NONE);
        read(3, "v0", 3, 0);
        assertThatThrownBy(this::check)
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining("A sync returned a stale zxid");
    }

    private void refused(String why) {
        assertThatThrownBy(this::settled).isInstanceOf(HistoryViolation.class).hasMessageContaining(why);
    }

    private SortedMap<Long, Op> settled() {
        return UnknownWriteResolver.resolve(ops, log);
    }

    private void check() {
        HistoryChecker.check(ops, List.of(), List.of(), settled(), Map.of());
    }

    /** Uses the position in the log as the zxid. */
    private void append(Origin origin, long session, Command command) {
        long zxid = log.size() + 1L;
        log.add(new Entry(zxid, 0, TxnCodec.encode(new Txn(origin, zxid, new Caller(session, List.of()), command))));
    }

    private void done(long session, long zxid, long atNs, Call call, Result result) {
        ops.add(new Op(session, order++, atNs, call, new Op.Done(atNs + 1, zxid, 0, result)));
    }

    private Op unknown(long session, Call call) {
        var op = new Op(session, order++, 2, call, null);
        ops.add(op);
        return op;
    }

    private void read(long zxid, String data, long mzxid, int version) {
        done(
                READER,
                zxid,
                20,
                new Call.GetData("/a", false),
                new Result.Data(data, new Result.NodeStat(3, mzxid, version, 0, 0)));
    }

    private static Result stated(long zxid, int version) {
        return new Result.Stated(new Result.NodeStat(3, zxid, version, 0, 0));
    }

    private static Call set(String data) {
        return new Call.SetData("/a", data, -1);
    }

    private static Command create(String path, String data) {
        return new Command.Create(path, Bytes.utf8(data), Acl.OPEN, CreateMode.PERSISTENT);
    }

    private static Command setData(String data) {
        return new Command.SetData("/a", Bytes.utf8(data), -1);
    }
}
