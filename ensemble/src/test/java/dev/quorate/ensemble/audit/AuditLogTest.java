package dev.quorate.ensemble.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.member.port.AuditEvent;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    void newFileIsClosedToOtherUsers(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("audit.log");
        AuditLog.Output.file(file).write(new byte[1]);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .matches("rw-[r-]-----");
    }

    @Test
    void existingFileKeepsItsModeAcrossARotation(@TempDir Path folder) throws IOException {
        var mode = PosixFilePermissions.fromString("rw-------");
        Path file = Files.createFile(folder.resolve("audit.log"), PosixFilePermissions.asFileAttribute(mode));
        var output = AuditLog.Output.file(file);
        output.write(new byte[1]);
        Path rotated = Files.move(file, folder.resolve("rotated"));
        output.write(new byte[1]);

        assertThat(Files.getPosixFilePermissions(rotated)).isEqualTo(mode);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(mode);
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

    @ParameterizedTest
    @ValueSource(strings = {"SHA1", "SHA-256", "SHA3-256", "MD5"})
    void digestCredentialWithoutAColonIsHidden(String algorithm) throws Exception {
        var word = digest(algorithm, "s3cret", "s3cret".getBytes(UTF_8));
        var latin1 = digest(algorithm, "s3cret\uFFFD", "s3creté".getBytes(StandardCharsets.ISO_8859_1));
        var alice = digest(algorithm, "alice", "alice:s3cret".getBytes(UTF_8));
        var caller = new Caller(1, List.of(word, latin1, alice));
        List<Acl> acl = Stream.of(word, new AuthIdentity("digest", "s3cret"), alice)
                .map(identity -> new Acl(Acl.READ, identity))
                .toList();
        var event = new AuditEvent(caller, "", "setAcl", "/a", null, acl, 1, ErrorCode.OK);

        assertThat(AuditLine.format(0, 1, AuditLine.ofClient(event)))
                .contains("\"user\":[\"digest:***\",\"digest:***\",\"digest:alice\"]")
                .contains("\"acl\":[\"digest:***:r\",\"digest:***:r\",\"digest:alice:r\"]");
        assertThat(caller.userLabels()).containsExactly("digest:***", "digest:alice");
    }

    private static AuthIdentity digest(String algorithm, String user, byte[] credential) throws Exception {
        byte[] hash = MessageDigest.getInstance(algorithm).digest(credential);
        return new AuthIdentity("digest", user + ":" + Base64.getEncoder().encodeToString(hash));
    }
}
