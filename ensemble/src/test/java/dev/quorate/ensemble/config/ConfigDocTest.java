package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Compares the table in docs/reference/configuration.md with {@link Settings}. {@code bin/regenerate} rewrites
 * it.
 */
class ConfigDocTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "configuration.md");
    private static final String BEGIN = "<!-- keys -->\n";
    private static final String END = "<!-- end of keys -->\n";

    /** Writing the declared default of these keys into the file changes the behavior, so the table shows none. */
    private static final Set<Setting<?>> DIFFERENT_IF_UNSET =
            Set.of(Settings.NO_QUORUM_LIMIT_MS, Settings.SLOW_CLIENT_TIMEOUT_MS, Settings.DRAIN_MS);

    @Test
    void manualListsEverySetting() throws IOException {
        var page = Files.readString(PAGE);
        int from = page.indexOf(BEGIN) + BEGIN.length();
        int to = page.indexOf(END);
        if (Boolean.getBoolean("quorate.update")) {
            Files.writeString(PAGE, page.substring(0, from) + table() + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).isEqualTo(table());
        }
    }

    /** Keys that differ in nothing but their name share a row. */
    private static String table() {
        var keys = new LinkedHashMap<String, String>();
        for (Setting<?> setting : Settings.all()) {
            keys.merge(cells(setting), "`" + setting.key() + "`", (earlier, key) -> earlier + ", " + key);
        }
        var text = new StringBuilder("| Key | Values | Default | Description |\n|---|---|---|---|\n");
        keys.forEach((cells, names) -> text.append("| " + names + " | " + cells));
        return text.toString();
    }

    private static String cells(Setting<?> setting) {
        String defaultText = DIFFERENT_IF_UNSET.contains(setting) ? "" : setting.defaultText();
        return setting.accepted() + " | " + defaultText + " | "
                + (setting.is(Setting.Trait.IGNORED) ? "No effect. " : "") + setting.description()
                + (setting.is(Setting.Trait.NEEDS_LEVEL_2) ? " Needs feature level 2." : "")
                + (setting.is(Setting.Trait.LIVE) ? " Can change at run time." : "") + " |\n";
    }
}
