package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.RuntimeSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** Handles {@code POST /v1/settings}, which changes the runtime settings of this member only. */
public final class SettingsCommand {
    private final SettingsStore store;

    /** The settings that can change without a restart, by zoo.cfg key. */
    public interface SettingsStore {
        /** Returns the keys of all runtime settings. Called from any thread. */
        Set<String> keys();

        /** Returns the settings that are set. The others have their defaults. Called from any thread. */
        SortedMap<String, String> overrides();

        /**
         * Sets these settings, and resets all others to their defaults. Called on the loop.
         *
         * @return an empty string on success; otherwise the validation error, and nothing has changed
         */
        String replace(Map<String, String> settings);
    }

    public SettingsCommand(SettingsStore store) {
        this.store = store;
    }

    /** Parses {@link RuntimeSettings}. The response lists the settings that are set afterward. */
    public AdminCommands.Action set(String body) {
        try {
            var request = AdminJson.readRequest(body, RuntimeSettings.class, List.copyOf(store.keys()));
            return view -> apply(request).completed();
        } catch (MalformedBodyException e) {
            return view -> CommandResult.error(400, e.getMessage()).completed();
        }
    }

    private CommandResult apply(RuntimeSettings request) {
        var error = store.replace(request.values());
        return error.isEmpty()
                ? new CommandResult(200, new RuntimeSettings(store.overrides()))
                : CommandResult.error(400, error);
    }
}
