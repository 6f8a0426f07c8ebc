package dev.quorate.cli.console;

import dev.quorate.cli.backup.changes.ChangePage;
import dev.quorate.cli.backup.changes.Loss;
import dev.quorate.cli.backup.changes.Position;
import dev.quorate.cli.backup.changes.RecentDeletes;
import dev.quorate.cli.backup.changes.ZnodeChange;
import dev.quorate.cli.backup.history.TreeSource;
import dev.quorate.cli.backup.restore.SubtreeRestore;
import dev.quorate.cli.backup.restore.SubtreeUndo;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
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
    private final Recent<ChangePage.Filter, ChangePage.Series> listed = new Recent<>(KEPT);
    private final Recent<String, Planned> previewed = new Recent<>(KEPT);

    private record Planned(String clusterId, SubtreeUndo undo) {}

    /**
     * @param sinceMs 0 for the whole retained log
     * @param before the {@link Page#older} of the previous page; empty for the first
     * @param session empty for all sessions
     */
    record Query(String path, long sinceMs, String before, Set<ZnodeChange.Kind> kinds, String session) {}

    record Side(@Nullable Value value, List<String> acl) {}

    record Earlier(String path, long znodes, String undoZxid, long timeMs, boolean cut) {}

    /** See {@link ZnodeChange}. */
    record Row(
            String id,
            String zxid,
            String undoZxid,
            long firstTimeMs,
            long timeMs,
            ZnodeChange.Author author,
            ZnodeChange.Kind kind,
            String operation,
            String path,
            long znodes,
            boolean restorable,
            @Nullable Side before,
            @Nullable Side after,
            boolean cut,
            boolean slow,
            @Nullable Earlier earlier,
            @Nullable String otherSession) {}

    record Page(
            List<Row> changes,
            long matches,
            @Nullable String older,
            @Nullable Long logStartMs) {}

    /** The undo of one row. See {@link Loss#read}. */
    record RowChoice(String id, String session, long fromMs, boolean withEarlier) {}

    /** A subtree after the transaction {@code zxid}, which a change at {@code timeMs} follows. */
    record Moment(String path, String zxid, long timeMs) {}

    /** See {@link SubtreeUndo.Write}. */
    record Write(
            String path,
            boolean missing,
            boolean data,
            boolean acl,
            Side past,
            @Nullable Side present,
            @Nullable Long lostMs) {}

    /**
     * @param plan names the plan for an {@link Undo}
     * @param change the row as the preview has found it; null for a {@link Moment}
     * @param justDeleted the znodes that the subtree of a {@link Moment} lost in the minute before it
     * @param counters sentences about the sequence counters
     * @param denied why subtrees were not compared
     */
    record Preview(
            String plan,
            @Nullable Row change,
            long justDeleted,
            SubtreeUndo.Counts counts,
            List<Write> writes,
            List<String> counters,
            List<String> denied) {}

    record Undo(String plan, boolean overwrite, String job) implements Api.Stoppable {}

    /** @param remarks what the undo has left as it is */
    record Undone(long created, long overwritten, List<String> remarks) {}

    HistoryCalls(Connections connections) {
        this.connections = connections;
    }

    Page changes(Query query, Feedback feedback) throws InterruptedException {
        var filter = new ChangePage.Filter(Api.path(query.path()), query.sinceMs(), query.kinds(), query.session());
        Position before = query.before().isEmpty() ? null : Position.parse(query.before());
        ChangePage page = before == null ? null : keptPage(filter, before);
        if (page == null) {
            page = read(filter, before, feedback);
        }
        return new Page(
                page.changes().stream().map(HistoryCalls::row).toList(),
                page.matches(),
                Objects.toString(page.older(), null),
                page.logStartMs());
    }

    private @Nullable ChangePage keptPage(ChangePage.Filter filter, Position before) {
        ChangePage.Series series = listed.get(filter);
        if (series == null
                || !series.clusterId().equals(authorize(connections.admin().serving()))) {
            return null;
        }
        List<ChangePage> pages = series.pages();
        for (int i = 1; i < pages.size(); i++) {
            if (before.equals(pages.get(i - 1).older())) {
                return pages.get(i);
            }
        }
        return null;
    }

    private ChangePage read(ChangePage.Filter filter, @Nullable Position before, Feedback feedback)
            throws InterruptedException {
        replay.lockInterruptibly();
        try {
            listed.clear();
            ChangePage.Series series = ChangePage.read(connections.admin(), feedback, filter, before);
            listed.put(filter, series);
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
        ZnodeChange.Earlier earlier = change.earlier();
        return new Row(
                change.position().toString(),
                Units.hex(change.position().zxid()),
                Units.hex(change.undoZxid()),
                change.firstTimeMs(),
                change.timeMs(),
                change.author(),
                change.kind(),
                change.operation(),
                change.path(),
                change.znodes(),
                change.restorable(),
                sideOrNull(change.before()),
                sideOrNull(change.after()),
                change.cut(),
                change.isSlow(),
                earlier == null
                        ? null
                        : new Earlier(
                                earlier.path(),
                                earlier.znodes(),
                                Units.hex(earlier.undoZxid()),
                                earlier.timeMs(),
                                earlier.cut()),
                change.otherSession());
    }

    private static @Nullable Side sideOrNull(ZnodeChange.@Nullable Content content) {
        return content == null ? null : side(content);
    }

    private static Side side(ZnodeChange.Content content) {
        return new Side(
                content.data() == null ? null : Value.of(content.data(), content.dataBytes(), MAX_VALUE_BYTES),
                content.acl());
    }

    Preview previewRow(RowChoice choice, Feedback feedback) throws KeeperException, InterruptedException {
        Position position = Position.parse(choice.id());
        long session = Api.sessionId(choice.session());
        return preview(() -> {
            Loss loss =
                    Loss.read(connections.admin(), feedback, position, session, choice.fromMs(), choice.withEarlier());
            return new Found(SubtreeUndo.of(loss, connections.zooKeeper(), feedback), row(loss.change()), 0);
        });
    }

    Preview previewSubtree(Moment moment, Feedback feedback) throws KeeperException, InterruptedException {
        String top = Api.path(moment.path());
        long zxid = Api.zxid(moment.zxid());
        return preview(() -> {
            var past = RecentDeletes.read(connections.admin(), feedback, top, zxid, moment.timeMs());
            return new Found(SubtreeUndo.of(past.tree(), top, connections.zooKeeper(), feedback), null, past.znodes());
        });
    }

    private record Found(SubtreeUndo undo, @Nullable Row change, long justDeleted) {}

    private interface Search {
        Found run() throws KeeperException, InterruptedException;
    }

    private Preview preview(Search search) throws KeeperException, InterruptedException {
        String clusterId = authorizeUndo();
        String plan = UUID.randomUUID().toString();
        Found found;
        replay.lockInterruptibly();
        try {
            previewed.clear();
            found = search.run();
            previewed.put(plan, new Planned(clusterId, found.undo()));
        } finally {
            replay.unlock();
        }
        SubtreeUndo undo = found.undo();
        return new Preview(
                plan,
                found.change(),
                found.justDeleted(),
                undo.counts(),
                undo.writes().stream()
                        .map(each -> new Write(
                                each.path(),
                                each.missing(),
                                each.data(),
                                each.acl(),
                                side(each.past()),
                                sideOrNull(each.present()),
                                each.lostMs()))
                        .toList(),
                undo.counterRemarks(),
                connections.denials().reasons(undo.denied()));
    }

    private String authorizeUndo() {
        List<Admin.Member> serving = connections.admin().serving();
        TreeSource.requireEqualTrees(serving, "Repair that first: see the runbook QuorateTreesDiffer");
        return authorize(serving);
    }

    /** A plan runs once, because its own writes outdate it. */
    Undone undo(Undo request, Feedback feedback) throws KeeperException, InterruptedException {
        String clusterId = authorizeUndo();
        Planned planned = previewed.remove(request.plan());
        if (planned == null || !planned.clusterId().equals(clusterId)) {
            throw new CliException(
                    ExitCode.CONFLICT, "Nothing was restored, because the preview has expired. Check the new one");
        }
        SubtreeUndo undo = planned.undo();
        SubtreeRestore.Result result =
                undo.apply(connections.zooKeeper(), request.overwrite(), connections.currentDenials(), feedback);
        var remarks = new ArrayList<String>();
        long createdByOthers = undo.counts().missing() - result.created();
        if (createdByOthers > 0) {
            remarks.add("The undo has kept " + Units.count(createdByOthers, "znode")
                    + " that another client created after the preview");
        }
        result.describeCountersSkipped().ifPresent(remarks::add);
        return new Undone(result.created(), result.overwritten(), remarks);
    }
}
