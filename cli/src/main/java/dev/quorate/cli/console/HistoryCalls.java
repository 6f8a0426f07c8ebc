package dev.quorate.cli.console;

import dev.quorate.cli.backup.changes.ChangePage;
import dev.quorate.cli.backup.changes.Position;
import dev.quorate.cli.backup.changes.SelectedChanges;
import dev.quorate.cli.backup.changes.Selection;
import dev.quorate.cli.backup.changes.ZnodeChange;
import dev.quorate.cli.backup.history.TreeSource;
import dev.quorate.cli.backup.restore.Undo;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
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

    private record Planned(String clusterId, Undo undo) {}

    /**
     * @param sinceMs 0 for the whole retained log
     * @param before the {@link Page#older} of the previous page; empty for the first
     * @param session empty for all sessions
     */
    record Query(String path, long sinceMs, String before, Set<ZnodeChange.Kind> kinds, String session) {}

    record Side(@Nullable Value value, List<String> acl) {}

    record Earlier(String path, long znodes, long timeMs) {}

    /** See {@link ZnodeChange}. */
    record Row(
            String id,
            String zxid,
            String firstId,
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
            @Nullable Earlier earlier) {}

    record Page(
            List<Row> changes,
            long matches,
            @Nullable String older,
            @Nullable Long logStartMs) {}

    /** @param id that of a change; empty if only the time counts */
    record Boundary(String id, long timeMs) {}

    /**
     * See {@link Selection}.
     *
     * @param session empty for all sessions
     */
    record UndoSelection(String path, Boundary first, Boundary last, String session) {}

    /** See {@link Undo.Write}. */
    record Write(
            String path,
            boolean changedSince,
            boolean missing,
            boolean data,
            boolean acl,
            Side past,
            @Nullable Side present,
            @Nullable Long lostMs) {}

    /**
     * @param plan names the plan for a {@link Confirmation}
     * @param logStartMs see {@link SelectedChanges}
     * @param counters sentences about the sequence counters
     * @param denied why subtrees were not compared
     */
    record Preview(
            String plan,
            Nearby nearby,
            @Nullable Long logStartMs,
            Undo.Account account,
            List<Write> writes,
            long counterSteps,
            List<String> counters,
            List<String> denied) {}

    /** @param include the paths of the znodes that are written although they have changed since, unless all are */
    record Confirmation(String plan, Set<String> include, boolean includeAll, String job) implements Api.Stoppable {}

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
                change.first().toString(),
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
                earlier == null ? null : new Earlier(earlier.path(), earlier.znodes(), earlier.timeMs()));
    }

    private static @Nullable Side sideOrNull(ZnodeChange.@Nullable Content content) {
        return content == null ? null : side(content);
    }

    private static Side side(ZnodeChange.Content content) {
        return new Side(
                content.data() == null ? null : Value.of(content.data(), content.dataBytes(), MAX_VALUE_BYTES),
                content.acl());
    }

    Preview preview(UndoSelection request, Feedback feedback) throws KeeperException, InterruptedException {
        Selection selection = parse(request);
        String clusterId = authorizeUndo();
        replay.lockInterruptibly();
        try {
            previewed.clear();
            var changes = SelectedChanges.read(connections.admin(), feedback, selection);
            ZooKeeper client = connections.zooKeeper();
            Undo undo = Undo.of(changes, client, feedback);
            Undo.Account forecast = undo.forecast();
            var preview = new Preview(
                    UUID.randomUUID().toString(),
                    Nearby.of(changes.surroundings()),
                    changes.logStartMs(),
                    forecast,
                    undo.listWrites(client).stream().map(HistoryCalls::write).toList(),
                    undo.counterSteps(),
                    undo.counterRemarks(),
                    connections.denials().reasons(Undo.denied(forecast)));
            previewed.put(preview.plan(), new Planned(clusterId, undo));
            return preview;
        } finally {
            replay.unlock();
        }
    }

    private static Selection parse(UndoSelection request) {
        String path = Api.path(request.path());
        if (ZnodePath.contains("/zookeeper", path)) {
            throw CliException.usage(path + " belongs to the ensemble itself, and cannot be restored");
        }
        Selection.Boundary first = parse(request.first());
        Selection.Boundary last = parse(request.last());
        if ((first.position() == null || last.position() == null)
                ? first.timeMs() > last.timeMs()
                : first.position().compareTo(last.position()) > 0) {
            throw CliException.usage("The selection ends before it starts");
        }
        return new Selection(path, first, last, request.session().isEmpty() ? null : Api.sessionId(request.session()));
    }

    private static Selection.Boundary parse(Boundary boundary) {
        return new Selection.Boundary(
                boundary.id().isEmpty() ? null : Position.parse(boundary.id()), boundary.timeMs());
    }

    private static Write write(Undo.Write write) {
        return new Write(
                write.path(),
                write.changedSince(),
                write.missing(),
                write.data(),
                write.acl(),
                side(write.past()),
                sideOrNull(write.present()),
                write.lostMs());
    }

    private String authorizeUndo() {
        List<Admin.Member> serving = connections.admin().serving();
        TreeSource.requireEqualTrees(serving, "Repair that first: see the runbook QuorateTreesDiffer");
        return authorize(serving);
    }

    /** A plan runs once, because its own writes outdate it. */
    Undo.Result undo(Confirmation request, Feedback feedback) throws KeeperException, InterruptedException {
        String clusterId = authorizeUndo();
        Planned planned = previewed.remove(request.plan());
        if (planned == null || !planned.clusterId().equals(clusterId)) {
            throw new CliException(
                    ExitCode.CONFLICT, "Nothing was restored, because the preview has expired. Check the new one");
        }
        Predicate<String> included =
                path -> request.includeAll() || request.include().contains(path);
        boolean includesAny = request.includeAll() || !request.include().isEmpty();
        return planned.undo()
                .apply(connections.zooKeeper(), includesAny ? included : null, connections.currentDenials(), feedback);
    }
}
