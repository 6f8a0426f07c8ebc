package dev.quorate.cli.terminal;

import dev.quorate.admin.ReplyText;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Escapes the characters that a terminal would interpret instead of showing, so that data cannot control it. */
public final class SafeText {
    private SafeText() {}

    /** Escapes control characters, including line breaks, and the characters that reorder text. */
    public static String line(String text) {
        if (isSafe(text)) {
            return text;
        }
        var safe = new StringBuilder(text.length());
        text.chars().forEach(c -> append(safe, (char) c));
        return safe.toString();
    }

    /** Returns whether the data is UTF-8 whose only control characters are tabs and line ends. */
    public static boolean isPlainText(byte[] data) {
        String text = decode(data);
        return text != null
                && text.replace("\r\n", "\n").chars().noneMatch(c -> c != '\n' && c != '\t' && isUnsafe((char) c));
    }

    /** Returns the data as text, or null if it is not valid UTF-8. */
    public static @Nullable String decode(byte[] data) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data))
                    .toString();
        } catch (CharacterCodingException notText) {
            return null;
        }
    }

    /** Returns any data as one line. Backslashes are doubled, and a byte that is not UTF-8 becomes {@code \xNN}. */
    public static String bytes(byte[] data) {
        var decoder = StandardCharsets.UTF_8.newDecoder();
        var in = ByteBuffer.wrap(data);
        var decoded = CharBuffer.allocate(data.length);
        var safe = new StringBuilder();
        while (in.hasRemaining()) {
            boolean malformed =
                    decoder.reset().decode(in, decoded.clear(), true).isError();
            safe.append(line(decoded.flip().toString().replace("\\", "\\\\")));
            if (malformed) {
                safe.append("\\x").append(HexFormat.of().toHexDigits(in.get()));
            }
        }
        return safe.toString();
    }

    static boolean isSafe(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c < ' ' || c > '~') && isUnsafe(c)) {
                return false;
            }
        }
        return true;
    }

    static boolean isUnsafe(char c) {
        return Character.isISOControl(c) || ReplyText.isBidiOrSeparator(c);
    }

    private static void append(StringBuilder safe, char c) {
        if (!isUnsafe(c)) {
            safe.append(c);
        } else if (c == '\n') {
            safe.append("\\n");
        } else if (c == '\t') {
            safe.append("\\t");
        } else if (c < 0x80) {
            safe.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
        } else {
            safe.append("\\u").append(HexFormat.of().toHexDigits(c));
        }
    }
}
