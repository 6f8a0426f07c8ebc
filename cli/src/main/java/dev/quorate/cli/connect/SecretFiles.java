package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.SafeText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads tokens and passwords, which are never arguments because other users can see a process's arguments. */
public final class SecretFiles {
    private static final int MAX_BYTES = 1 << 20;

    private SecretFiles() {}

    /** Removes what editors add to a secret: a byte order mark, and line ends at the end. */
    public static String trim(String text) {
        return text.replaceFirst("^\\uFEFF", "").replaceFirst("[\\r\\n]+\\z", "");
    }

    /** Returns the trimmed text of the file that an option names. */
    public static String read(String option, Path file) {
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            String text = bytes.length > MAX_BYTES ? null : SafeText.decode(bytes);
            if (text == null) {
                throw CliException.usage(option + " " + file + " is not a UTF-8 text file of at most 1 MiB");
            }
            text = trim(text);
            if (text.isBlank()) {
                throw CliException.usage(option + " " + file + " is empty");
            }
            return text;
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "Cannot read " + option + ": " + CliException.describe(e), e);
        }
    }
}
