package dev.quorate.ensemble.logging;

import ch.qos.logback.classic.LoggerContext;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the logback configuration of the server process. Both formats write one line per event to standard error.
 * If {@code -Dlogback.configurationFile} is set, that file decides the level and the format.
 *
 * <p>A member's logging never blocks, because the loop logs too. Lines wait in bounded queues, and are dropped and counted if
 * their reader stalls.
 */
public final class Logging {
    public static final String CONFIGURATION_PROPERTY = "logback.configurationFile";

    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(2);
    private static final List<QueuedOutput> OUTPUTS = new CopyOnWriteArrayList<>();
    private static final List<QueuedAppender> APPENDERS = new CopyOnWriteArrayList<>();

    /** Null if a configuration file decides. */
    private static volatile @Nullable Selection selection;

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
        JSON
    }

    record Selection(Level level, Format format) {}

    private Logging() {}

    /** Must be called before the first logger is created, because logback reads its configuration only once. */
    public static void configure(Level level, Format format) {
        if (System.getProperty(CONFIGURATION_PROPERTY) == null) {
            selection = new Selection(level, format);
        }
    }

    static @Nullable Selection selection() {
        return selection;
    }

    /** Makes a member's logging non-blocking. Call it after {@link #configure}, and call {@link #finish} at exit. */
    public static void queueOutputs() {
        // Libraries and agents print to these streams too.
        System.setOut(queued("stdout", FileDescriptor.out, System.out.charset()));
        System.setErr(queued("stderr", FileDescriptor.err, System.err.charset()));
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            APPENDERS.addAll(QueuedAppender.wrapAll(context, FLUSH_LIMIT));
        }
        RecentLog.attach();
    }

    private static PrintStream queued(String name, FileDescriptor descriptor, Charset charset) {
        var output = QueuedOutput.start(
                name,
                new FileOutputStream(descriptor),
                lines -> LoggerFactory.getLogger(Logging.class)
                        .warn("Dropped {} log lines, because {} was not read or failed", lines, name));
        OUTPUTS.add(output);
        return new PrintStream(output, false, charset);
    }

    /** Returns the number of lines that were not written, because their output was stalled or failed. */
    public static long droppedLines() {
        return OUTPUTS.stream().mapToLong(QueuedOutput::droppedLines).sum()
                + APPENDERS.stream().mapToLong(QueuedAppender::droppedEvents).sum();
    }

    /** Writes the queued lines before the process exits. Gives up on a stalled output after a short time. */
    public static void finish() {
        try {
            if (!APPENDERS.isEmpty()) {
                // Stopping an appender waits for its lock, which a stalled write holds.
                var stopping = Thread.ofPlatform().daemon().start(() -> APPENDERS.forEach(QueuedAppender::stop));
                stopping.join(FLUSH_LIMIT);
            }
            for (QueuedOutput output : OUTPUTS) {
                output.drain(FLUSH_LIMIT);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Changes the level while the process runs. It has no effect if a configuration file decides the level. */
    public static void changeLevel(Level level) {
        if (selection != null && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            changeLevel(context, level);
        }
    }

    static void changeLevel(LoggerContext context, Level level) {
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(ch.qos.logback.classic.Level.toLevel(level.name()));
        var nettyLevel = level == Level.ERROR ? Level.ERROR : Level.WARN;
        context.getLogger("io.netty").setLevel(ch.qos.logback.classic.Level.toLevel(nettyLevel.name()));
    }
}
