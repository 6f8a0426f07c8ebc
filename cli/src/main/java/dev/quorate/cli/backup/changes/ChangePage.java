package dev.quorate.cli.backup.changes;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.Feedback;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The newest changes of a subtree that match a filter.
 *
 * @param changes the newest first
 * @param matches the number of matching changes, including the older ones that are not on this page
 * @param logStartMs the time before which the member has no log, if that lies within the period; otherwise null
 */
public record ChangePage(
        List<ZnodeChange> changes, long matches, @Nullable Long logStartMs) {
    static final int SIZE = 200;

    /** These bound what one replay keeps for the pages after the first. */
    private static final int MAX_KEPT_CHANGES = 100 * SIZE;

    private static final long MAX_KEPT_BYTES = 32 << 20;

    /** @param session empty for all sessions */
    public record Filter(String path, long sinceMs, Set<ZnodeChange.Kind> kinds, String session) {}

    /** The newest page, and some of those that follow it. */
    public record Series(String clusterId, List<ChangePage> pages) {}

    /** Returns the position before which the next page has the changes; null if there is none. */
    public @Nullable Position older() {
        return matches > changes.size() ? changes.getLast().position() : null;
    }

    /** Keeps the newest changes: those of the first page, and as many more as fit. */
    static final class Newest {
        private static final Comparator<ZnodeChange> ORDER = Comparator.comparing(ZnodeChange::position);

        private final PriorityQueue<ZnodeChange> kept = new PriorityQueue<>(ORDER);
        private long keptBytes;
        private long count;
        private @Nullable Position newestDropped;

        void add(ZnodeChange change) {
            count++;
            if (newestDropped != null && change.position().compareTo(newestDropped) < 0) {
                return; // a fold that arrives late would follow a gap
            }
            kept.add(change);
            keptBytes += change.heapBytes();
            while (kept.size() > MAX_KEPT_CHANGES || (kept.size() > SIZE && keptBytes > MAX_KEPT_BYTES)) {
                ZnodeChange dropped = kept.remove();
                keptBytes -= dropped.heapBytes();
                newestDropped = dropped.position();
            }
        }

        /** Returns the first page, and the following ones from which no change was dropped. */
        List<ChangePage> pages(@Nullable Long logStartMs) {
            List<ZnodeChange> all = kept.stream().sorted(ORDER.reversed()).toList();
            var pages = new ArrayList<ChangePage>();
            int from = 0;
            do {
                pages.add(
                        new ChangePage(all.subList(from, Math.min(all.size(), from + SIZE)), count - from, logStartMs));
                from += SIZE;
            } while (count == all.size() ? from < count : from + SIZE <= all.size());
            return pages;
        }
    }

    /**
     * Replays a member's log.
     *
     * @param before the {@link #older} of the previous page; null for the first
     */
    public static Series read(Admin admin, Feedback feedback, Filter filter, @Nullable Position before) {
        var newest = new Newest();
        var reader = new ChangeReader(filter.path(), filter.sinceMs(), filter.kinds(), before, change -> {
            if (filter.session().isEmpty()
                    || filter.session().equals(change.author().session())) {
                newest.add(change);
            }
        });
        // After an early end, what is still open lies after this page.
        if (reader.replay(admin, feedback, filter.sinceMs())) {
            reader.finish();
        }
        String clusterId = reader.tree().clusterId();
        return new Series(clusterId, newest.pages(reader.logStartMs() > filter.sinceMs() ? reader.logStartMs() : null));
    }
}
