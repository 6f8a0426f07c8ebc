package dev.quorate.ensemble.logging;

import java.util.Locale;

/**
 * Selects the logback configuration of the server process. Both formats write one line per event to standard error.
 * If {@code -Dlogback.configurationFile} is set, that file decides the level and the format.
 */
public final class Logging {
    private static final String CONFIGURATION_PROPERTY = "logback.configurationFile";
    /** Read by the configuration files. */
    static final String LEVEL_PROPERTY = "quorate.logback.level";

    /** The lowest severity that is logged. */
    public enum Level {
        TRACE,
        DEBUG,
        INFO,
        WARN,
        ERROR
    }

    /** The format of a log line. */
    public enum Format {
        TEXT,
        JSON;

        String resource() {
            return "dev/quorate/ensemble/logging/logback-" + name().toLowerCase(Locale.ROOT) + ".xml";
        }
    }

    private Logging() {}

    /** Must be called before the first logger is created, because logback reads its configuration only once. */
    public static void configure(Level level, Format format) {
        if (System.getProperty(CONFIGURATION_PROPERTY) == null) {
            System.setProperty(CONFIGURATION_PROPERTY, format.resource());
            System.setProperty(LEVEL_PROPERTY, level.name());
        }
    }
}
