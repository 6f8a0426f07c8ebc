package dev.quorate.ensemble.admin;

import dev.quorate.admin.ErrorResponse;
import dev.quorate.ensemble.tree.model.ErrorCode;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The HTTP response to an admin command.
 *
 * @param status 200 if the command is complete, 202 if it is accepted and still running, otherwise an error status
 * @param body a record of {@code dev.quorate.admin}
 */
public record CommandResult(int status, Record body) {
    /** Returns an error without a code. */
    static CommandResult error(int status, String message) {
        return new CommandResult(status, new ErrorResponse(null, message));
    }

    /**
     * Returns an error with a code.
     *
     * @param reason becomes the released code in ZooKeeper's style: BAD_VERSION is sent as {@code BadVersion}
     */
    static CommandResult error(int status, Enum<?> reason, String message) {
        var code = new StringBuilder();
        for (var word : reason.name().split("_")) {
            code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return new CommandResult(status, new ErrorResponse(code.toString(), message));
    }

    /** Returns 400 with the code {@code BadArguments}. */
    static CommandResult badArguments(String message) {
        return error(400, ErrorCode.BAD_ARGUMENTS, message);
    }

    /** Returns a stage that is already completed with this result. */
    CompletionStage<CommandResult> completed() {
        return CompletableFuture.completedStage(this);
    }
}
