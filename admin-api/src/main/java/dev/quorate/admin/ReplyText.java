package dev.quorate.admin;

import java.util.regex.Pattern;

/** Makes text from another process fit for a message, a log line or the status of a resource. */
public final class ReplyText {
    /** Longer than any explanation that a member gives. */
    public static final int MAX_SENTENCE_CHARS = 1000;

    /** Half of a surrogate pair cannot be encoded in UTF-8. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}]+");

    private ReplyText() {}

    /** Returns whether the character reorders the text around it, or is a line or paragraph separator. */
    public static boolean isBidiOrSeparator(char c) {
        return c == 0x061c
                || c == 0x200e
                || c == 0x200f
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }

    /** Returns one line of at most {@code maxChars} characters, followed by "..." if the text is longer. */
    public static String shorten(String text, int maxChars) {
        String start = text.substring(0, Math.min(text.length(), maxChars));
        return UNPRINTABLE.matcher(start).replaceAll(" ") + (text.length() > maxChars ? "..." : "");
    }

    public static String shorten(String text) {
        return shorten(text, MAX_SENTENCE_CHARS);
    }
}
