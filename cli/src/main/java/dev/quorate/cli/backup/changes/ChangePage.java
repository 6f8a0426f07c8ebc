package dev.quorate.cli.backup.changes;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.cli.backup.history.EnsembleHistory;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.Feedback;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The newest changes of a subtree that match a filter.
 *
 * @param changes the newest first
 * @param matches the number of matching changes, including the older ones that are not on this page
 * @param olderZxid where the next page ends; null if there is none
 * @param logStartMs the time before which the member has no log, if that lies within the period; otherwise null
 */
public record ChangePage(
        List<ZnodeChange> changes,
        long matches,
        @Nullable Long olderZxid,
        @Nullable Long logStartMs) {
    static final int SIZE = 200;

    /** These bound what one replay keeps for the pages after the first. */
    private static final int MAX_KEPT_CHANGES = 100 * SIZE;

    private static final long MAX_KEPT_BYTES = 32 << 20;

    /** The newest page, and some of those that follow it. */
    public record Series(String clusterId, List<ChangePage> pages) {}

    private record Numbered(ZnodeChange change, long number) {}

    /** Keeps the newest changes: those of the first page, and as many more as fit. */
    static final class Newest {
        private static final Comparator<Numbered> ORDER = Comparator.comparingLong(
                        (Numbered each) -> each.change().zxid())
                .thenComparingLong(Numbered::number);

        private final PriorityQueue<Numbered> kept = new PriorityQueue<>(ORDER);
        private long keptBytes;
        private long count;
        private long newestDroppedZxid;

        void add(ZnodeChange change) {
            kept.add(new Numbered(change, count++));
            keptBytes += change.heapBytes();
            while (kept.size() > MAX_KEPT_CHANGES || (kept.size() > SIZE && keptBytes > MAX_KEPT_BYTES)) {
                ZnodeChange dropped = kept.remove().change();
                keptBytes -= dropped.heapBytes();
                newestDroppedZxid = Math.max(newestDroppedZxid, dropped.zxid());
            }
        }

        /** Returns the first page, and the following ones from which no change was dropped. */
        List<ChangePage> pages(@Nullable Long logStartMs) {
            List<ZnodeChange> all =
                    kept.stream().sorted(ORDER.reversed()).map(Numbered::change).toList();
            var pages = new ArrayList<ChangePage>();
            int from = 0;
            do {
                int to = Math.min(all.size(), from + SIZE);
                long nextZxid = Math.max(
                        newestDroppedZxid, to < all.size() ? all.get(to).zxid() : 0);
                // A page ends between two transactions, unless a single one exceeds it.
                while (to > from
                        && all.get(to - 1).zxid() == nextZxid
                        && all.get(from).zxid() != nextZxid) {
                    to--;
                }
                List<ZnodeChange> changes = all.subList(from, to);
                Long olderZxid = count > to ? changes.getLast().previousZxid() : null;
                pages.add(new ChangePage(changes, count - from, olderZxid, logStartMs));
                from = to;
                while (from < all.size()
                        && all.get(from).zxid() == changes.getLast().zxid()) {
                    from++;
                }
            } while (isComplete(all, from));
            return pages;
        }

        private boolean isComplete(List<ZnodeChange> all, int from) {
            return count == all.size()
                    ? from < all.size()
                    : from + SIZE <= all.size() && all.get(from + SIZE - 1).zxid() > newestDroppedZxid;
        }
    }

    /**
     * Replays a member's log.
     *
     * @param toZxid the last transaction to read; null for the present
     */
    public static Series read(
            Admin admin,
            Feedback feedback,
            String path,
            long sinceMs,
            @Nullable Long toZxid,
            Predicate<ZnodeChange> filter) {
        var newest = new Newest();
        var folder = new DeleteFolder(change -> {
            if (filter.test(change)) {
                newest.add(change);
            }
        });
        var reader = new ChangeReader(path, sinceMs, folder::add);
        String clusterId = EnsembleHistory.replay(admin, new HistoryRequest(toZxid, null, sinceMs), feedback, reader)
                .clusterId();
        folder.finish();
        return new Series(clusterId, newest.pages(reader.startTimeMs() > sinceMs ? reader.startTimeMs() : null));
    }
}
