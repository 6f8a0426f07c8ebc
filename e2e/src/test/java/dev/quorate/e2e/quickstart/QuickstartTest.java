package dev.quorate.e2e.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.localcluster.process.ServerClasses;
import dev.quorate.localcluster.quickstart.Quickstart;
import dev.quorate.testkit.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quickstart starts members, applies an edited file, and leaves no process behind after Ctrl-C. */
class QuickstartTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private Path output() {
        return folder.resolve("output");
    }

    private void awaitOutput(String text) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(output()).content().contains(text));
    }

    static ChildProcess start(Path file, Path data, Path output) throws IOException {
        // A background build ignores SIGINT, and its children would inherit that.
        var command = new ProcessBuilder(
                "env",
                "--default-signal=INT",
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dquorate.archive=" + System.getProperty("quorate.archive", ""),
                "-cp",
                ServerClasses.path(),
                Quickstart.class.getName(),
                "--data",
                data.toString(),
                file.toString());
        return new ChildProcess(command, output);
    }

    @Test
    void editedFileIsAppliedAndInterruptStopsEverything() throws Exception {
        var example = Files.readString(Path.of("../docs/examples/ensemble.yaml"));
        var file = Files.writeString(folder.resolve("ensemble.yaml"), example);
        var quickstart = start(file, folder.resolve("data"), output());
        try {
            awaitOutput("zkCli.sh -server 127.");
            awaitOutput("/env && bin/quorate ui");
            awaitOutput("Ready");
            Files.writeString(file, example.replace("replicas: 3", "replica: 3"));
            awaitOutput("not applied: " + file + ": spec has no field replica");
            Files.writeString(file, example.replace("replicas: 3", "replicas: 3\n  config: {snapCount: \"1\"}"));
            awaitOutput("Waiting: spec.config: ");
            Files.writeString(file, example.replace("replicas: 3", "replicas: 1"));
            awaitOutput("applied again");
            awaitOutput(" gone");
            List<ProcessHandle> members = quickstart.handle().descendants().toList();
            assertThat(members).isNotEmpty();
            quickstart.signal("INT"); // as Ctrl-C does
            assertThat(quickstart.awaitExit(LIMIT)).isTrue();
            assertThat(members).noneMatch(ProcessHandle::isAlive);
        } finally {
            quickstart.handle().descendants().forEach(ProcessHandle::destroyForcibly);
            quickstart.kill();
        }
    }
}
