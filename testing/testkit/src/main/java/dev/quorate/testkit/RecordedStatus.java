package dev.quorate.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The responses to {@code GET /v1/status} that a single member of a real release has sent. */
public final class RecordedStatus {
    private RecordedStatus() {}

    /** @param release 0.8.0 or 0.9.0 */
    public static String of(String release) {
        try (var in = RecordedStatus.class.getResourceAsStream("status-" + release + ".json")) {
            return new String(Objects.requireNonNull(in, release).readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
