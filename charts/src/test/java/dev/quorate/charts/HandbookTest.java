package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keeps the handbook short. What does not fit belongs into the reference. */
class HandbookTest {
    private static final Path HANDBOOK = Path.of("../docs/handbook").normalize();
    private static final Set<String> LONG_PAGES = Set.of("production-checklist.md", "migrate.md");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#]+)");

    static List<Path> pages() throws IOException {
        try (var files = Files.walk(HANDBOOK)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageIsShort(Path page) throws IOException {
        assertThat(words(page))
                .isLessThanOrEqualTo(LONG_PAGES.contains(page.getFileName().toString()) ? 700 : 500);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageEndsWithALinkToItsDetails(Path page) throws IOException {
        String last = Files.readAllLines(page).getLast();
        assertThat(last).startsWith("Details: ");
        assertThat(LINK.matcher(last).results())
                .isNotEmpty()
                .noneMatch(
                        link -> page.resolveSibling(link.group(1)).normalize().startsWith(HANDBOOK));
    }

    @Test
    void wholeHandbookIsShort() throws IOException {
        long words = 0;
        for (Path page : pages()) {
            words += words(page);
        }
        assertThat(words).isBetween(1L, 12_000L);
    }

    /** Counts as {@code wc -w} does. */
    private static long words(Path page) throws IOException {
        return Pattern.compile("\\S+").matcher(Files.readString(page)).results().count();
    }
}
