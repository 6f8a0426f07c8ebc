package dev.quorate.ensemble.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.member.port.AuditEvent;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the audit log when its output stalls, fails or is renamed. */
class AuditLogTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void stalledOutputDropsEventsInsteadOfBlockingAndReportsTheGap() {
        var resumed = new CompletableFuture<Boolean>();
        var lines = new ConcurrentLinkedQueue<String>();
        String path = "/" + "x".repeat(100_000);
        int events = 2 * (int) (AuditLog.MAX_QUEUED_BYTES / path.length());
        try (var log = new AuditLog(1, batch -> {
            resumed.orTimeout(60, TimeUnit.SECONDS).join();
            lines.addAll(new String(batch, UTF_8).replace(path, "/x").lines().toList());
        })) {
            log.start();
            for (int i = 0; i < events; i++) {
                log.onClientOperation(deletion(path));
            }
            assertThat(log.dropped()).isPositive();

            resumed.complete(true);
            await().atMost(LIMIT)
                    .until(() ->
                            lines.stream().filter(line -> line.contains("/x")).count() == events - log.dropped());
            assertThat(lines).anyMatch(line -> line.contains("\"operation\":\"auditEventsDropped\""));
        }
    }

    @Test
    void fileIsCreatedAgainAfterAFailureOrARename(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("logs/audit.log");
        try (var log = new AuditLog(1, AuditLog.Output.file(file))) {
            log.start();
            await().atMost(LIMIT).until(() -> log.dropped() == 1);

            Files.createDirectory(folder.resolve("logs"));
            log.onClientOperation(deletion("/first"));
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> Files.readString(file).contains("/first"));
            assertThat(Files.readString(file)).contains("\"count\":1");

            Files.move(file, folder.resolve("rotated"));
            log.onClientOperation(deletion("/second"));
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> Files.readString(file).contains("/second"));
        }
    }

    private static AuditEvent deletion(String path) {
        return new AuditEvent(Caller.ENSEMBLE, "", "delete", path, null, List.of(), 1, ErrorCode.OK);
    }
}
