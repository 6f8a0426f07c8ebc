package dev.quorate.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.backup.format.BackupHeader;
import dev.quorate.cli.backup.store.BackupStore;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the order of backups, by which a prune keeps the newest. */
class CatalogTest {
    private static final long NOW_MS = 1000;

    /** Each backup is its zxid, the time of its tree, and the time at which it was written. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "right clocks,                1, 100,  100,  2, 200, 200",
        "leader was ahead,            1, 9000, 100,  2, 200, 200",
        "leader and tool were ahead,  1, 9000000, 9000000, 2, 200, 200",
        "leader is behind,            1, 100,  100,  2, 5,   200",
        "earlier point taken later,   1, 100,  300,  2, 200, 200",
        "recreated; this host behind, 9, 100,  100,  2, 1200, 1200",
        "ensemble was created again,  9, 100,  100,  2, 200, 200"
    })
    void newerTreeComesLast(
            String name, long zxid, long timeMs, long createdMs, long newZxid, long newTimeMs, long newCreatedMs) {
        Catalog.Listed older = backup(zxid, timeMs, createdMs);
        Catalog.Listed newer = backup(newZxid, newTimeMs, newCreatedMs);

        assertThat(Catalog.oldestFirst(List.of(newer, older), NOW_MS)).containsExactly(older, newer);
    }

    private static Catalog.Listed backup(long zxid, long timeMs, long createdMs) {
        return new Catalog.Listed(
                new BackupStore.Item(zxid + ".qbk", 1),
                new BackupHeader(false, 1, zxid, timeMs, createdMs, 0, 0, 0, "cluster"));
    }
}
