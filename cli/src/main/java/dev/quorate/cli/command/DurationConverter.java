package dev.quorate.cli.command;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a duration option such as {@code 500ms}, {@code 1h30m} or {@code 30d}. The numbers must be whole. fabric8's
 * parser skips what it does not know, and so reads {@code 1.5h} as five hours.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
    private static final Pattern PART = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");
    private static final Duration MAX = Duration.ofDays(36_500);

    /** Also accepts {@code 0}, for an option that it turns off. */
    public static final class OrZero implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return text.matches("0(ms|s|m|h|d)?") ? Duration.ZERO : new DurationConverter().convert(text);
        }
    }

    @Override
    public Duration convert(String text) {
        Duration total = Duration.ZERO;
        Matcher part = PART.matcher(text);
        while (part.lookingAt()) {
            total = total.plus(Long.parseLong(part.group(1)), unit(part.group(2)));
            part.region(part.end(), text.length());
        }
        if (part.regionStart() < text.length() || total.isZero() || total.compareTo(MAX) > 0) {
            throw new TypeConversionException(
                    "'" + text + "' is not a duration from 1ms to 36500d, such as 500ms, 10s or 1h30m");
        }
        return total;
    }

    private static ChronoUnit unit(String suffix) {
        return switch (suffix) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
        };
    }
}
