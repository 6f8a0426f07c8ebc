package dev.quorate.e2e.release;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the product's public names (settings, CRD fields, metrics, flags and the like) are exactly those in
 * {@code public-surface.txt}, so that none is removed, renamed or added by accident.
 */
@Tag("smoke")
class PublicSurfaceTest {
    private static final Path LIST = Path.of("..", "public-surface.txt");

    @Test
    void productHasExactlyTheListedNames(@TempDir Path folder) throws Exception {
        SortedSet<String> actual = new TreeSet<>(DeclaredSurface.collect());
        actual.addAll(ServedSurface.collect(folder));
        List<String> listed = Files.readAllLines(LIST).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();

        String missing = String.join(
                "\n", listed.stream().filter(line -> !actual.contains(line)).toList());
        String unlisted = String.join(
                "\n", actual.stream().filter(line -> !listed.contains(line)).toList());
        assertSoftly(softly -> {
            softly.assertThat(missing)
                    .withFailMessage("Users rely on these names. Restore them:%n%s", missing)
                    .isEmpty();
            softly.assertThat(unlisted)
                    .withFailMessage("These names are new. Add them to public-surface.txt:%n%s", unlisted)
                    .isEmpty();
        });
    }
}
