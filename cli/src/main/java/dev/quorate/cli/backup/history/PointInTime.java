package dev.quorate.cli.backup.history;

import dev.quorate.admin.HistoryRequest;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of {@code --at}. It selects the tree after the last transaction that is not later than a zxid or a time.
 * At most one of the two is set.
 */
public record PointInTime(@Nullable Long zxid, @Nullable Long timeMs) {
    public static final PointInTime NOW = new PointInTime(null, null);

    /** Reads {@code --at}. A time needs its zone, because the user, a Job and the members may each have another. */
    public static final class Converter implements ITypeConverter<PointInTime> {
        @Override
        public PointInTime convert(String value) {
            String text = value.strip();
            if (text.matches("0[xX].*")) {
                return new PointInTime(new ZxidConverter().convert(text), null);
            }
            Instant time;
            try {
                time = OffsetDateTime.parse(text.replaceFirst(" ", "T")).toInstant();
            } catch (DateTimeParseException e) {
                throw new TypeConversionException("'" + value + "' is neither a zxid, such as 0x100000a2f, nor a time"
                        + " with its zone, such as 2026-03-01T14:30:00Z or 2026-03-01T15:30:00+01:00");
            }
            if (time.isAfter(Instant.now()) || time.isBefore(Instant.EPOCH)) {
                throw new TypeConversionException("'" + value + "' is not between 1970 and now, " + Instant.now());
            }
            return new PointInTime(null, time.toEpochMilli());
        }
    }

    /** Reads a zxid in hexadecimal. */
    public static final class ZxidConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (!text.matches("0[xX]([0-7]\\p{XDigit}{15}|\\p{XDigit}{1,15})")) {
                throw new TypeConversionException("'" + text + "' is not a zxid, such as 0x100000a2f");
            }
            return Long.parseLong(text.substring(2), 16);
        }
    }

    public HistoryRequest request() {
        return new HistoryRequest(zxid, timeMs, null);
    }
}
