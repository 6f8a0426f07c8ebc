package dev.quorate.cli.znode;

import dev.quorate.cli.command.FileArgument;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Reads the data to store in a znode from a command's DATA parameter, or from the file or standard input that
 * {@code --file} names. It is a picocli mixin.
 */
final class DataInput {
    /** Far above any sensible jute.maxbuffer. It stops an endless input from filling the heap. */
    private static final int MAX_BYTES = 128 << 20;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            converter = FileArgument.OrDash.class,
            description = "Read the exact bytes from a file, or from standard input for -.")
    private @Nullable Path file;

    boolean isGiven(@Nullable String text) {
        return text != null || file != null;
    }

    /** Returns no bytes if no data is given. */
    byte[] read(@Nullable String text, Terminal terminal) {
        if (file == null) {
            return text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
        }
        if (text != null) {
            throw CliException.usage("Give either DATA or --file, not both");
        }
        try (InputStream in =
                file.toString().equals(FileArgument.DASH) ? terminal.input() : Files.newInputStream(file)) {
            byte[] data = in.readNBytes(MAX_BYTES + 1);
            if (data.length > MAX_BYTES) {
                throw CliException.usage("--file " + file + " is larger than " + Units.bytes(MAX_BYTES));
            }
            return data;
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "Cannot read --file: " + CliException.describe(e), e);
        }
    }
}
