package dev.quorate.admin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Turns the files and Secrets of users into text, for the server, the operator and the tool. They must be UTF-8. */
public final class Utf8 {
    /** Follows the name of what could not be decoded. */
    public static final String ADVICE = "is not valid UTF-8: save it as UTF-8";

    /** Its message quotes nothing. */
    public static final class UndecodableException extends IOException {
        private UndecodableException() {
            super("it " + ADVICE);
        }
    }

    private Utf8() {}

    /** Replaces each invalid byte with U+FFFD, and drops byte order marks, of which joined files have several. */
    public static String decode(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).replace("\uFEFF", "");
    }

    /** Returns whether decoded text is what its author wrote. ASCII in UTF-16 is valid UTF-8, but has zero bytes. */
    public static boolean isIntact(String text) {
        return text.indexOf('\uFFFD') < 0 && text.indexOf('\0') < 0;
    }

    /** Decodes a file that is a single value, such as a password. */
    public static String value(byte[] bytes) throws UndecodableException {
        return requireIntact(decode(bytes));
    }

    /** Decodes a file whose comments may have invalid bytes. The caller checks each value that it takes from the text. */
    public static String document(byte[] bytes) throws UndecodableException {
        String text = decode(bytes);
        if (text.indexOf('\0') >= 0) {
            throw new UndecodableException();
        }
        return text;
    }

    public static String requireIntact(String text) throws UndecodableException {
        if (!isIntact(text)) {
            throw new UndecodableException();
        }
        return text;
    }
}
