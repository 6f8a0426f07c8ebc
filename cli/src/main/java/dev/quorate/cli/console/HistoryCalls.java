package dev.quorate.cli.console;

import dev.quorate.cli.backup.changes.ChangePage;
import dev.quorate.cli.backup.changes.ZnodeChange;
import dev.quorate.cli.backup.history.TreeSource;
import dev.quorate.cli.backup.restore.SubtreeRestore;
import dev.quorate.cli.backup.restore.SubtreeUndo;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;

/** The calls of the History page. They read a member's log, which bypasses ACLs, so the member demands the admin token. */
final class HistoryCalls {
    private static final int MAX_VALUE_BYTES = 32 << 10;
    private static final Duration KEPT = Duration.ofMinutes(10);

    private final Connections connections;

    /** Each replay holds a whole tree on the heap, so they take turns. */
    private final ReentrantLock replay = new ReentrantLock(true);

    // The past of one cluster id never changes, and all browsers share the console's credentials.
    private final Recent<Listing, ChangePage.Series> listed = new Recent<>(KEPT);
    private final Recent<Previewed, SubtreeUndo.Past> previewed = new Recent<>(KEPT);

    private record Listing(String path, long sinceMs, List<ZnodeChange.Kind> kinds, String session) {}

    private record Previewed(String clusterId, String path, long zxid) {}

    /**
     * @param sinceMs 0 for the whole retained log
     * @param toZxid empty for the present
     * @param session empty for all sessions
     */
    record Query(String path, long sinceMs, String toZxid, List<ZnodeChange.Kind> kinds, String session) {}

    record Side(@Nullable Value value, List<String> acl) {}

    record Row(
            String zxid,
            String undoZxid,
            long timeMs,
            ZnodeChange.Author author,
            ZnodeChange.Kind kind,
            String operation,
            String path,
            long znodes,
            @Nullable Side before,
            @Nullable Side after) {}

    record Page(
            List<Row> changes,
            long matches,
            @Nullable String olderZxid,
            @Nullable Long logStartMs) {}

    /** A subtree after the transaction {@code zxid}. */
    record Moment(String path, String zxid) {}

    record Difference(
            String path,
            boolean missing,
            boolean otherAcl,
            @Nullable Value past,
            @Nullable Value present) {}

    /** @param denied why subtrees were not compared */
    record Preview(SubtreeUndo.Counts counts, String fingerprint, List<Difference> differences, List<String> denied) {}

    /** @param fingerprint that of the {@link Preview} which the user has confirmed */
    record Undo(String path, String zxid, boolean overwrite, String fingerprint, String job) implements Api.Stoppable {}

    record Undone(long created, long overwritten) {}

    HistoryCalls(Connections connections) {
        this.connections = connections;
    }

    Page changes(Query query, Feedback feedback) throws InterruptedException {
        String path = Api.path(query.path());
        Long toZxid = query.toZxid().isEmpty() ? null : Api.zxid(query.toZxid());
        var listing = new Listing(path, query.sinceMs(), query.kinds(), query.session());
        ChangePage page = toZxid == null ? null : keptPage(listing, toZxid);
        if (page == null) {
            page = read(listing, toZxid, feedback);
        }
        return new Page(
                page.changes().stream().map(HistoryCalls::row).toList(),
                page.matches(),
                page.olderZxid() == null ? null : Units.hex(page.olderZxid()),
                page.logStartMs());
    }

    private @Nullable ChangePage keptPage(Listing listing, long toZxid) {
        ChangePage.Series series = listed.get(listing);
        if (series == null
                || !series.clusterId().equals(authorize(connections.admin().serving()))) {
            return null;
        }
        List<ChangePage> pages = series.pages();
        for (int i = 1; i < pages.size(); i++) {
            if (Objects.equals(pages.get(i - 1).olderZxid(), toZxid)) {
                return pages.get(i);
            }
        }
        return null;
    }

    private ChangePage read(Listing listing, @Nullable Long toZxid, Feedback feedback) throws InterruptedException {
        replay.lockInterruptibly();
        try {
            listed.clear();
            ChangePage.Series series = ChangePage.read(
                    connections.admin(),
                    feedback,
                    listing.path(),
                    listing.sinceMs(),
                    toZxid,
                    change -> listing.kinds().contains(change.kind())
                            && (listing.session().isEmpty()
                                    || listing.session().equals(change.author().session())));
            listed.put(listing, series);
            return series.pages().getFirst();
        } finally {
            replay.unlock();
        }
    }

    /**
     * Fails if a member no longer accepts the token, so that what was kept needs the same right as a replay.
     *
     * @return the cluster id, which tells a restored ensemble from the one before it
     */
    private String authorize(List<Admin.Member> serving) {
        Admin admin = connections.admin();
        Admin.Member member = serving.getFirst();
        Admin.read(member.endpoint(), admin.client().tenants(member.endpoint().uri(), admin.token()));
        return member.status().clusterId();
    }

    private static Row row(ZnodeChange change) {
        return new Row(
                Units.hex(change.zxid()),
                Units.hex(change.undoZxid()),
                change.timeMs(),
                change.author(),
                change.kind(),
                change.operation(),
                change.path(),
                change.znodes(),
                side(change.before()),
                side(change.after()));
    }

    private static @Nullable Side side(ZnodeChange.@Nullable Content content) {
        if (content == null) {
            return null;
        }
        return new Side(
                content.data() == null ? null : Value.of(content.data(), content.dataBytes(), MAX_VALUE_BYTES),
                content.acl());
    }

    Preview preview(Moment moment, Feedback feedback) throws KeeperException, InterruptedException {
        SubtreeUndo undo = compare(moment.path(), moment.zxid(), feedback);
        return new Preview(
                undo.counts(),
                undo.fingerprint(),
                undo.differences().stream()
                        .map(each -> new Difference(
                                each.path(),
                                each.missing(),
                                each.otherAcl(),
                                value(each.past()),
                                value(each.present())))
                        .toList(),
                connections.denials().reasons(undo.denied()));
    }

    private static @Nullable Value value(SubtreeUndo.@Nullable Data data) {
        return data == null ? null : Value.of(data.start(), data.size(), MAX_VALUE_BYTES);
    }

    Undone undo(Undo request, Feedback feedback) throws KeeperException, InterruptedException {
        SubtreeUndo undo = compare(request.path(), request.zxid(), feedback);
        SubtreeRestore.Result result =
                undo.apply(request.overwrite(), request.fingerprint(), connections.currentDenials());
        return new Undone(result.created(), result.overwritten());
    }

    private SubtreeUndo compare(String path, String zxid, Feedback feedback)
            throws KeeperException, InterruptedException {
        String top = Api.path(path);
        long at = Api.zxid(zxid);
        Admin admin = connections.admin();
        List<Admin.Member> serving = admin.serving();
        TreeSource.requireEqualTrees(serving, "Repair that first: see the runbook QuorateTreesDiffer");
        var key = new Previewed(authorize(serving), top, at);
        SubtreeUndo.Past kept = previewed.get(key);
        if (kept != null) {
            return SubtreeUndo.compare(kept, connections.zooKeeper(), feedback);
        }
        replay.lockInterruptibly();
        try {
            previewed.clear();
            SubtreeUndo.Past past = SubtreeUndo.replay(admin, feedback, top, at);
            if (past.mayBeKept()) {
                previewed.put(key, past);
            }
            return SubtreeUndo.compare(past, connections.zooKeeper(), feedback);
        } finally {
            replay.unlock();
        }
    }
}
