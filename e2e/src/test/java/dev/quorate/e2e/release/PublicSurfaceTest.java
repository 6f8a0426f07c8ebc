package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates {@code public-surface.txt}, the sorted list of the documented names (settings, CRD fields, metrics, flags
 * and the like), so that a diff shows each removal.
 */
@Tag("smoke")
class PublicSurfaceTest {
    private static final Path FILE = Path.of("public-surface.txt");

    @Test
    void listIsUpToDate(@TempDir Path folder) throws Exception {
        SortedSet<String> names = new TreeSet<>(DeclaredSurface.collect());
        names.addAll(ServedSurface.collect(folder));
        if (Boolean.getBoolean("quorate.update")) {
            Files.write(FILE, names);
        }
        assertThat(FILE)
                .as("run bin/regenerate. A removed name needs an upgrade step in CHANGELOG.md")
                .hasContent(String.join("\n", names));
    }
}
