package dev.quorate.ensemble.logging;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Escapes and truncates text from a client or peer, so that it cannot forge a log line or flood the log. */
public final class LogText {
    /** Input beyond this many characters is dropped. */
    static final int MAX_CHARS = 200;

    private LogText() {}

    /**
     * Returns the text in double quotes. Quotes and backslashes get a backslash, and every character outside printable
     * ASCII becomes a Java Unicode escape. Truncated text is followed by its original length.
     */
    public static String quote(@Nullable String text) {
        if (text == null) {
            return "null";
        }
        int length = Math.min(text.length(), MAX_CHARS);
        StringBuilder quoted = new StringBuilder(length + 2).append('"');
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c >= ' ' && c <= '~') {
                quoted.append(c);
            } else {
                quoted.append("\\u").append(HexFormat.of().toHexDigits(c));
            }
        }
        quoted.append('"');
        if (length < text.length()) {
            quoted.append("... (").append(text.length()).append(" characters)");
        }
        return quoted.toString();
    }
}
