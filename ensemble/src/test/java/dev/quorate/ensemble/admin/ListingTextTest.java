package dev.quorate.ensemble.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the four-letter words print paths. */
class ListingTextTest {
    @Test
    void pathCannotReorderOrHideItsName() {
        String path = "/a\u202etxt.exe\u2028\n";
        String shown = "/a\\u202etxt.exe\\u2028?\n";
        assertThat(ListingText.dump(false, List.of(), Map.of(1L, List.of(path)), List.of()))
                .contains(shown);
        assertThat(ListingText.watchesBySession(Map.of(1L, List.of(path)))).contains(shown);
        assertThat(ListingText.watchesByPath(Map.of(path, List.of(1L)))).contains(shown);
    }

    @Test
    void ordinaryNamesStayAsTheyAre() {
        assertThat(ListingText.oneLine("/größe/שלום/a\\b")).isEqualTo("/größe/שלום/a\\b");
    }
}
