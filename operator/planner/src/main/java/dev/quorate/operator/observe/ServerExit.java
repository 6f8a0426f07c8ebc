package dev.quorate.operator.observe;

import dev.quorate.admin.ReplyText;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Describes why the server's container has terminated. */
final class ServerExit {
    /** Without a termination message, the kubelet takes this much of the log's end, so the first line may be cut. */
    private static final int LOG_TAIL_BYTES = 2048;

    private static final int MAX_QUOTED_CHARS = 600;
    private static final int KILLED = 137;

    /** A log line as text or JSON, or the JVM's echo of its options, which may hold a secret. */
    private static final Pattern NO_CAUSE = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT|\\{|(NOTE: )?Picked up ");

    private ServerExit() {}

    static String describe(ContainerStateTerminated exit) {
        int code = Objects.requireNonNullElse(exit.getExitCode(), -1);
        if ("OOMKilled".equals(exit.getReason())) {
            return "the container was OOMKilled (exit code " + code + "): raise spec.resources.limits.memory";
        }
        if (code == KILLED) {
            return "the container was killed (exit code 137), often after a failed liveness probe or for lack of memory";
        }
        String cause = cause(Objects.requireNonNullElse(exit.getMessage(), ""));
        String summary = switch (code) {
            case 2 -> "the server rejected its configuration";
            case 3 -> "the server ran out of memory";
            case 10 -> "the server hit a disk error";
            case 11 -> "the server cannot use its data directory";
            case 13 -> "the release does not support the ensemble's feature level";
            default -> "the container terminated";
        };
        return summary + " (exit code " + code + ")"
                + (cause.isEmpty() ? "" : ": \"" + cause + "\"")
                + (code == 3 ? "; raise spec.resources.limits.memory" : "")
                + (code != 3 && cause.isEmpty() ? "; see the container log" : "");
    }

    /** Returns what the server or the JVM has written after its last log line. */
    private static String cause(String message) {
        List<String> lines = message.lines()
                .skip(
                        message.getBytes(StandardCharsets.UTF_8).length >= LOG_TAIL_BYTES && message.contains("\n")
                                ? 1
                                : 0)
                .toList();
        List<String> last = lines.reversed().stream()
                .takeWhile(line -> !NO_CAUSE.matcher(line).lookingAt())
                .toList()
                .reversed();
        return ReplyText.shorten(String.join(" ", last).strip(), MAX_QUOTED_CHARS);
    }
}
