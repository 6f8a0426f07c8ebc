package dev.quorate.cli.terminal;

import java.util.List;
import java.util.Locale;

/** Formats numbers for people. */
public final class Units {
    private static final List<String> BYTE_UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    private Units() {}

    /** Returns a size such as {@code 512 B} or {@code 1.5 MiB}. */
    public static String bytes(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, power), BYTE_UNITS.get(power - 1));
    }

    /** Returns a zxid or a session id as ZooKeeper prints it. */
    public static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }

    /** Returns a number with a regular noun, such as {@code 1 znode} or {@code 1,200 znodes}. */
    public static String count(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }
}
