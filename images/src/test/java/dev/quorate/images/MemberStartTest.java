package dev.quorate.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member does when it starts from the files of its image: unlike a time, that is the same on a busy machine. */
@Tag("images")
class MemberStartTest {
    private static final Path ROOT = Path.of("target/ensemble/root").toAbsolutePath();

    /** Loaded when the first entry has been applied. */
    private static final String FOUNDED = "dev.quorate.ensemble.tree.Outcome$Founded ";

    /** What the JVM and the member logged. */
    private static List<String> log = List.of();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Process member = command(folder).directory(ROOT.toFile()).redirectErrorStream(true).start();
        CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(member::destroyForcibly);
        try (var output = member.inputReader(UTF_8)) {
            log = output.lines().takeWhile(line -> !line.contains(FOUNDED)).toList();
        } finally {
            member.destroyForcibly().waitFor();
        }
        assertThat(log).anyMatch(line -> line.contains("in sync in epoch 1"));
    }

    private static ProcessBuilder command(Path folder) throws IOException {
        var config = Files.write(folder.resolve("zoo.cfg"), List.of("dataDir=" + folder.resolve("data"),
                "clientPort=" + freePort(), "clientPortAddress=127.0.0.1", "admin.enableServer=false"));
        // The product's own jar is the first by name, too.
        var staged = new Staged(ROOT, Staged.sorted(ROOT.resolve(Staged.QUORATE).resolve("lib")));
        return new ProcessBuilder(ClassArchive.java(staged), "-Xshare:on", "-XX:SharedArchiveFile=" + staged.archive(),
                "-Djava.library.path=" + Staged.QUORATE + "/native", "-XX:MaxRAM=512m", "-XX:ActiveProcessorCount=2",
                "-Xlog:class+load,gc", "-cp", staged.classPathHere(), "dev.quorate.ensemble.Main", config.toString());
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Test
    void itsClassesAreInTheArchive() {
        assertThat(log).filteredOn(line -> line.contains("source: file:"))
                .as("classes from jars; bin/record-classes adds them to the archive").hasSizeLessThan(25);
    }

    @Test
    void itsFirstHeapIsLargeEnoughNotToBeMarked() {
        assertThat(log).anyMatch(line -> line.contains("Using G1")).noneMatch(line -> line.contains("Concurrent Mark"));
    }

    @Test
    void itFindsItsHmacWithoutSettingUpCurves() {
        assertThat(log).anyMatch(line -> line.contains("HmacSHA256")).noneMatch(line -> line.contains("CurveDB"));
    }
}
