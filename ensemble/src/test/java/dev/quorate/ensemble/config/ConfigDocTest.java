package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Compares the tables in docs/reference/configuration.md with {@link Settings}. {@code bin/regenerate} rewrites
 * them.
 */
class ConfigDocTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "configuration.md");
    private static final String BEGIN = "<!-- keys -->\n";
    private static final String END = "<!-- end of keys -->\n";

    /** The table gives this sentence of a description as the default. */
    private static final String BY_MEMORY = " If unset, it follows the member's memory budget.";

    /** The settings that {@code spec.config} takes. */
    private static final Path CATALOG = Path.of("../crds/src/main/resources/dev/quorate/crds/server-settings.json");

    private static final List<Setting<?>> COMMON = List.of(
            Settings.MAX_CLIENT_CNXNS,
            Settings.JUTE_MAXBUFFER,
            Settings.MIN_SESSION_TIMEOUT_MS,
            Settings.MAX_SESSION_TIMEOUT_MS,
            Settings.WORDS,
            Settings.EXTENDED_TYPES_ENABLED,
            Settings.AUDIT_ENABLED,
            Settings.LOG_LEVEL,
            Settings.LOG_FORMAT,
            Settings.PEER_TIMEOUT_MS);

    /** @param keys a pattern for their names without {@code quorate.} */
    private record Topic(String heading, String keys) {
        boolean has(Setting<?> setting) {
            return setting.key().matches("(quorate\\.)?(" + keys + ")");
        }
    }

    /** Any other setting belongs to the first topic that has it. */
    private static final List<Topic> TOPICS = List.of(
            new Topic("Client connections", "clientPort.*|maxCnxns|handshakeTimeoutMs|networkThreads|drainMs"),
            new Topic("Storage", "(?i)data.*dir.*|snap.*|autopurge.snap.*|logRetentionMinutes|diskReserveBytes"),
            new Topic(
                    "Replication",
                    "tickTime|syncLimit|peer(KeyFile|Auth|Queue.*)|noQuorumLimitMs|readonlymode.*|onDivergence|zone"
                            + "|reconfigEnabled|dynamicConfigFile|standaloneEnabled|multiAddress.*|quorumListenOnAllIPs"),
            new Topic("Memory and flow control", ".*(Bytes|Outstanding|Queue|unapplied)Limit|slowClientTimeoutMs"),
            new Topic("Containers, TTLs and quotas", ".*container.*|enforceQuota"),
            new Topic("TLS", "ssl.*|secureClientPort.*|.*portUnification|admin.(forceHttps|needClientAuth)"),
            new Topic("Authentication and audit", "(?i).*(auth|sasl|kerberos|super).*|skipACL|auditFile"),
            new Topic("Administration and metrics", "admin.*|metricsProvider.*|slowRequestMs"),
            new Topic("Accepted without effect", "initLimit|peerType|autopurge.purgeInterval"));

    /** Writing the declared default of these keys into the file changes the behavior, so the table shows none. */
    private static final Set<Setting<?>> DIFFERENT_IF_UNSET =
            Set.of(Settings.NO_QUORUM_LIMIT_MS, Settings.SLOW_CLIENT_TIMEOUT_MS, Settings.DRAIN_MS);

    @Test
    void manualListsEverySetting() throws IOException {
        var page = Files.readString(PAGE);
        int from = page.indexOf(BEGIN) + BEGIN.length();
        int to = page.indexOf(END);
        if (Boolean.getBoolean("quorate.update")) {
            Files.writeString(PAGE, page.substring(0, from) + tables() + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).isEqualTo(tables());
        }
    }

    private static String tables() throws IOException {
        List<String> inSpec = new ObjectMapper().readTree(CATALOG.toFile()).findValuesAsText("key");
        var text = new StringBuilder(table("The ten that most people change", COMMON, inSpec));
        var rest = new ArrayList<>(Settings.all());
        rest.removeAll(COMMON);
        for (Topic topic : TOPICS) {
            text.append(table(topic.heading(), rest.stream().filter(topic::has).toList(), inSpec));
            rest.removeIf(topic::has);
        }
        assertThat(rest).as("settings that no topic of this test has").isEmpty();
        return text.toString();
    }

    /** Keys that differ in nothing but their name share a row. */
    private static String table(String heading, List<Setting<?>> settings, List<String> inSpec) {
        var keys = new LinkedHashMap<String, String>();
        for (Setting<?> setting : settings) {
            String name = "`" + setting.key() + "`" + (inSpec.contains(setting.key()) ? "" : "†");
            keys.merge(cells(setting), name, (earlier, key) -> earlier + ", " + key);
        }
        var text = new StringBuilder("\n### " + heading + "\n\n")
                .append("| Key | Values | Default | Description |\n|---|---|---|---|\n");
        keys.forEach((cells, names) -> text.append("| " + names + " | " + cells));
        return text.toString();
    }

    private static String cells(Setting<?> setting) {
        String defaultText = DIFFERENT_IF_UNSET.contains(setting) ? "" : setting.defaultText();
        if (setting.description().contains(BY_MEMORY)) {
            defaultText = "[by memory](limits.md#memory)";
        }
        return setting.accepted().replace("true or false", "boolean").replaceFirst("^a ", "") + " | "
                + defaultText + " | "
                + (setting.is(Setting.Trait.IGNORED) ? "No effect. " : "")
                + setting.description().replace(BY_MEMORY, "")
                + (setting.is(Setting.Trait.NEEDS_LEVEL_2) ? " Needs feature level 2." : "")
                + (setting.is(Setting.Trait.LIVE) ? " Can change at run time." : "") + " |\n";
    }
}
