package dev.quorate.ensemble.logging;

import dev.quorate.admin.ReplyText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Gives Kubernetes the reason for an exit. The log's end is no substitute, because a stack trace displaces the reason. */
public final class TerminationLog {
    /** The kubelet creates this file in each container, and copies it into the Pod's status. */
    public static final Path FILE = Path.of("/dev/termination-log");

    /** The file is on the node's disk, which may be stalled. */
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private TerminationLog() {}

    /** Does nothing unless the file exists. */
    public static void write(Path file, String reason) {
        Thread writer = Thread.ofPlatform().daemon().name("termination-log").start(() -> {
            try {
                Files.writeString(file, ReplyText.shorten(reason), StandardOpenOption.TRUNCATE_EXISTING);
            } catch (IOException absent) {
                // The log has the reason too.
            }
        });
        try {
            writer.join(LIMIT);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
