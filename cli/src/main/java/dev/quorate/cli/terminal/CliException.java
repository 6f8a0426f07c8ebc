package dev.quorate.cli.terminal;

import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** An expected failure. The tool prints the message, without a stack trace, and exits with the code. */
public final class CliException extends RuntimeException {
    private final ExitCode exitCode;

    /** @param message the cause and, if there is one, the remedy; it may quote untrusted text */
    public CliException(ExitCode exitCode, String message) {
        this(exitCode, message, null);
    }

    public CliException(ExitCode exitCode, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /** Returns the failure for an invalid argument. */
    public static CliException usage(String message) {
        return new CliException(ExitCode.USAGE, message);
    }

    /** Reports a refusal whose message is written for the user. */
    public static CliException conflict(Exception cause) {
        return new CliException(ExitCode.CONFLICT, String.valueOf(cause.getMessage()), cause);
    }

    /** Describes a failure in a few words. Many exceptions of the JDK have no message, or only a file name. */
    public static String describe(Throwable failure) {
        String description = failure.getClass().getSimpleName();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NoSuchFileException) {
                return "no such file " + cause.getMessage();
            } else if (cause instanceof AccessDeniedException) {
                return "permission denied for " + cause.getMessage();
            } else if (cause instanceof UnresolvedAddressException) {
                return "unknown host";
            } else if (cause.getMessage() != null) {
                description = cause.getMessage();
            } else if (cause instanceof ConnectException) {
                description = "connection refused";
            } else if (cause instanceof TimeoutException) {
                description = "timed out";
            }
        }
        return description;
    }

    public static CliException outOfMemory() {
        return new CliException(
                ExitCode.FAILED,
                "The command needs more than its heap of "
                        + Units.bytes(Runtime.getRuntime().maxMemory())
                        + ". Give it more, as with QUORATE_CLI_JVM_FLAGS=-Xmx8g");
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
