package dev.quorate.ensemble.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.filter.ThresholdFilter;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    /** Changes the level while the process runs. It has no effect if another configuration file decides the level. */
    public static void changeLevel(Level level) {
        if (System.getProperty(LEVEL_PROPERTY) != null
                && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            changeLevel(context, level);
        }
    }

    static void changeLevel(LoggerContext context, Level level) {
        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(ch.qos.logback.classic.Level.toLevel(level.name()));
        root.iteratorForAppenders()
                .forEachRemaining(appender -> appender.getCopyOfAttachedFiltersList().stream()
                        .filter(ThresholdFilter.class::isInstance)
                        .forEach(filter -> ((ThresholdFilter) filter).setLevel(level.name())));
    }
}
