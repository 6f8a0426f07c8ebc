package dev.quorate.ensemble.config;

import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.MemberIds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the zoo.cfg of an Apache ZooKeeper server before a migration, and holds the result: which settings Quorate
 * would use, ignore or reject.
 *
 * @param dataDir null if the file sets none
 * @param dataLogDir null if the file sets none
 * @param problems what would prevent a start
 * @param settings the lines that take effect here or are needed here, without the directories and without the values of secrets
 */
public record ConfigReview(
        @Nullable Path dataDir,
        @Nullable Path dataLogDir,
        List<String> problems,
        List<String> warnings,
        List<String> ignoredKeys,
        List<String> settings) {
    /** The value of {@code jute.maxbuffer} if the file sets none. */
    public static final int DEFAULT_MAX_BUFFER_BYTES = SettingValues.DEFAULTS.get(Settings.JUTE_MAXBUFFER);

    /** The value of {@code quorate.replyBytesLimit} if the file sets none. */
    public static final int DEFAULT_REPLY_BYTES = SettingValues.DEFAULTS.get(Settings.REPLY_BYTES);

    /** Returns whether {@code quorate.replyBytesLimit} accepts this value. */
    public static boolean acceptsReplyBytes(long bytes) {
        return Settings.REPLY_BYTES.parse(Long.toString(bytes)) != null;
    }

    /**
     * Returns all lines of the file and of its dynamic configuration, without judging them. A TLS port that all
     * {@code server.N} lines share is also returned as {@code secureClientPort}.
     */
    public static Map<String, String> lines(Path path) throws ConfigException {
        var file = new ConfigFile(path, new Properties());
        var tlsPorts =
                file.servers().stream().map(ServerLine::tlsPort).distinct().toList();
        if (tlsPorts.size() == 1 && tlsPorts.getFirst() != 0 && !file.has(Settings.SECURE_CLIENT_PORT)) {
            file.set(Settings.SECURE_CLIENT_PORT.key(), tlsPorts.getFirst().toString());
        }
        return file.lines();
    }

    /** Like {@link #lines}, and adds the switches that ZooKeeper's scripts next to the file set as JVM flags. */
    public static Map<String, String> linesAndFlags(Path path) throws ConfigException {
        Map<String, String> settings = ScriptFlags.settingsInScripts(path.resolveSibling(""));
        settings.putAll(lines(path));
        return settings;
    }

    /**
     * Returns the {@code server.N} lines of the file or of its dynamic configuration, in the order of their ids.
     *
     * @throws ConfigException if the file cannot be read, or if a line is invalid
     */
    public static List<ServerLine> servers(Path path) throws ConfigException {
        var file = new ConfigFile(path, new Properties());
        List<ServerLine> servers = file.servers();
        file.rejections().keySet().forEach(file::withdraw); // the drop-in image tolerates some
        file.throwProblems();
        return servers;
    }

    /** @throws ConfigException if the file cannot be read at all */
    public static ConfigReview of(Path path) throws ConfigException {
        var file = new ConfigFile(path, new Properties());
        List<ServerLine> servers = file.servers();
        // The review does not depend on a myid file.
        int id = servers.isEmpty() ? 1 : MemberIds.number(servers.getFirst().id());
        ScriptFlags.missingSettings(file, path.resolveSibling(""))
                .forEach((script, names) -> file.warning(script + " sets " + names + ", which this check does not"
                        + " cover: copy that file next to the members' zoo.cfg, or move the settings into it"));
        List<String> problems = List.of();
        var reader = new ConfigReader(file, Map.of("QUORATE_ID", Integer.toString(id)), null);
        try {
            reader.review();
        } catch (ConfigException e) {
            problems = String.valueOf(e.getMessage()).lines().toList();
        }
        List<String> settings = Settings.all().stream()
                .filter(setting -> file.has(setting) && !setting.is(Setting.Trait.IGNORED))
                .filter(setting -> !setting.equals(Settings.DATA_DIR) && !setting.equals(Settings.DATA_LOG_DIR))
                .map(setting -> setting.key() + "=" + (setting.is(Setting.Trait.SECRET) ? "..." : file.text(setting)))
                .collect(Collectors.toCollection(ArrayList::new));
        if (reader.lacksPeerAuth()) {
            settings.add(Settings.PEER_KEY_FILE.key() + " on plain hosts, because members authenticate each other");
        }
        return new ConfigReview(
                file.has(Settings.DATA_DIR) ? file.parse(Settings.DATA_DIR) : null,
                file.has(Settings.DATA_LOG_DIR) ? file.parse(Settings.DATA_LOG_DIR) : null,
                problems,
                file.warnings(),
                file.ignoredKeys(),
                List.copyOf(settings));
    }
}
