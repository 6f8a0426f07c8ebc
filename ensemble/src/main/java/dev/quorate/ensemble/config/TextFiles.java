package dev.quorate.ensemble.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads configuration and secret files as text. It detects the encoding, and cleans up what editors, shells and
 * templates add: byte order marks, no-break spaces and DOS line endings.
 */
public final class TextFiles {
    /** Byte order marks, zero-width spaces, and the end-of-file mark of DOS. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\uFEFF\\u200B\\x1A]");
    /** Text that is copied from a web page has these in place of spaces. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u202F]");

    private static final List<String> QUOTE_PAIRS = List.of("\"\"", "''", "“”", "‘’");

    private TextFiles() {}

    /** Returns the text without invisible characters, and with {@code \n} between its lines. */
    public static String read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Charset charset = detectCharset(bytes);
        var lines = new String(bytes, charset).lines();
        String text = (charset.equals(StandardCharsets.ISO_8859_1) ? lines.map(TextFiles::asUtf8IfValid) : lines)
                .collect(Collectors.joining("\n"));
        return NO_BREAK_SPACE.matcher(INVISIBLE.matcher(text).replaceAll("")).replaceAll(" ");
    }

    /** Returns the value without the pair of quotes around it, if it has one. */
    public static String unquote(String value) {
        boolean quoted =
                value.length() >= 2 && QUOTE_PAIRS.contains("" + value.charAt(0) + value.charAt(value.length() - 1));
        return quoted ? value.substring(1, value.length() - 1).strip() : value;
    }

    /** Says why a file could not be read. The messages of the two common exceptions hold only the path. */
    public static String describe(IOException failure) {
        return switch (failure) {
            case NoSuchFileException missing -> "the file does not exist";
            case AccessDeniedException denied -> "permission denied";
            default -> String.valueOf(failure.getMessage());
        };
    }

    /** Recognizes UTF-16 and UTF-32 by their byte order mark, or by the zero bytes of a first ASCII character. */
    private static Charset detectCharset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.ISO_8859_1;
        }
        int first = Byte.toUnsignedInt(bytes[0]);
        int second = Byte.toUnsignedInt(bytes[1]);
        if (first == 0 && second == 0) {
            return StandardCharsets.UTF_32BE;
        }
        if (first == 0 || (first == 0xFE && second == 0xFF)) {
            return StandardCharsets.UTF_16BE;
        }
        if (second == 0 || (first == 0xFF && second == 0xFE)) {
            boolean wide = bytes.length >= 4 && bytes[2] == 0 && bytes[3] == 0;
            return wide ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.ISO_8859_1;
    }

    /**
     * Decides for each line, so that a comment in a Windows code page does not garble a path in UTF-8. Other lines stay
     * ISO 8859-1, which is how ZooKeeper reads them.
     */
    private static String asUtf8IfValid(String line) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            return line;
        }
    }
}
