package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.ensemble.admin.AdminPages.Reply;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the POST routes of the admin port: checks the bearer token, parses the body, and runs the command on the loop.
 * JSON is read and written on a worker thread, because the HTTP port may share its thread with the loop.
 */
public final class AdminCommands {
    private static final Logger LOG = LoggerFactory.getLogger(AdminCommands.class);

    private final LoopGateway loop;
    private final Supplier<List<String>> tokens;
    private final int timeoutMs;
    private final Map<String, Command> commands;
    private final Executor worker;

    /** The handler of one route. */
    public interface Command {
        /** Parses a request body. Runs on the worker thread, so it must not touch the member. */
        Action parse(String body);
    }

    /** A request that is answered on the worker thread, without the loop. */
    public record Answered(CommandResult result) implements Action {
        @Override
        public CompletionStage<CommandResult> start(MemberView view) {
            return result.completed();
        }
    }

    /** A parsed request. */
    public interface Action {
        /** Starts the command. Runs on the loop. */
        CompletionStage<CommandResult> start(MemberView view);
    }

    /**
     * @param tokens returns the accepted bearer tokens; if there are none, all commands are refused
     * @param timeoutMs how long to wait for the result of a command
     * @param commands the handlers by path
     */
    public AdminCommands(
            LoopGateway loop, Supplier<List<String>> tokens, int timeoutMs, Map<String, Command> commands) {
        this(loop, tokens, timeoutMs, commands, loop.worker());
    }

    AdminCommands(
            LoopGateway loop,
            Supplier<List<String>> tokens,
            int timeoutMs,
            Map<String, Command> commands,
            Executor worker) {
        this.loop = loop;
        this.tokens = tokens;
        this.timeoutMs = timeoutMs;
        this.commands = commands;
        this.worker = worker;
    }

    /**
     * Handles one request. The reply is sent later and from another thread.
     *
     * @param bearer the token of the request, or empty if it has none
     */
    public void post(String path, String bearer, String body, Reply reply) {
        var unused = CompletableFuture.runAsync(() -> dispatch(path, bearer, body, reply), worker)
                .exceptionallyAsync(
                        failure -> {
                            send(internalError(failure), reply);
                            return null;
                        },
                        worker);
    }

    private void dispatch(String path, String bearer, String body, Reply reply) {
        var command = commands.get(path);
        var refusal = checkToken(bearer);
        if (command == null) {
            var paths = String.join(", ", new TreeSet<>(commands.keySet()));
            send(CommandResult.error(404, "No such command. Available: " + paths), reply);
        } else if (refusal != null) {
            send(refusal, reply);
        } else {
            run(command.parse(body), reply);
        }
    }

    private void run(Action action, Reply reply) {
        if (action instanceof Answered answered) {
            send(answered.result(), reply);
        } else {
            loop.call(
                    action::start,
                    result -> sendWhenDone(result, reply),
                    () -> send(CommandResult.error(503, LoopGateway.NO_RESPONSE), reply));
        }
    }

    /** Returns the response that refuses a request with this token, or null if the token is right. */
    @Nullable
    CommandResult checkToken(String bearer) {
        if (tokens.get().isEmpty()) {
            return CommandResult.error(403, "Admin commands are disabled: set quorate.adminTokenFile to a usable file");
        }
        return isAccepted(bearer)
                ? null
                : CommandResult.error(401, "Missing or wrong admin token: send Authorization: Bearer TOKEN");
    }

    /** Any thread may call this. */
    public boolean isAccepted(String bearer) {
        byte[] given = bearer.getBytes(StandardCharsets.UTF_8);
        return tokens.get().stream()
                .anyMatch(token -> MessageDigest.isEqual(token.getBytes(StandardCharsets.UTF_8), given));
    }

    private void sendWhenDone(CompletionStage<CommandResult> result, Reply reply) {
        var timedOut = CommandResult.error(
                504, "No result after " + timeoutMs + " ms. The command may still take effect: check /v1/status");
        var unused = result.toCompletableFuture()
                .completeOnTimeout(timedOut, timeoutMs, TimeUnit.MILLISECONDS)
                .exceptionally(AdminCommands::internalError)
                .thenAcceptAsync(done -> send(done, reply), worker);
    }

    private static CommandResult internalError(Throwable failure) {
        LOG.error("An admin command failed", failure);
        return CommandResult.error(500, "The command failed: see this member's log");
    }

    static void send(CommandResult result, Reply reply) {
        reply.send(result.status(), AdminPages.JSON, AdminJson.write(result.body()) + "\n");
    }
}
