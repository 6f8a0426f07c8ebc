package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ChildNames;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatcherType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the watch limit per session, the reply size limit, and the cache of long child lists. */
class ReadLimitsTest {
    private static final int WATCHES = 10;

    private final TestTree tree = new TestTree();
    private final ReadLimits limits =
            new ReadLimits(2000, (long) WATCHES * (ReadLimits.BYTES_PER_WATCH + "/0".length()));

    private Response read(Request.Read request) {
        return tree.tree.read(request, tree.caller, limits);
    }

    private void fill() {
        for (int i = 0; i < WATCHES; i++) {
            assertFailed(read(new Request.Exists("/" + i, true)), ErrorCode.NO_NODE);
        }
    }

    @Test
    void onlyNewWatchesAreRejectedAtTheLimit() {
        fill();
        tree.create("/a");
        assertFailed(read(new Request.Exists("/x", true)), ErrorCode.SYSTEM_ERROR);
        assertFailed(read(new Request.GetData("/a", true)), ErrorCode.SYSTEM_ERROR);
        assertFailed(read(new Request.GetChildren("/a", true, false)), ErrorCode.SYSTEM_ERROR);
        assertFailed(read(new Request.AddWatch("/a", AddWatchMode.PERSISTENT)), ErrorCode.SYSTEM_ERROR);
        assertThat(tree.tree.watchCount()).isEqualTo(WATCHES);
        assertThat(read(new Request.GetData("/a", false))).isInstanceOf(Response.Data.class);
        assertFailed(read(new Request.Exists("/0", true)), ErrorCode.NO_NODE);
    }

    @Test
    void ephemeralsAreSelectedByTheirPrefix() {
        assertThat(read(new Request.GetEphemerals("/b"))).isEqualTo(new Response.Ephemerals(List.of()));
        List<String> all = List.of("/a", "/b", "/b1", "/c");
        all.forEach(path -> tree.create(path, null, CreateMode.EPHEMERAL));

        assertThat(read(new Request.GetEphemerals("/b"))).isEqualTo(new Response.Ephemerals(List.of("/b", "/b1")));
        assertThat(read(new Request.GetEphemerals(" / "))).isEqualTo(new Response.Ephemerals(all));
    }

    @Test
    void watchLimitIsPerSession() {
        fill();
        Caller other = tree.session(TestTree.ORIGIN);
        assertFailed(tree.tree.read(new Request.Exists("/x", true), other, limits), ErrorCode.NO_NODE);
    }

    @Test
    void firedAndRemovedWatchesNoLongerCount() {
        fill();
        tree.create("/3");
        assertFailed(read(new Request.Exists("/x", true)), ErrorCode.NO_NODE);
        assertFailed(read(new Request.Exists("/y", true)), ErrorCode.SYSTEM_ERROR);
        read(new Request.RemoveWatches("/4", WatcherType.ANY));
        assertFailed(read(new Request.Exists("/y", true)), ErrorCode.NO_NODE);
        tree.tree.removeWatches(tree.caller.sessionId());
        tree.delete("/3");
        fill();
    }

    @Test
    void sessionAtTheLimitCanRestoreItsWatches() {
        List<String> paths = IntStream.range(0, WATCHES).mapToObj(i -> "/" + i).toList();
        paths.forEach(tree::create);
        paths.forEach(path -> read(new Request.GetData(path, true)));
        paths.forEach(path -> read(new Request.GetChildren(path, true, false)));
        assertThat(tree.tree.watchCount()).isEqualTo(2 * WATCHES);
        tree.tree.removeWatches(tree.caller.sessionId());
        long seen = tree.tree.lastZxid();
        assertThat(read(new Request.SetWatches(seen, paths, List.of(), paths, List.of(), List.of())))
                .isEqualTo(new Response.Done());
        assertThat(tree.tree.watchCount()).isEqualTo(2 * WATCHES);
    }

    @Test
    void restoringTooManyWatchesFails() {
        List<String> paths =
                IntStream.rangeClosed(0, 2 * WATCHES).mapToObj(i -> "/" + i).toList();
        assertThat(read(new Request.SetWatches(0, List.of(), paths, List.of(), List.of(), List.of())))
                .isEqualTo(new Response.Failed(ErrorCode.SYSTEM_ERROR, new Refusal.TooManySessionWatches(true)));
    }

    @Test
    void oversizedChildListIsRejected() {
        tree.create("/p");
        for (int i = 0; i < 100; i++) {
            tree.create("/p/child-number-" + i);
        }
        assertThat(read(new Request.GetChildren("/p", false, true))).isInstanceOf(Response.ChildrenWithStat.class);
        for (int i = 100; i < 120; i++) {
            tree.create("/p/child-number-" + i);
        }
        assertFailed(read(new Request.GetChildren("/p", true, false)), ErrorCode.MARSHALLING_ERROR);
        assertThat(tree.tree.watchCount()).isZero();
    }

    @Test
    void replySizeIncludesLongIdentitiesAndPaths() {
        String id = "x".repeat(100_000);
        Response acl =
                new Response.AclResult(List.of(new Acl(Acl.READ, new AuthIdentity("digest", id))), tree.stat("/"));
        assertThat(acl.bytes()).isGreaterThan(id.length());
        assertThat(new Response.Synced("/" + id).bytes()).isGreaterThan(id.length());
        assertThat(new Response.Ephemerals(List.of("/" + id)).bytes()).isGreaterThan(id.length());
    }

    @Test
    void longChildListIsCachedUntilItChanges() {
        tree.create("/p");
        for (int i = 0; i < 1500; i++) {
            tree.create("/p/" + i);
        }
        assertThat(names("/p")).isSameAs(names("/p"));
        tree.create("/p/more");
        assertThat(names("/p").list()).hasSize(1501).contains("more");
        tree.delete("/p/7");
        assertThat(names("/p").list()).hasSize(1500).doesNotContain("7");
        tree.setData("/p", "other");
        assertThat(names("/p").list()).hasSize(1500);
    }

    private ChildNames names(String path) {
        return ((Response.Children) tree.read(new Request.GetChildren(path, false, false))).names();
    }
}
