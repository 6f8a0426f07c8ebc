package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.cli.Main;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.e2e.process.DataFolders;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that this build opens a checked-in data directory of feature level 2, and restores checked-in backups of format
 * 1, without losing data. {@link LevelTwoFixtureWriter} wrote them.
 */
@Tag("smoke")
class LevelTwoDataTest {
    /** With another limit than the fixture's, the member would announce it, and so change the digest. */
    static final long TREE_BYTES_LIMIT = 10_000_000;

    private static final Path FIXTURE = ReleasedDataTest.FIXTURES.resolve("feature-level-2.zip");
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    /** Runs the command-line tool, which must succeed. */
    static void run(Object... arguments) {
        var output = new ByteArrayOutputStream();
        var pipes = new Terminal.Devices(Terminal.Device.PIPE, Terminal.Device.PIPE, Terminal.Device.PIPE);
        var terminal = new Terminal(InputStream.nullInputStream(), output, output, pipes, Map.of());
        int exitCode = Main.run(
                terminal, false, Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(exitCode).as(output.toString(StandardCharsets.UTF_8)).isZero();
    }

    private EnsembleProcesses.Options options() {
        return new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 1)
                .with(Map.of(
                        "quorate.containerCheckMs", "100", "quorate.treeBytesLimit", Long.toString(TREE_BYTES_LIMIT)));
    }

    @Test
    void dataDirectoryOpensWithAllItsData() throws Exception {
        try (var fixture = FileSystems.newFileSystem(FIXTURE);
                var ensemble = EnsembleProcesses.prepare(options())) {
            MemberProcess member = ensemble.member(1);
            DataFolders.copy(fixture.getPath("data"), member.folder().resolve("data"));
            JsonNode stored = JSON.readTree(Files.readString(fixture.getPath("status.json")));

            member.start();
            await().atMost(LIMIT).untilAsserted(() -> ReleasedDataTest.assertSameState(member, stored));

            try (ZooKeeper resumed = ReleasedDataTest.resumeSession(fixture, member.clientAddress())) {
                assertThat(SampleData.dump(resumed, "/")).isEqualTo(Files.readAllLines(fixture.getPath("tree.txt")));
            }
            try (var anonymous = new ZooKeeper(member.clientAddress(), SampleData.SESSION_TIMEOUT_MS, event -> {})) {
                ReleasedDataTest.assertHiddenStateSurvived(anonymous, "/in-log");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain.qbk", "encrypted.qbk"})
    void backupRestores(String name) throws Exception {
        try (var fixture = FileSystems.newFileSystem(FIXTURE);
                var ensemble = EnsembleProcesses.prepare(options())) {
            MemberProcess member = ensemble.member(1);
            Path backup = Files.copy(fixture.getPath(name), folder.resolve(name));
            var restore = new ArrayList<Object>(
                    List.of("restore", backup, "--data-dir", member.folder().resolve("data")));
            if (name.startsWith("encrypted")) {
                restore.addAll(List.of("--key-file", Files.copy(fixture.getPath("backup.key"), folder.resolve("key"))));
            }

            run(restore.toArray());
            member.start();
            ensemble.awaitServing(LIMIT);

            try (ZooKeeper client = SampleData.connect(member.clientAddress())) {
                // A restore deletes the ephemeral znodes and replaces the configuration, which changes these lines.
                String changed = "(/zookeeper/config|/imported|/in-log|/in-log/queue|.*/ephemeral|.*/item-0+1) .*";
                assertThat(SampleData.dump(client, "/").stream().filter(line -> !line.matches(changed)))
                        .hasSizeGreaterThan(20)
                        .containsExactlyElementsOf(Files.readAllLines(fixture.getPath("tree.txt")).stream()
                                .filter(line -> !line.matches(changed))
                                .toList());
            }
        }
    }
}
