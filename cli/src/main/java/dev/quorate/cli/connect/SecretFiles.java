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

    /** Returns the text of the file that an option names, without a byte order mark or line ends at the end. */
    public static String read(String option, Path file) {
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            String text = bytes.length > MAX_BYTES ? null : SafeText.decode(bytes);
            if (text == null) {
                throw CliException.usage(option + " " + file + " is not a UTF-8 text file of at most 1 MiB");
            }
            text = text.replaceFirst("^\\uFEFF", "").replaceFirst("[\\r\\n]+\\z", "");
            if (text.isBlank()) {
                throw CliException.usage(option + " " + file + " is empty");
            }
            return text;
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "Cannot read " + option + ": " + CliException.describe(e), e);
        }
    }
}
