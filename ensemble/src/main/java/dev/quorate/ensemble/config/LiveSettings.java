package dev.quorate.ensemble.config;

import dev.quorate.ensemble.admin.SettingsCommand;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current values of the settings, and applies run-time changes to the {@linkplain Setting.Trait#LIVE live}
 * ones. Changes are not persisted: a restarted member uses its zoo.cfg. Any thread may read the values.
 */
public final class LiveSettings implements SettingsCommand.SettingsStore {
    private static final Logger LOG = LoggerFactory.getLogger(LiveSettings.class);
    private static final List<Setting<?>> LIVE = Settings.all(Setting.Trait.LIVE);

    private final Consumer<SettingValues> listener;
    private volatile Config.Live current;

    /** @param listener called after each change, on the thread that made it */
    public LiveSettings(Config.Live initial, Consumer<SettingValues> listener) {
        this.current = initial;
        this.listener = listener;
    }

    public SettingValues values() {
        return current.effective();
    }

    public <T> T get(Setting<T> setting) {
        return values().get(setting);
    }

    @Override
    public Set<String> keys() {
        return LIVE.stream().map(Setting::key).collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public SortedMap<String, String> overrides() {
        return current.given();
    }

    @Override
    public String replace(Map<String, String> settings) {
        try {
            var file = new ConfigFile(settings);
            // A setting that was not given and is not given now keeps its value, which may come from the environment.
            List<Setting<?>> given = LIVE.stream()
                    .filter(setting -> file.has(setting) || overrides().containsKey(setting.key()))
                    .toList();
            var next = new Config.Live(file.parse(given, values()), file.liveTexts());
            file.throwProblems();
            current = next;
            listener.accept(next.effective());
            LOG.info("Live settings changed to {}; the other live settings have their defaults", next.given());
            return "";
        } catch (ConfigException invalid) {
            return String.valueOf(invalid.getMessage()).replace("\n", "; ");
        }
    }
}
