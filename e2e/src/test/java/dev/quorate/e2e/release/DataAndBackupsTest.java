package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.FileSystem;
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
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that this build reads the released data and backups of each feature level from 2, and of the last release.
 *
 * <p>A fixture is a single member's data directory after a SIGKILL, and two backups of it. Its snapshot has every record
 * that the feature level adds, and the log after it every command. The writer for level 2 is
 * {@code LevelTwoFixtureWriter} in release 0.2.0, and that for the others is {@link DataFixtureWriter}.
 */
@ParameterizedClass
@MethodSource("fixtures")
class DataAndBackupsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Map<String, String> PATIENT = Map.of("QUORATE_TIMEOUT", "60s");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    private final Path zip;

    DataAndBackupsTest(String name) {
        zip = Fixtures.FOLDER.resolve(name);
    }

    static List<String> fixtures() throws IOException {
        return Fixtures.named("feature-level-[23].zip|member-.*");
    }

    /** Runs the command-line tool, which must succeed. */
    private static void run(Object... arguments) {
        CliRun.of(PATIENT, arguments).assertExit(ExitCode.OK);
    }

    /** Runs a release's command-line tool, which must succeed, and returns its output. */
    static String runOf(Release release, Object... arguments) throws Exception {
        var command = Stream.concat(
                Stream.of(Jvm.JAVA, "-XX:TieredStopAtLevel=1", "-cp", release.classPath("cli"), "dev.quorate.cli.Main"),
                Stream.of(arguments).map(String::valueOf));
        var builder = new ProcessBuilder(command.toList());
        builder.environment().putAll(PATIENT);
        return Programs.assertExit(0, builder);
    }

    private EnsembleProcesses.Options options(String name) throws IOException {
        return options(folder, name);
    }

    /** With another size limit than the fixture's, the member would announce it, and so change the digest. */
    static EnsembleProcesses.Options options(Path folder, String name) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), SampleTenants.TOKEN);
        return new EnsembleProcesses.Options(ServerKind.QUORATE, folder.resolve(name), 1)
                .with(Map.of(
                        "quorate.adminTokenFile",
                        token.toString(),
                        "DigestAuthenticationProvider.superDigest",
                        SampleData.SUPER_DIGEST,
                        "quorate.containerCheckMs",
                        "100",
                        "quorate.treeBytesLimit",
                        "10000000"));
    }

    @Tag("smoke")
    @Test
    void dataDirectoryOpensWithAllItsData() throws Exception {
        try (var fixture = FileSystems.newFileSystem(zip);
                var ensemble = EnsembleProcesses.prepare(options("opened"))) {
            MemberProcess member = ensemble.member(1);
            JsonNode stored = copyData(fixture, ensemble);
            ReleasedDataTest.assertSameDigest(data(ensemble), stored);
            member.start();
            await().atMost(LIMIT).untilAsserted(() -> ReleasedDataTest.assertSameState(member, stored));

            try (ZooKeeper resumed = ReleasedDataTest.resumeSession(fixture, member.clientAddress())) {
                ReleasedDataTest.assertSameTree(SampleData.asSuperuser(resumed), fixture, stored);
            }
            try (var anonymous = new ZooKeeper(member.clientAddress(), SampleData.SESSION_TIMEOUT_MS, event -> {})) {
                ReleasedDataTest.assertHiddenStateSurvived(anonymous, "/in-log");
            }
            assertTenants(fixture, member);
        }
    }

    @Tag("smoke")
    @ParameterizedTest
    @ValueSource(strings = {"plain.qbk", "encrypted.qbk"})
    void backupRestores(String name) throws Exception {
        try (var fixture = FileSystems.newFileSystem(zip);
                var ensemble = EnsembleProcesses.prepare(options("restored"))) {
            Path backup = Files.copy(fixture.getPath(name), folder.resolve(name));
            var restore = new ArrayList<Object>(
                    List.of("restore", backup, "--data-dir", data(ensemble), "--tenant-credentials=keep"));
            if (name.startsWith("encrypted")) {
                restore.addAll(List.of("--key-file", Files.copy(fixture.getPath("backup.key"), folder.resolve("key"))));
            }

            run(restore.toArray());

            assertRestored(fixture, ensemble);
        }
    }

    /** The release's server opens the fixture. Each version of the tool restores the other's backup of it. */
    @Test
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    void releaseAndThisBuildRestoreEachOthersBackups() throws Exception {
        Release release = Release.last();
        try (var fixture = FileSystems.newFileSystem(zip);
                var source = EnsembleProcesses.prepare(options("source").runFrom(release.serverClassPath()));
                var upgraded = EnsembleProcesses.prepare(options("upgraded"));
                var rolledBack = EnsembleProcesses.prepare(options("back").runFrom(release.serverClassPath()))) {
            MemberProcess member = source.member(1);
            JsonNode stored = copyData(fixture, source);
            member.start();
            // The leader raises a lower feature level, which changes the digest.
            String[] fields =
                    stored.get("level").asInt() == 3 ? new String[] {"inSync", "digest"} : new String[] {"inSync"};
            await().atMost(LIMIT).untilAsserted(() -> {
                ReleasedDataTest.assertSameFields(member, stored, fields);
                assertThat(member.assertStatus().level()).isEqualTo(3);
            });
            String endpoint = member.adminAddress().getAuthority();
            Path token = folder.resolve("token");
            Path key = Files.copy(fixture.getPath("backup.key"), folder.resolve("key"));
            Path older = folder.resolve("older.qbk");
            Path newer = folder.resolve("newer.qbk");
            runOf(release, "backup", older, "--endpoints", endpoint, "--token-file", token, "--key-file", key);
            run("backup", newer, "--endpoints", endpoint, "--token-file", token, "--key-file", key);

            String keep = "--tenant-credentials=keep";
            run("restore", older, "--data-dir", data(upgraded), "--key-file", key, keep);
            runOf(release, "restore", newer, "--data-dir", data(rolledBack), "--key-file", key, keep);

            assertRestored(fixture, upgraded);
            assertRestored(fixture, rolledBack);
        }
    }

    private static Path data(EnsembleProcesses ensemble) {
        return ensemble.member(1).folder().resolve("data");
    }

    /** Returns the status that the fixture's member had. */
    private static JsonNode copyData(FileSystem fixture, EnsembleProcesses ensemble) throws IOException {
        Folders.copy(fixture.getPath("data"), data(ensemble));
        return JSON.readTree(Files.readString(fixture.getPath("status.json")));
    }

    private void assertRestored(FileSystem fixture, EnsembleProcesses ensemble) throws Exception {
        ensemble.member(1).start();
        ensemble.awaitServing(LIMIT);
        try (ZooKeeper client = SampleData.connect(ensemble.connectString())) {
            // A restore deletes the ephemeral znodes and replaces the configuration, which changes these lines.
            String changed = "(/zookeeper/config|/imported|/in-(log|snapshot)(/queue)?|.*/ephemeral|.*/item-0+1) .*";
            assertThat(SampleData.dump(SampleData.asSuperuser(client), "/").stream()
                            .filter(line -> !line.matches(changed)))
                    .hasSizeGreaterThan(20)
                    .containsExactlyElementsOf(Files.readAllLines(fixture.getPath("tree.txt")).stream()
                            .filter(line -> !line.matches(changed))
                            .toList());
        }
        assertTenants(fixture, ensemble.member(1));
    }

    private void assertTenants(FileSystem fixture, MemberProcess member) throws Exception {
        if (Files.exists(fixture.getPath("tenants.txt"))) {
            assertThat(SampleTenants.dump(member)).isEqualTo(Files.readAllLines(fixture.getPath("tenants.txt")));
            SampleTenants.assertEnforced(member, "tenant-in-snapshot");
            SampleTenants.assertEnforced(member, "tenant-in-log");
        }
    }
}
