package dev.quorate.ensemble.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/** Logs the warnings that say that a member is less protected than it looks. No log level hides them. */
public final class SafetyLog {
    private SafetyLog() {}

    /** Call it after {@link Logging#configure}. */
    public static void warn(String warning) {
        warn(LoggerFactory.getILoggerFactory(), warning);
    }

    static void warn(ILoggerFactory loggers, String warning) {
        var log = loggers.getLogger(SafetyLog.class.getName());
        if (log instanceof Logger logback) {
            logback.setLevel(Level.WARN); // instead of the level of the root logger
        }
        log.warn("{}", warning);
    }
}
