package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs three member processes with {@link Writer}s spread over them, and measures the writers' pauses and disconnects.
 */
final class EnsembleWithWriters implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int MEMBERS = 3;

    private final EnsembleProcesses ensemble;
    private final List<Writer> writers = new ArrayList<>();

    private EnsembleWithWriters(EnsembleProcesses ensemble) {
        this.ensemble = ensemble;
    }

    /** @param settings extra lines of every zoo.cfg */
    static EnsembleWithWriters start(Path folder, int writers, Map<String, String> settings)
            throws IOException, InterruptedException {
        var written = new EnsembleWithWriters(EnsembleProcesses.start(
                new EnsembleProcesses.Options(ServerKind.chosen(), folder, MEMBERS).with(settings)));
        try {
            for (int i = 0; i < writers; i++) {
                MemberProcess member = written.ensemble.member(1 + i % MEMBERS);
                var writer = new Writer("/writer-" + i, member.id(), member.clientAddress());
                written.writers.add(writer);
                writer.start();
            }
            return written;
        } catch (IOException | RuntimeException failed) {
            written.close();
            throw failed;
        }
    }

    EnsembleProcesses members() {
        return ensemble;
    }

    List<Writer> writers() {
        return writers;
    }

    /** Waits until each selected writer has had another write acknowledged. */
    void awaitWrites(Predicate<Writer> which) {
        long sinceNs = System.nanoTime();
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertThat(writers)
                        .filteredOn(which)
                        .allMatch(writer -> writer.lastAcknowledgedNs() - sinceNs > 0, "has written"));
    }

    /** An action during which write gaps are measured. */
    interface Action {
        void run() throws Exception;
    }

    /** The longest time between two acknowledgments of any selected writer during the action. */
    long longestGapMs(Predicate<Writer> which, Action action) throws Exception {
        writers.forEach(Writer::forgetGap);
        action.run();
        return writers.stream()
                        .filter(which)
                        .mapToLong(Writer::longestGapNs)
                        .max()
                        .orElseThrow()
                / 1_000_000;
    }

    /** How often each writer's connection was lost so far. */
    Map<Writer, Integer> disconnects() {
        Map<Writer, Integer> disconnects = new HashMap<>();
        writers.forEach(writer -> disconnects.put(writer, writer.disconnects()));
        return disconnects;
    }

    /** Fails if a selected writer was disconnected since the given counts, or any writer's session expired. */
    void checkConnections(Predicate<Writer> which, Map<Writer, Integer> since, String when) {
        assertThat(writers)
                .as("connections, %s", when)
                .filteredOn(which)
                .allMatch(writer -> writer.disconnects() == since.getOrDefault(writer, -1), "stayed connected");
        assertThat(writers).as("sessions, %s", when).noneMatch(Writer::expired);
    }

    @Override
    public void close() throws InterruptedException {
        try (ensemble) {
            for (Writer writer : writers) {
                writer.close();
            }
        }
        writers.forEach(Writer::check);
    }
}
