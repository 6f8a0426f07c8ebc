package dev.quorate.cli.backup;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The base class of the backup commands that a Kubernetes Job may run. With {@code --result-file}, it also writes the
 * result or the failure to a file as JSON.
 */
abstract class JobCommand extends CliCommand {
    /** Kubernetes keeps 4096 bytes of a termination message, and JSON needs up to six for a character. */
    private static final int MAX_ERROR_CHARS = 600;

    @Mixin
    private OutputOption output = new OutputOption();

    @Option(
            names = "--result-file",
            paramLabel = "FILE",
            description = "Also write the result or the error to this file as JSON, such as /dev/termination-log.")
    private @Nullable Path resultFile;

    /**
     * @param json the result for scripts
     * @param sentence the result for people
     */
    record Result(Record json, String sentence) {}

    record Failure(String error, int exitCode) {}

    abstract Result execute() throws IOException, InterruptedException;

    @Override
    protected final void run() throws InterruptedException {
        Result result;
        try {
            result = execute();
        } catch (CliException e) {
            throw recorded(e);
        } catch (IOException | UncheckedIOException e) {
            throw recorded(new CliException(ExitCode.FAILED, CliException.describe(e), e));
        } catch (OutOfMemoryError e) {
            throw recorded(StoredBackup.heapTooSmall());
        }
        output.print(terminal(), result.json(), result.sentence());
        writeResultFile(result.json());
    }

    private CliException recorded(CliException failure) {
        String message = failure.getMessage();
        try {
            writeResultFile(new Failure(
                    message.substring(0, Math.min(message.length(), MAX_ERROR_CHARS)),
                    failure.exitCode().code()));
        } catch (CliException unwritable) {
            terminal().note(unwritable.getMessage());
        }
        return failure;
    }

    private void writeResultFile(Record json) {
        if (resultFile == null) {
            return;
        }
        try {
            Files.writeString(resultFile, Json.write(json) + "\n");
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "Cannot write --result-file: " + CliException.describe(e), e);
        }
    }
}
