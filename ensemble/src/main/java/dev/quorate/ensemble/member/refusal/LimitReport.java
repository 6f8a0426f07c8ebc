package dev.quorate.ensemble.member.refusal;

import dev.quorate.admin.Limit;
import dev.quorate.admin.LimitStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Collects a member's refusals and its use of the limits, for one status or one scrape. */
public final class LimitReport {
    /** @param tenant {@link RefusalCounts#NO_TENANT} for none */
    public record Key(Limit limit, String tenant) {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::tenant).thenComparing(Key::limit);
    }

    private record Use(long used, long max) {}

    private final Map<Key, Long> totals = new TreeMap<>(Key.ORDER);
    private final Map<Key, Use> refusing = new TreeMap<>(Key.ORDER);
    private final Map<Key, Use> near = new TreeMap<>(Key.ORDER);

    /** Add the refusals before the use, which supplies their limits' values. */
    public void addRefusals(List<RefusalCounts.Count> counts) {
        for (RefusalCounts.Count count : counts) {
            var key = new Key(Objects.requireNonNull(count.cause().limit()), count.tenant());
            if (count.cause().isRefusal()) {
                totals.merge(key, count.total(), Long::sum);
            }
            if (count.ageMs() < LimitStatus.RECENT_MS) {
                refusing.putIfAbsent(key, new Use(0, 0));
            }
        }
    }

    /** @param max 0 for no limit */
    public void addUse(Limit limit, String tenant, long used, long max) {
        if (max == 0) {
            return;
        }
        var key = new Key(limit, tenant);
        if (refusing.replace(key, new Use(used, max)) == null && LimitStatus.isNear(used, max)) {
            near.put(key, new Use(used, max));
        }
    }

    /** Adds the use of a limit that all tenants share. */
    public void addUse(Limit limit, long used, long max) {
        refusing.replaceAll((key, use) -> key.limit() == limit ? new Use(used, max) : use);
        if (refusing.keySet().stream().noneMatch(key -> key.limit() == limit)) {
            addUse(limit, RefusalCounts.NO_TENANT, used, max);
        }
    }

    /** Returns the refusals since the start of the process. */
    public Map<Key, Long> totals() {
        return totals;
    }

    /** Returns the limits that refuse, and then those that are near. Within each, the shared ones come first. */
    public List<LimitStatus> statuses() {
        var statuses = new ArrayList<LimitStatus>();
        refusing.forEach((key, use) -> statuses.add(status(key, use, true)));
        near.forEach((key, use) -> statuses.add(status(key, use, false)));
        return statuses.stream().limit(LimitStatus.MAX_LISTED).toList();
    }

    private static LimitStatus status(Key key, Use use, boolean refusing) {
        String tenant = key.tenant().equals(RefusalCounts.NO_TENANT) ? null : key.tenant();
        return new LimitStatus(key.limit().id(), tenant, use.used(), use.max(), refusing);
    }
}
