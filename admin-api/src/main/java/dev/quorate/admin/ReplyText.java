package dev.quorate.admin;

import java.util.regex.Pattern;

/** Makes text from another process fit for a message, a log line or the status of a resource. */
public final class ReplyText {
    /** Longer than any explanation that a member gives. */
    public static final int MAX_SENTENCE_CHARS = 1000;

    /** Half of a surrogate pair cannot be encoded in UTF-8. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}]+");

    private ReplyText() {}

    /** Returns one line of at most {@code maxChars} characters, followed by "..." if the text is longer. */
    public static String shorten(String text, int maxChars) {
        String start = text.substring(0, Math.min(text.length(), maxChars));
        return UNPRINTABLE.matcher(start).replaceAll(" ") + (text.length() > maxChars ? "..." : "");
    }

    public static String shorten(String text) {
        return shorten(text, MAX_SENTENCE_CHARS);
    }
}
