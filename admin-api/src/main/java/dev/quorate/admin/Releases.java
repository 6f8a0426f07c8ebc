package dev.quorate.admin;

import java.util.Comparator;
import java.util.regex.Pattern;

/** Compares the versions of releases. */
public final class Releases {
    /**
     * The oldest release whose members the operator and the tool manage. A Helm upgrade changes no member's image, so
     * raise this only when they need something that those members lack.
     */
    public static final String OLDEST_SUPPORTED = "0.9.0";

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");
    private static final Pattern VERSION = Pattern.compile("[0-9]{1,9}\\.[0-9]{1,9}\\.[-\\w]{1,32}");

    /** Sorts 0.10.0 after 0.9.0. It accepts any text. */
    public static final Comparator<String> ORDER = Comparator.comparing(version -> NUMBER.matcher(version)
            .replaceAll(number -> "0".repeat(9 - number.group().length()) + number.group()));

    private Releases() {}

    static boolean isTooOld(String version) {
        return VERSION.matcher(version).matches() && ORDER.compare(version, OLDEST_SUPPORTED) < 0;
    }
}
