package dev.quorate.cli.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the pages which one replay keeps are those that a replay for each would give. */
class ChangePageTest {
    private static List<ChangePage> pages(List<ZnodeChange> changes, Position before) {
        var newest = new ChangePage.Newest();
        changes.stream()
                .filter(change -> change.position().compareTo(before) < 0)
                .forEach(newest::add);
        return newest.pages(null);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10_000, 32_000})
    void keptPagesHaveNoGapAndAreBounded(int dataBytes) {
        var random = new Random(dataBytes);
        var content = new ZnodeChange.Content(new byte[dataBytes], dataBytes, List.of());
        var author = new ZnodeChange.Author("0x1", "", List.of());
        var changes = new ArrayList<ZnodeChange>();
        for (int i = 0; i < 1500; i++) {
            long zxid = random.nextInt(20) == 0 ? 1 + random.nextInt(i + 1) : i + 1; // folds arrive late
            for (int op = random.nextInt(100) == 0 ? random.nextInt(300) : 0; op >= 0; op--) {
                changes.add(new ZnodeChange(
                        new Position(zxid, changes.size()),
                        new Position(zxid, changes.size()),
                        zxid - 1,
                        0,
                        0,
                        author,
                        ZnodeChange.Kind.SET_DATA,
                        "",
                        "/" + changes.size(),
                        1,
                        true,
                        content,
                        content,
                        false,
                        null,
                        null));
            }
        }

        List<ChangePage> kept = pages(changes, new Position(Long.MAX_VALUE, 0));
        assertThat(kept).hasSizeGreaterThan(1);
        assertThat(kept.getFirst().changes())
                .isSortedAccordingTo(Comparator.comparing(ZnodeChange::position).reversed());
        assertThat(kept.stream()
                        .mapToLong(page -> 2L * dataBytes * page.changes().size())
                        .sum())
                .isLessThan(32 << 20);
        assertThat(kept.getLast().older() == null).isEqualTo(dataBytes == 0);
        for (int i = 1; i < kept.size(); i++) {
            assertThat(kept.get(i).matches()).isEqualTo(changes.size() - (long) i * ChangePage.SIZE);
            assertThat(kept.get(i))
                    .isEqualTo(pages(
                                    changes,
                                    Objects.requireNonNull(kept.get(i - 1).older()))
                            .getFirst());
        }
    }
}
