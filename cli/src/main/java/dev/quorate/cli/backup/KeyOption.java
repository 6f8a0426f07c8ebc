package dev.quorate.cli.backup;

import dev.quorate.cli.backup.format.BackupKey;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The mixin for {@code --key-file}, which names the encryption key of backups. */
public final class KeyOption {
    private static final String NAME = "--key-file";

    @Option(
            names = NAME,
            paramLabel = "FILE",
            description = "The file with the encryption key: one line of at least 32 random characters.")
    private @Nullable Path file;

    boolean isGiven() {
        return file != null;
    }

    /** Returns null if the option is not set. */
    public @Nullable BackupKey read() {
        return file == null ? null : BackupKey.read(NAME, file);
    }
}
