package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.args;
import static dev.quorate.cli.backup.Clients.files;
import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import dev.quorate.testkit.TestS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests writing, listing, pruning and restoring backups in S3, and the errors for unusable storage. It uses a real S3
 * server with a certificate from a private CA.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class S3BackupTest {
    /** The first link of the SDK's credential chain. The last property keeps it from looking any further. */
    static final Map<String, String> PROPERTIES = Map.of(
            "aws.accessKeyId", TestS3.ACCESS_KEY,
            "aws.secretAccessKey", TestS3.SECRET_KEY,
            "aws.disableEc2Metadata", "true");

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final Cli offline = new Cli();
    private InProcessEnsemble ensemble;
    private TestS3 server;
    private List<String> s3;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        assumeTrue(TestS3.isInstalled() || Boolean.getBoolean("quorate.test.requireTools"), "needs rclone 1.65");
        PROPERTIES.forEach(System::setProperty);
        var authority = new TestCa("storage");
        server = new TestS3(folder, "127.0.0.1", authority.issue("CN=s3", "127.0.0.1"));
        started.push(server);
        ensemble = new InProcessEnsemble(folder.resolve("ensemble"), 1);
        started.push(ensemble);
        Path caFile = Files.writeString(folder.resolve("ca.crt"), "\uFEFF" + authority.pem());
        s3 = List.of("--s3-endpoint=" + server.endpoint(), "--s3-path-style", "--s3-cacert=" + caFile);
    }

    @AfterAll
    void stop() throws Exception {
        PROPERTIES.keySet().forEach(System::clearProperty);
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    @Test
    void backupsAreListedAndPruned() throws IOException {
        String place = "s3://backups/a b/";
        var locations = new ArrayList<String>();
        for (int i = 0; i < 3; i++) {
            locations.add(ensemble.cli()
                    .ok(args(s3, "backup", place, "-o", "json"))
                    .json()
                    .get("location")
                    .asText());
        }
        Files.writeString(server.bucket().resolve("a b/foreign.qbk"), "not a backup");

        Cli.Run listing = offline.ok(args(s3, "backups", place, "-o", "json"));
        assertThat(listing.json().findValuesAsText("location")).isEqualTo(locations);
        assertThat(listing.err()).contains("foreign.qbk is not a Quorate backup");
        assertThat(ensemble.cli().fails(ExitCode.CONFLICT, args(s3, "backup", locations.getFirst())))
                .contains("already exists");
        offline.ok(args(s3, "prune", place, "--keep=2", "--yes"));
        offline.ok(args(s3, "prune", locations.getLast(), "--yes"));
        assertThat(offline.ok(args(s3, "backups", place, "-o", "json")).json().findValuesAsText("location"))
                .containsExactly(locations.get(1));
    }

    @Test
    void encryptedBackupOfSeveralPartsIsRestored(@TempDir Path folder) throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "k".repeat(32));
        try (var large = new InProcessEnsemble(folder.resolve("large"), 1);
                var client = Clients.connect(large.clientAddress(1))) {
            byte[] data = new byte[1_000_000];
            new Random(1).nextBytes(data);
            for (int i = 0; i < 18; i++) {
                client.create("/" + i, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            large.cli().ok(args(s3, "backup", "s3://backups/large.qbk", "--key-file", key));
        }
        Path data = folder.resolve("data");

        offline.ok(args(s3, "restore", "s3://backups/large.qbk", "--key-file", key, "--data-dir", data));

        assertThat(Files.size(server.bucket().resolve("large.qbk"))).isGreaterThan(16 << 20);
        assertThat(offline.ok(line("inspect", data, "-o", "json"))
                        .json()
                        .get("znodes")
                        .asInt())
                .isEqualTo(18 + 4);
    }

    @Test
    void unusableStorageIsNamedAndGetsNoObject() throws IOException {
        String place = "s3://backups/failed/";
        String closed = "--s3-endpoint=http://127.0.0.1:" + FreePorts.next();
        Cli cli = ensemble.cli();

        assertThat(cli.fails(ExitCode.UNREACHABLE, line("backup", place, closed, "--s3-path-style")))
                .contains(place, "unreachable");
        assertThat(cli.fails(ExitCode.UNREACHABLE, args(s3.subList(0, 2), "backup", place)))
                .contains("see --s3-cacert");
        assertThat(cli.fails(ExitCode.NOT_FOUND, args(s3, "backup", "s3://missing/")))
                .contains("NoSuchBucket");
        assertThat(cli.fails(ExitCode.NOT_FOUND, args(s3, "inspect", place + "x.qbk")))
                .contains("NoSuchKey");
        System.setProperty("aws.secretAccessKey", "wrong-secret");
        try {
            assertThat(cli.fails(ExitCode.DENIED, args(s3, "backup", place)))
                    .contains("SignatureDoesNotMatch")
                    .doesNotContain("wrong-secret");
        } finally {
            PROPERTIES.forEach(System::setProperty);
        }
        assertThat(files(server.bucket().resolve("failed"))).isEmpty();
    }
}
