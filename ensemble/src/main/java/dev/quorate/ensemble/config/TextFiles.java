package dev.quorate.ensemble.config;

import dev.quorate.admin.Utf8;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads configuration and secret files, without what editors, shells and web pages add to their text. */
public final class TextFiles {
    /** Zero-width spaces, and the end-of-file mark of DOS. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\u200B\\x1A]");
    /** Text that is copied from a web page has these in place of spaces. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u202F]");

    private static final List<String> QUOTE_PAIRS = List.of("\"\"", "''", "“”", "‘’");

    private TextFiles() {}

    /** Returns the text without invisible characters, and with {@code \n} between its lines. */
    public static String read(Path file) throws IOException {
        String text = Utf8.document(Files.readAllBytes(file)).lines().collect(Collectors.joining("\n"));
        return NO_BREAK_SPACE.matcher(INVISIBLE.matcher(text).replaceAll("")).replaceAll(" ");
    }

    /** Reads a file that is a single value, without the white space around it. */
    public static String readValue(Path file) throws IOException {
        return Utf8.requireIntact(read(file)).strip();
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
}
