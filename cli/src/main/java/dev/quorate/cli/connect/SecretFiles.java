package dev.quorate.cli.connect;

import dev.quorate.admin.Utf8;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads tokens and passwords, which are never arguments because other users can see a process's arguments. */
public final class SecretFiles {
    private static final int MAX_BYTES = 1 << 20;

    private SecretFiles() {}

    /** Returns a secret without the line ends that editors add. The source is its name in an error. */
    public static String text(String source, byte[] bytes) {
        String text = Utf8.decode(bytes);
        if (!Utf8.isIntact(text)) {
            throw CliException.usage(source + " " + Utf8.ADVICE);
        }
        return text.replaceFirst("[\\r\\n]+\\z", "");
    }

    /** Returns the trimmed text of the file that an option names. */
    public static String read(String option, Path file) {
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw CliException.usage(option + " " + file + " is larger than 1 MiB");
            }
            String text = text(option + " " + file, bytes);
            if (text.isBlank()) {
                throw CliException.usage(option + " " + file + " is empty");
            }
            return text;
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "Cannot read " + option + ": " + CliException.describe(e), e);
        }
    }
}
