package dev.quorate.admin.diagnosis;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Formats the numbers and lists in a problem's text. */
final class Words {
    private static final List<String> BYTE_UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    private Words() {}

    /** Returns a size such as {@code 64 MiB} or {@code 169.7 MiB}. */
    static String bytes(long bytes) {
        if (bytes < 1024) {
            return bytes + " bytes";
        }
        int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        String number = String.format(Locale.ROOT, "%.1f", bytes / Math.pow(1024, power));
        return number.replace(".0", "") + " " + BYTE_UNITS.get(power - 1);
    }

    static String amount(long number, String unit) {
        if (unit.equals("bytes")) {
            return bytes(number);
        }
        String noun = number == 1 ? unit.replaceFirst("(?<=ch)es\\b|(?<=\\w\\w)s\\b", "") : unit;
        return String.format(Locale.ROOT, "%,d %s", number, noun);
    }

    /** Returns {@code a}, {@code a and b}, or {@code a, b and c}. */
    static String list(Collection<?> items) {
        List<String> texts = items.stream().map(String::valueOf).toList();
        return texts.size() < 2
                ? String.join("", texts)
                : String.join(", ", texts.subList(0, texts.size() - 1)) + " and " + texts.getLast();
    }
}
