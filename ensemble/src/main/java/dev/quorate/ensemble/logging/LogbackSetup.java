package dev.quorate.ensemble.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.Logger;

/**
 * Applies what {@link Logging#configure} has selected. Logback finds this class as a service. A configuration file
 * would load an XML parser and logback's model of the file, which are a fifth of the classes of a start.
 */
public final class LogbackSetup extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        var selection = Logging.selection();
        if (selection == null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        apply(loggers, selection.level(), selection.format());
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    static void apply(LoggerContext loggers, Logging.Level level, Logging.Format format) {
        var encoder = format == Logging.Format.JSON ? jsonEncoder() : textEncoder(loggers);
        encoder.setContext(loggers);
        encoder.start();
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(loggers);
        appender.setName("stderr");
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        Logging.changeLevel(loggers, level);
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    }

    private static Encoder<ILoggingEvent> textEncoder(LoggerContext loggers) {
        var layout = new TextLayout();
        layout.setContext(loggers);
        layout.start();
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setLayout(layout);
        return encoder;
    }

    /** Writes one JSON object per line, and escapes line breaks. */
    private static Encoder<ILoggingEvent> jsonEncoder() {
        var encoder = new JsonEncoder();
        encoder.setWithFormattedMessage(true);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithContext(false);
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        return encoder;
    }
}
