package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Jvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the start-up log of the server. It runs as a process, because logging is configured once per JVM. */
@Tag("integration")
class MainTest {
    @Test
    void developmentModeListensOnLoopbackAndNamesItsData(@TempDir Path folder) throws Exception {
        var command = new ProcessBuilder(Jvm.running(Main.class.getName(), "--dev")).redirectErrorStream(true);
        command.environment().put("XDG_DATA_HOME", folder.toString());
        command.environment().put("JVMFLAGS", "-Dzookeeper.admin.serverPort=0 -Dzookeeper.clientPort=0");
        var member = command.start();
        CompletableFuture.delayedExecutor(2, TimeUnit.MINUTES).execute(member::destroyForcibly);
        try (var log = member.inputReader(UTF_8)) {
            assertThat(log.lines()
                            .filter(line -> line.contains("Development mode"))
                            .findFirst())
                    .get()
                    .asString()
                    .containsPattern("127\\.0\\.0\\.1:[1-9]")
                    .contains(folder.resolve("quorate/dev").toString());
            assertThat(folder.resolve("quorate/dev/epoch.0")).exists();
        } finally {
            member.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zkServer.sh start-foreground", "--dev"})
    void imageSaysToRemoveACommandThatItCannotRun(String command, @TempDir Path folder) throws Exception {
        var builder = new ProcessBuilder(Jvm.running(Launcher.class.getName(), command.split(" ", -1)));
        // The data directory cannot be created, so no member starts in any case.
        builder.environment()
                .put("XDG_DATA_HOME", Files.createFile(folder.resolve("file")).toString());
        var launcher = builder.redirectErrorStream(true).start();
        assertThat(launcher.getInputStream()).asString(UTF_8).contains("remove the container's command");
        assertThat(launcher.waitFor()).isEqualTo(2);
    }

    @Test
    void newMemberThatMustNotBeStandaloneExitsWithoutServerLines(@TempDir Path folder) throws Exception {
        var config = Files.write(
                folder.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + folder.resolve("data"),
                        "clientPort=0",
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false",
                        "standaloneEnabled=false",
                        "dynamicConfigFile=" + Files.createFile(folder.resolve("zoo.cfg.dynamic"))));
        var member = new ProcessBuilder(Jvm.running(Main.class.getName(), config.toString()))
                .redirectErrorStream(true)
                .start();
        CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(member.toHandle()::destroyForcibly);
        assertThat(member.getInputStream()).asString(UTF_8).contains("no server.N line", "remove standaloneEnabled");
        assertThat(member.waitFor()).isEqualTo(2);
    }

    /** Fails if a logger is created while the configuration is read, which is before logging is configured. */
    @Test
    void startUpSummaryIsLoggedInTheConfiguredFormat(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        var config = Files.write(
                folder.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + folder.resolve("data"),
                        "clientPort=" + port,
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false",
                        "quorate.logFormat=json"));
        var member = new ProcessBuilder(Jvm.running(Main.class.getName(), config.toString()))
                .redirectErrorStream(true)
                .start();
        CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(member::destroyForcibly);
        try (var log = member.inputReader(UTF_8)) {
            assertThat(log.lines()
                            .filter(line -> line.contains("Started member 1"))
                            .findFirst())
                    .get()
                    .asString()
                    .startsWith("{")
                    .contains(
                            "\"level\":\"INFO\"",
                            "members=[1]",
                            "clientAddress=127.0.0.1:" + port,
                            "maxHeapMiB=",
                            "sessionTimeoutMs=6000..60000",
                            "peerTimeoutMs=1000");
        } finally {
            member.destroyForcibly().waitFor();
        }
    }
}
