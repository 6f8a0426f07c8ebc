package dev.quorate.ensemble.settings;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values that a setting accepts, and how they are parsed.
 *
 * @param accepted describes the accepted values, for error messages and the manual
 * @param parser returns null for text that is not accepted
 * @param substitute returns the value to use for text that only ZooKeeper accepts, and null for other text
 * @param range the bounds of a number, and null for other types
 */
record SettingType<T>(
        String accepted,
        Function<String, @Nullable T> parser,
        Function<String, @Nullable T> substitute,
        Setting.@Nullable Range range) {
    private static final Pattern INTERVAL = Pattern.compile("([+-]?\\d{1,10})(ms|s|m|h|d)");

    static final SettingType<Path> PATH = new SettingType<>("a path", SettingType::parsePath);
    static final SettingType<String> TEXT = new SettingType<>("text", text -> text);
    static final SettingType<String> HOST = new SettingType<>("a host name or address", text -> text);
    static final SettingType<Integer> PORT = integer(0, 65_535, "port");
    static final SettingType<Boolean> BOOLEAN = new SettingType<>(
            "true or false",
            text -> (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) ? Boolean.valueOf(text) : null);
    /** A switch that demands security. A word such as {@code yes} is refused, because ZooKeeper takes it for false. */
    static final SettingType<Boolean> DEMAND = BOOLEAN.whenOff(false);
    /** ZooKeeper turns such a setting on only for {@code yes}, so even {@code true} means no. */
    static final SettingType<Boolean> YES = new SettingType<>("yes; anything else means no", "yes"::equals);

    static final SettingType<String> DIGEST_ALGORITHM = new SettingType<>(
            "a digest algorithm of the JDK, such as SHA1, SHA-256 or SHA3-256", SettingType::parseDigestAlgorithm);
    static final SettingType<Set<String>> NAMES = new SettingType<>(
            "names separated by commas",
            text -> Arrays.stream(text.split(",")).map(String::strip).collect(Collectors.toUnmodifiableSet()));
    static final SettingType<Set<String>> FOUR_LETTER_WORDS = new SettingType<>(
            "four-letter words separated by commas, or *", SettingType::parseWords, SettingType::validWords);

    SettingType(String accepted, Function<String, @Nullable T> parser) {
        this(accepted, parser, text -> null);
    }

    SettingType(String accepted, Function<String, @Nullable T> parser, Function<String, @Nullable T> substitute) {
        this(accepted, parser, substitute, null);
    }

    /** A switch that accepts any text, as in ZooKeeper. Text that says neither true nor off gives the default. */
    static SettingType<Boolean> lenientSwitch(boolean defaultValue) {
        return new SettingType<>(BOOLEAN.accepted(), BOOLEAN.parser(), text -> defaultValue && !meansOff(text));
    }

    /** Substitutes {@code off} for a word such as {@code no}, with which release 0.1.0 starts. */
    SettingType<T> whenOff(T off) {
        return substituting(text -> meansOff(text) ? off : null);
    }

    private SettingType<T> substituting(Function<String, @Nullable T> other) {
        return new SettingType<>(accepted, parser, other, range);
    }

    private static boolean meansOff(String text) {
        return text.matches("(?i)false|no|none|-1");
    }

    /** Like {@link #integer}, and substitutes the nearest bound for a number that is out of range. */
    static SettingType<Integer> clamped(int min, int max, String unit) {
        return clamped(min, max, unit, min);
    }

    /** @param whenTooLow the substitute for a number below {@code min} */
    static SettingType<Integer> clamped(int min, int max, String unit, int whenTooLow) {
        return integer(min, max, unit).substituting(text -> {
            Long number = parseNumber(text, Long.MIN_VALUE, Long.MAX_VALUE);
            if (number == null) {
                return null;
            }
            return number < min ? whenTooLow : max;
        });
    }

    /** Starts with any text, as ZooKeeper does: a number out of range gives the nearest bound, other text the fallback. */
    static SettingType<Long> lenientNumber(long min, long max, String unit, long fallback) {
        return number(min, max, unit).substituting(text -> {
            Long number = parseNumber(text, Long.MIN_VALUE, Long.MAX_VALUE);
            return number == null ? fallback : Math.clamp(number, min, max);
        });
    }

    /** A number of hours, or a number with one of ZooKeeper's time units, which is rounded down to hours. */
    static SettingType<Integer> hours(int max) {
        var plain = clamped(0, max, "hours");
        Function<String, @Nullable Integer> parser = text -> {
            var interval = INTERVAL.matcher(text.toLowerCase(Locale.ROOT));
            if (!interval.matches()) {
                return plain.parser().apply(text);
            }
            TimeUnit unit = switch (interval.group(2)) {
                case "ms" -> TimeUnit.MILLISECONDS;
                case "s" -> TimeUnit.SECONDS;
                case "m" -> TimeUnit.MINUTES;
                case "h" -> TimeUnit.HOURS;
                default -> TimeUnit.DAYS;
            };
            return Math.clamp(unit.toHours(Long.parseLong(interval.group(1))), 0, max);
        };
        return new SettingType<>(plain.accepted(), parser, plain.substitute(), plain.range());
    }

    static SettingType<Long> number(long min, long max, String unit) {
        return bounded(min, max, unit, number -> number);
    }

    static SettingType<Integer> integer(int min, int max, String unit) {
        return bounded(min, max, unit, Long::intValue);
    }

    private static <N> SettingType<N> bounded(long min, long max, String unit, Function<Long, N> convert) {
        Function<String, @Nullable N> parser = text -> {
            Long number = parseNumber(text, min, max);
            return number == null ? null : convert.apply(number);
        };
        return new SettingType<>(
                min + " to " + max + " (" + unit + ")", parser, text -> null, new Setting.Range(min, max, unit));
    }

    /** Accepts the names of the constants in any case. */
    static <E extends Enum<E>> SettingType<E> oneOf(Class<E> type) {
        E[] constants = type.getEnumConstants();
        String names = Arrays.stream(constants)
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(", "));
        return new SettingType<>(
                "one of " + names,
                text -> Arrays.stream(constants)
                        .filter(constant -> constant.name().equalsIgnoreCase(text))
                        .findFirst()
                        .orElse(null));
    }

    private static @Nullable Path parsePath(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException invalid) {
            return null;
        }
    }

    private static @Nullable Long parseNumber(String text, long min, long max) {
        try {
            // ZooKeeper's documentation writes jute.maxbuffer as 0xfffff.
            long number = text.regionMatches(true, 0, "0x", 0, 2) ? Long.decode(text) : Long.parseLong(text);
            return number >= min && number <= max ? number : null;
        } catch (NumberFormatException notANumber) {
            return null;
        }
    }

    private static @Nullable String parseDigestAlgorithm(String text) {
        try {
            return MessageDigest.getInstance(text).getAlgorithm();
        } catch (NoSuchAlgorithmException unknown) {
            return null;
        }
    }

    private static @Nullable Set<String> parseWords(String text) {
        Set<String> words = validWords(text);
        return listItems(text).allMatch(words::contains) ? words : null;
    }

    /** ZooKeeper ignores the items of the whitelist that are not words. */
    private static Set<String> validWords(String text) {
        return listItems(text).filter(word -> word.matches("\\*|[a-z]{4}")).collect(Collectors.toUnmodifiableSet());
    }

    private static Stream<String> listItems(String text) {
        return Arrays.stream(text.split(",")).map(String::strip).filter(item -> !item.isEmpty());
    }
}
