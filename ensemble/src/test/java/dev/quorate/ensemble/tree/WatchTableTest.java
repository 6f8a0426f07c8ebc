package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.SessionPaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WatchTableTest {
    private final WatchTable table = new WatchTable();

    @Test
    void reconnectsThatOutrunThePurgeDoNotGrowTheTable() {
        for (int connection = 0; connection < 10; connection++) {
            table.removeSession(1);
            for (int i = 0; i < 100; i++) {
                table.add(1, "/" + connection + "/" + i, WatchTable.STANDARD);
            }
        }

        assertThat(table.summary().paths()).isEqualTo(100);
    }

    @Test
    void slicesEndWithWholeSessions() {
        for (long session = 1; session <= 3; session++) {
            table.add(session, "/b", WatchTable.STANDARD);
            table.add(session, "/a", WatchTable.STANDARD);
        }
        List<String> both = List.of("/b", "/a");

        assertThat(table.after(Long.MIN_VALUE, 3))
                .containsExactly(new SessionPaths(1, both), new SessionPaths(2, both));
        assertThat(table.after(2, 3)).containsExactly(new SessionPaths(3, both));
    }

    @Test
    void agreesWithPlainMaps() {
        var random = new Random(1);
        Map<String, Map<Long, Integer>> model = new HashMap<>();
        for (int step = 0; step < 100_000; step++) {
            long session = random.nextInt(5);
            String path = "/" + random.nextInt(6);
            int mode = random.nextBoolean() ? WatchTable.STANDARD : WatchTable.PERSISTENT;
            Map<Long, Integer> watches = model.computeIfAbsent(path, unused -> new LinkedHashMap<>());
            switch (random.nextInt(10)) {
                case 0 -> {
                    table.removeSession(session);
                    model.values().forEach(each -> each.remove(session));
                }
                case 1 -> table.purgeRemoved(2);
                case 2 -> {
                    assertThat(new ArrayList<>(table.fire(path, unused -> false)))
                            .isEqualTo(List.copyOf(watches.keySet()));
                    watches.replaceAll((unused, modes) -> modes & ~WatchTable.ONE_SHOT);
                }
                case 3, 4 -> {
                    assertThat(table.remove(session, path, mode))
                            .isEqualTo((watches.getOrDefault(session, 0) & mode) != 0);
                    watches.computeIfPresent(session, (unused, modes) -> modes & ~mode);
                }
                default -> {
                    table.add(session, path, mode);
                    watches.merge(session, mode, (before, added) -> before | added);
                }
            }
            watches.values().removeIf(modes -> modes == 0);
            assertThat(table.size())
                    .isEqualTo(model.values().stream().mapToInt(Map::size).sum());
            assertThat(table.paths(session, 10))
                    .hasSize(table.size(session))
                    .allMatch(watched -> model.getOrDefault(watched, Map.of()).containsKey(session));
        }
        for (long session = 0; session < 5; session++) {
            table.removeSession(session);
        }
        table.purgeRemoved(Integer.MAX_VALUE);

        assertThat(table.summary()).isEqualTo(new TreeListings.WatchSummary(0, 0, 0));
        assertThat(table.heapBytes()).isZero();
    }
}
