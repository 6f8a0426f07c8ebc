package dev.quorate.e2e.release.behavior;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which differences the behavior guard lets pass. */
@Tag("smoke")
class ComparisonTest {
    private static final Additions ADDITIONS = new Additions(
            List.of("admin-field /v1/status response role"),
            List.of(
                    "admin-field /v1/status response heap.size",
                    "admin-field /v1/status response role",
                    "cli-flag quorate ls -a --all"));

    private static String problems(String command, String before, String after, String... list) {
        var each = new Case(command, command, "");
        return new Comparison("one-member", List.of(list), ADDITIONS)
                .problems(
                        Map.of(each, new Outcome().output(before + "\n").lines()),
                        Map.of(each, new Outcome().output(after + "\n").lines()));
    }

    @Test
    void printedLinesAreTheEntriesThatListADifference() {
        String[] printed = problems("quorate ls", "a", "b").lines().skip(1).toArray(String[]::new);
        assertThat(printed).endsWith("  one-member: quorate ls => - | a", "  one-member: quorate ls => + | b");
        assertThatThrownBy(() -> problems("quorate ls", "a", "b", printed)).hasMessageContaining("expected a reason");

        printed[0] = "correction: the name was wrong";
        assertThat(problems("quorate ls", "a", "b", printed)).isEmpty();
        assertThat(problems("quorate ls", "a", "c", printed)).contains("=> + | c");
        assertThat(problems("quorate ls", "a", "a", printed)).contains("match no difference");
    }

    @Test
    void onlyAnUnreleasedNameInANewPlaceNeedsNoEntry() {
        assertThat(problems("GET /", "{\"id\":1}", "{\"size\":{\"max\":2},\"id\":1}"))
                .isEmpty();
        assertThat(problems("GET /", "{\"id\":1}", "{\"id\":1,\"role\":2}")).contains("+ .role = 2");
        assertThat(problems("GET /", "{\"size\":1}", "{\"size\":2}")).contains("- .size = 1", "+ .size = 2");
        assertThat(problems("quorate ls", "a", "a\nsize = 1")).contains("+ | size = 1");
        assertThat(problems("quorate ls --all", "a", "b")).isEmpty();
        assertThat(problems("quorate tree --all", "a", "b")).isNotEmpty();
    }
}
