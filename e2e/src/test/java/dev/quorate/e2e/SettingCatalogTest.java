package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.ServerSetting;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Derives the settings that {@code spec.config} accepts from the server's declarations. {@code bin/regenerate}
 * rewrites the list.
 */
@Tag("smoke")
class SettingCatalogTest {
    private static final Path FILE = Path.of("../crds/src/main/resources/dev/quorate/crds/server-settings.json");

    /** Files, ports and addresses belong to the Pod, which the operator lays out. */
    private static final Pattern POD_LAYOUT = Pattern.compile("a path|a host name or address|.*\\(port\\)");

    /** Settings that would cut the operator off from the members, or take over what it or another field manages. */
    private static final Pattern MANAGED = Pattern.compile(
            "admin\\..*|metricsProvider\\..*|quorate\\.(peerAuth|zone)"
                    + "|reconfigEnabled|standaloneEnabled|multiAddress\\.enabled|peerType|quorumListenOnAllIPs|datadir\\.autocreate"
                    + "|ssl(?!.*\\.(protocol|enabledProtocols|ciphersuites)$).*"
                    + "|enforce\\.auth\\..*|sessionRequireClientSASLAuth|sasl\\.serverconfig|quorate\\.kerberosRealm|.*portUnification");

    @Test
    void catalogMatchesTheServersSettings() throws IOException {
        var json = new ObjectMapper();
        var lines = new ArrayList<String>();
        for (Setting<?> setting : Settings.all()) {
            if (isForUsers(setting)) {
                ObjectNode entry = json.valueToTree(entry(setting));
                if (setting.range() != null) {
                    entry.setAll(json.<ObjectNode>valueToTree(setting.range()));
                }
                lines.add("  " + entry);
            }
        }
        String text = lines.stream().sorted().collect(Collectors.joining(",\n", "[\n", "\n]\n"));
        if (Boolean.getBoolean("quorate.update")) {
            Files.writeString(FILE, text);
        }
        assertThat(FILE)
                .as("stale: run bin/regenerate, and check that users may set each new key")
                .content()
                .isEqualTo(text);
    }

    @Test
    void defaultsMatchThePatterns() {
        assertThat(Settings.all())
                .filteredOn(
                        setting -> isForUsers(setting) && !setting.defaultText().isEmpty())
                .isNotEmpty()
                .allSatisfy(setting -> assertThat(setting.defaultText()).matches(pattern(setting)));
    }

    /** A secret would be readable in the spec, in a ConfigMap and in annotations. */
    private static boolean isForUsers(Setting<?> setting) {
        return !setting.is(Setting.Trait.SECRET)
                && !POD_LAYOUT.matcher(setting.accepted()).matches()
                && !MANAGED.matcher(setting.key()).matches();
    }

    private static ServerSetting entry(Setting<?> setting) {

        return new ServerSetting(
                setting.key(),
                setting.accepted(),
                pattern(setting),
                setting.is(Setting.Trait.LIVE),
                setting.is(Setting.Trait.NEEDS_LEVEL_2) ? 2 : 1);
    }

    /** No pattern allows a line break or a backslash, which could add a line to zoo.cfg. */
    private static String pattern(Setting<?> setting) {
        String accepted = setting.accepted();
        if (setting.range() != null) {
            return "-?[0-9]{1,19}";
        }
        if (accepted.startsWith("one of ")) {
            return "(?i)" + accepted.substring("one of ".length()).replace(", ", "|");
        }
        return switch (accepted) {
            case "true or false" -> "(?i)true|false";
            case "yes; anything else means no" -> "yes|no";
            case "four-letter words separated by commas, or *" -> "\\*|[a-z]{4}( *, *[a-z]{4})*";
            default -> "(?! )[^\\p{Cntrl}\\\\]+(?<! )";
        };
    }
}
