package dev.quorate.ensemble.admin;

import dev.quorate.admin.DiagnosticsResponse;
import dev.quorate.ensemble.logging.RecentLog;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Handles {@code POST /v1/diagnostics}. It does not use the loop, because a stuck loop is what a thread dump is for. */
public final class DiagnosticsRoute {
    private static final int MAX_FRAMES = 100;

    /** Free text may be a secret, so a text setting that is not listed here has its value omitted. */
    private static final Set<Setting<?>> HARMLESS_TEXTS = Set.of(
            Settings.CLIENT_PORT_ADDRESS,
            Settings.SECURE_CLIENT_PORT_ADDRESS,
            Settings.ADMIN_ADDRESS,
            Settings.METRICS_ADDRESS,
            Settings.ZONE,
            Settings.DIGEST_ALGORITHM,
            Settings.ENFORCED_SCHEMES,
            Settings.PEER_AUTH,
            Settings.PEER_TYPE,
            Settings.WORDS);

    private final Supplier<SettingValues> settings;
    private final RecentLog log;

    /** @param settings called from any thread */
    public DiagnosticsRoute(Supplier<SettingValues> settings, RecentLog log) {
        this.settings = settings;
        this.log = log;
    }

    public AdminCommands.Action describe(String unusedBody) {
        List<String> jvmOptions = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .map(DiagnosticsResponse::withoutSecret)
                .toList();
        var response = new DiagnosticsResponse(settingTexts(), jvmOptions, log.text(), threadDump());
        return new AdminCommands.Answered(new CommandResult(200, response));
    }

    private Map<String, String> settingTexts() {
        SettingValues values = settings.get();
        var texts = new TreeMap<String, String>();
        for (Setting<?> setting : Settings.all()) {
            Object value = values.get(setting);
            boolean harmless = value instanceof Number
                    || value instanceof Boolean
                    || value instanceof Enum<?>
                    || value instanceof Path
                    || HARMLESS_TEXTS.contains(setting)
                    || Objects.equals(value, SettingValues.DEFAULTS.get(setting));
            texts.put(setting.key(), harmless ? String.valueOf(value) : DiagnosticsResponse.OMITTED);
        }
        return texts;
    }

    /** It does not list the locks that each thread holds, because the JVM would pause to search the heap for them. */
    private static String threadDump() {
        var dump = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, MAX_FRAMES)) {
            dump.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
            if (thread.getLockName() != null) {
                dump.append(" on ").append(thread.getLockName());
            }
            if (thread.getLockOwnerName() != null) {
                dump.append(" owned by \"").append(thread.getLockOwnerName()).append('"');
            }
            for (StackTraceElement frame : thread.getStackTrace()) {
                dump.append("\n\tat ").append(frame);
            }
            dump.append("\n\n");
        }
        return dump.toString();
    }
}
