package dev.quorate.e2e.soak;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Prints what the soak does, and appends it to a file. A line has the time of day, to find it in the members' logs. */
final class Progress {
    private final Path file;
    private final long startNs = System.nanoTime();

    Progress(Path file) {
        this.file = file;
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    void print(String text) {
        String line = "%s %4d min  %s%n"
                .formatted(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS), elapsed().toMinutes(), text);
        System.out.print(line);
        try {
            Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    void print(Throwable failure) {
        var trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        print(trace.toString().strip());
    }
}
