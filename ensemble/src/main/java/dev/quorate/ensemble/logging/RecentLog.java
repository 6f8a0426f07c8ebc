package dev.quorate.ensemble.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the process's most recent log lines in memory, so that a bug report has them wherever the log goes. */
public final class RecentLog extends AppenderBase<ILoggingEvent> {
    private static final int MAX_CHARS = 256 << 10;
    private static final int MAX_LINE_CHARS = 8 << 10;
    private static final RecentLog OF_PROCESS = new RecentLog();

    /** Guarded by {@code this}, as is {@link #chars}. */
    private final Deque<String> lines = new ArrayDeque<>();

    private int chars;

    private RecentLog() {}

    /** Starts to keep the lines, unless it has already. Call it after {@link Logging#queueOutputs}. */
    public static RecentLog attach() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            OF_PROCESS.start();
            context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(OF_PROCESS);
        }
        return OF_PROCESS;
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        // The debug output of libraries may quote packets.
        if (!event.getLevel().isGreaterOrEqual(Level.INFO)) {
            return;
        }
        String logger = event.getLoggerName();
        String text = event.getInstant() + " " + event.getLevel() + " [" + event.getThreadName() + "] "
                + logger.substring(logger.lastIndexOf('.') + 1) + ": " + event.getFormattedMessage()
                + (event.getThrowableProxy() == null
                        ? ""
                        : "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        String line = TextLayout.LINE_BREAKS
                        .matcher(text.substring(0, Math.min(text.length(), MAX_LINE_CHARS)))
                        .replaceAll(" | ")
                + "\n";
        lines.addLast(line);
        chars += line.length();
        while (chars > MAX_CHARS) {
            chars -= lines.removeFirst().length();
        }
    }

    public synchronized String text() {
        return String.join("", lines);
    }
}
