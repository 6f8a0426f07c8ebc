package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which reads count as affected by transactions that are not applied yet. */
class UpcomingChangesTest {
    private record Logged(Caller caller, Command command) {}

    private final TestTree tree = new TestTree(3);
    private final ArrayDeque<Logged> logged = new ArrayDeque<>();

    private void log(Caller caller, Command command) {
        logged.add(new Logged(caller, command));
        tree.tree.upcoming().add(tree.zxid + logged.size(), new Txn(TestTree.ORIGIN, 0, caller, command));
    }

    private void log(Command command) {
        log(tree.caller, command);
    }

    private void applyNext() {
        Logged next = logged.remove();
        tree.apply(next.caller(), next.command());
    }

    private boolean affects(Request.Read read) {
        return tree.tree.upcoming().mayAffect(read);
    }

    private boolean affects(String path) {
        return affects(new Request.GetData(path, false));
    }

    private static Command create(String path, CreateMode mode) {
        return new Command.Create(path, null, Acl.OPEN, mode);
    }

    /** A second tree applies each transaction when the first only logs it. */
    @SeededTest(fixed = 3, from = 1)
    void unaffectedReadHasTheSameAnswerAfterAllUpcomingTransactions(Seeds seeds) {
        seeds.run(seed -> new UpcomingChangesTest().play(seed));
    }

    private void play(long seed) {
        var ahead = new TestTree(3);
        var random = new Random(seed);
        var commands = new RandomCommands(seed, ahead);
        List<Request.Read> reads = allReads();
        Map<Boolean, Integer> verdicts = new HashMap<>();
        Caller other = tree.caller;
        for (int step = 0; step < 300; step++) {
            Caller caller = random.nextBoolean() ? tree.caller : other;
            String path = "/" + (char) ('a' + random.nextInt(5));
            Command command = switch (random.nextInt(20)) {
                case 0 -> new Command.RemoveRecursive(path, 100);
                case 1 -> new Command.DeleteContainer(path);
                case 2, 3 ->
                    other.equals(tree.caller)
                            ? new Command.CreateSession(TestTree.TIMEOUT_MS)
                            : new Command.CloseSession(other.sessionId(), true);
                default -> commands.next(random);
            };
            if (command instanceof Command.CreateSession || command instanceof Command.CloseSession) {
                caller = Caller.ENSEMBLE;
                other = command instanceof Command.CreateSession
                        ? new Caller(ahead.zxid + 1, TestTree.LOCALHOST)
                        : tree.caller;
            }
            ahead.apply(caller, command);
            log(caller, command);
            while (logged.size() > random.nextInt(8)) {
                applyNext();
            }
            for (Request.Read read : reads) {
                verdicts.merge(affects(read), 1, Integer::sum);
                if (!affects(read)) {
                    assertThat(answer(tree, read))
                            .as("%s before %s", read, logged)
                            .isEqualTo(answer(ahead, read));
                }
            }
        }
        assertThat(verdicts.get(true)).isPositive().isLessThan(verdicts.get(false));
    }

    private static Object answer(TestTree from, Request.Read read) {
        Response response = from.read(read);
        return response instanceof Response.ChildrenWithStat children
                ? List.of(children.names().list(), children.stat())
                : response;
    }

    private static List<Request.Read> allReads() {
        List<String> paths = new ArrayList<>(List.of("", "/"));
        for (char first = 'a'; first <= 'e'; first++) {
            paths.add("/" + first);
            for (String below : List.of("/a", "/b", "/a/a", "/a0000000000", "/b0000000001", "0000000003")) {
                paths.add("/" + first + below);
            }
        }
        List<Request.Read> reads = new ArrayList<>(List.of(new Request.GetEphemerals("/")));
        for (String path : paths) {
            reads.add(new Request.GetChildren(path, false, true));
            reads.add(new Request.GetAcl(path));
            reads.add(new Request.GetAllChildrenNumber(path));
            reads.add(new Request.MultiRead(List.of(new Request.GetData(path, false))));
        }
        return reads;
    }

    @Test
    void writeAffectsNeitherSiblingsNorReadsAfterItIsApplied() {
        tree.create("/p");
        tree.create("/p/a");
        log(new Command.SetData("/p/a", Bytes.utf8("x"), -1));
        assertThat(List.of("/", "/p", "/p/a", "/p/b")).filteredOn(this::affects).containsExactly("/p/a");
        assertThat(affects(new Request.GetAllChildrenNumber("/"))).isFalse();

        log(create("/p/b", CreateMode.PERSISTENT));
        applyNext();
        assertThat(List.of("/", "/p", "/p/a", "/p/b")).filteredOn(this::affects).containsExactly("/p", "/p/b");
    }

    @Test
    void sequentialCreateAffectsOnlyNumberedChildrenThatAreMissing() {
        tree.create("/q");
        tree.create("/q/n", null, CreateMode.PERSISTENT_SEQUENTIAL);
        log(create("/q/n", CreateMode.PERSISTENT_SEQUENTIAL));

        assertThat(List.of("/q/n0000000000", "/q/n0000000001", "/q/lock", "/r/n0000000001"))
                .filteredOn(this::affects)
                .containsExactly("/q/n0000000001");
    }

    @Test
    void closeAffectsAnEphemeralThatWasCreatedAfterTheCloseWasLogged() {
        Caller owner = tree.session(TestTree.ORIGIN);
        log(owner, create("/e", CreateMode.EPHEMERAL));
        log(owner, new Command.CloseSession(owner.sessionId(), false));

        applyNext();

        assertThat(affects("/e")).isTrue();
    }

    @Test
    void anyWriteAffectsQuotaStatsAndNewPersistentWatches() {
        Request.Read watch = new Request.AddWatch("/", AddWatchMode.PERSISTENT_RECURSIVE);
        log(new Command.CreateSession(TestTree.TIMEOUT_MS));
        assertThat(affects(watch)).isFalse();

        log(new Command.SetData("/a/b", null, -1));

        assertThat(affects(watch)).isTrue();
        assertThat(affects("/zookeeper/quota/a/zookeeper_stats")).isTrue();
        assertThat(affects("/zookeeper/config")).isFalse();
    }

    @Test
    void reconfigAffectsTheConfigurationAndATenantChangeEverything() {
        log(new Command.Final(0, 3, 1, List.of()));
        assertThat(List.of("/a", "/zookeeper/config")).filteredOn(this::affects).containsExactly("/zookeeper/config");

        log(new Command.DeleteTenant("t", false, -1));
        assertThat(affects("/a")).isTrue();
    }

    @Test
    void tooManyPathsAffectEveryReadUntilTheyAreApplied() {
        log(new Command.Multi(IntStream.rangeClosed(0, UpcomingChanges.MAX_PATHS)
                .<Command.Op>mapToObj(i -> new Command.SetData("/" + i, null, -1))
                .toList()));
        assertThat(affects("/other")).isTrue();

        applyNext();

        assertThat(affects("/other")).isFalse();
    }
}
