package dev.quorate.ensemble.logging;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.TimeZone;
import java.util.regex.Pattern;

/**
 * Formats an event as one line of text. Control characters and line separators become a space in the message, and
 * {@code " | "} in the stack trace, so text from a client cannot forge a line.
 *
 * <p>Logback's {@code PatternLayout} could do the same, but it loads all of its converters.
 */
final class TextLayout extends LayoutBase<ILoggingEvent> {
    static final Pattern LINE_BREAKS = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]+");

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    private static final int LEVEL_WIDTH = 5;

    /** A {@code ZoneId} would read the time zone database a second time. */
    private final TimeZone zone = TimeZone.getDefault();

    @Override
    public String doLayout(ILoggingEvent event) {
        var offset = ZoneOffset.ofTotalSeconds(zone.getOffset(event.getTimeStamp()) / 1000);
        String level = event.getLevel().toString();
        String logger = event.getLoggerName();
        return TIME.format(event.getInstant().atOffset(offset)) + " " + level
                + " ".repeat(LEVEL_WIDTH - level.length()) + " [" + event.getThreadName() + "] "
                + logger.substring(logger.lastIndexOf('.') + 1) + ": "
                + LINE_BREAKS
                        .matcher(String.valueOf(event.getFormattedMessage()))
                        .replaceAll(" ")
                + (event.getThrowableProxy() == null ? "" : " " + stackTrace(event))
                + System.lineSeparator();
    }

    private String stackTrace(ILoggingEvent event) {
        var converter = new ThrowableProxyConverter();
        converter.setContext(getContext());
        converter.start();
        return LINE_BREAKS.matcher(converter.convert(event).stripTrailing()).replaceAll(" | ");
    }
}
