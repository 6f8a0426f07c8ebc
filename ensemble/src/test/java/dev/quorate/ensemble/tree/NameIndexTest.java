package dev.quorate.ensemble.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameIndexTest {
    private final NameIndex index = new NameIndex();

    private static long key(int id) {
        byte[] name = ("n" + id).getBytes(UTF_8);
        return NameIndex.key(id % 7, name, 0, name.length);
    }

    private boolean contains(int id) {
        long[] table = index.table(key(id));
        for (int slot = NameIndex.first(table, key(id)); ; slot = NameIndex.next(table, slot)) {
            int candidate = NameIndex.candidate(table, slot, key(id));
            if (candidate == id || candidate == -2) {
                return candidate == id;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1_000, 8_192, 100_000})
    void loadedIndexCanBeSearchedAndChanged(int loaded) {
        IntStream.range(0, loaded).forEach(id -> index.append(key(id), id));
        int slices = 1;
        while (!index.hashAppended(1_000)) {
            slices++;
        }
        assertThat(slices).isBetween(loaded / 1_200, loaded / 1_000 + 1);

        IntStream.range(loaded, 2 * loaded).forEach(id -> index.add(key(id), id));
        IntStream.range(0, loaded).forEach(half -> index.remove(key(2 * half), 2 * half));
        assertThat(IntStream.range(0, 3 * loaded + 10).filter(this::contains).toArray())
                .isEqualTo(IntStream.range(0, loaded).map(half -> 2 * half + 1).toArray());
    }
}
