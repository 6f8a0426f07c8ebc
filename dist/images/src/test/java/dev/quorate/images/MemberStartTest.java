package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts a member from the files of its image, and checks how fast it serves and that it uses the cache. */
@Tag("images")
class MemberStartTest {
    private static final Path ROOT = Path.of("target/ensemble/root").toAbsolutePath();
    private static final int SAMPLES = 5;

    @TempDir
    Path folder;

    @Test
    void memberServesSoonAfterItsJvmStarts() throws Exception {
        var starts = new ArrayList<Duration>();
        var bareJvms = new ArrayList<Duration>();
        var version =
                new ProcessBuilder(ROOT.resolve(Staged.JAVA).resolve("bin/java").toString(), "-version");
        for (int i = 0; i < SAMPLES; i++) {
            starts.add(timeUntilServing(folder.resolve("start" + i), "-Xlog:disable"));
            bareJvms.add(
                    Durations.time(() -> assertThat(version.start().waitFor()).isZero()));
        }
        Durations.compare("the start of a member", starts, Durations.Limit.of(Duration.ofMillis(500), 20, bareJvms));
    }

    @Test
    void classesAreLoadedFromTheArchive() throws Exception {
        timeUntilServing(folder, "-Xlog:class+load");
        assertThat(Files.readAllLines(folder.resolve("log")))
                .anyMatch(line -> line.contains("server.Server source"))
                .filteredOn(line -> line.contains("source: file:"))
                .as("classes loaded from jars")
                .hasSizeLessThan(25);
    }

    /** A JVM that cannot use the cache must start as if there were none. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:-UseG1GC -XX:+UseSerialGC",
                "-XX:+UseZGC",
                "-XX:-UseCompactObjectHeaders",
                "-Xmx32m",
                "-Xmx40g",
                "-Xshare:off",
                "-XX:SharedArchiveFile=missing.jsa",
                "-XX:AOTCache=missing.aot",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Xbootclasspath/a:opt/quorate/native"
            })
    void memberStartsSilentlyWithFlagsThatTheTrainingLacked(String userFlags) throws Exception {
        timeUntilServing(folder, userFlags);
        assertThat(Files.readAllLines(folder.resolve("log")))
                .filteredOn(line -> !line.startsWith("Picked up JAVA_TOOL_OPTIONS") && !line.contains("Started member"))
                .noneMatch(line -> line.matches("(?i).*(\\baot|\\bcds\\b|archive|shared).*"));
    }

    /** The launcher's JVM has bound the JMX port before the member's JVM needs it. */
    @Test
    void memberServesWithAnAgentRemoteJmxAndAFlightRecording() throws Exception {
        timeUntilServing(folder, JvmOptionsTest.monitoringOptions(folder));
        assertThat(Files.readString(folder.resolve("log"))).contains(JvmOptionsTest.Agent.GREETING);
    }

    /** Machine code from the build machine would crash a member on a CPU with fewer instructions. */
    @Test
    void cacheHoldsProfilesButNoMachineCode() throws Exception {
        assumeTrue(Files.exists(ROOT.resolve("opt/quorate/member.aot")), "skipped: the image is reproducible");
        timeUntilServing(folder, "-Xlog:aot+codecache+init=debug -XX:+AOTPrintTrainingInfo");
        assertThat(Files.readString(folder.resolve("log")))
                .contains("dev/quorate/ensemble/zab/Peer")
                .doesNotContainPattern("Loaded \\d+ AOT code entries");
    }

    private static Duration timeUntilServing(Path folder, String userFlags) throws Exception {
        int port = FreePorts.next();
        var command = command(Files.createDirectories(folder), port, userFlags).directory(ROOT.toFile());
        long startNs = System.nanoTime();
        try (var member = new ChildProcess(command, folder.resolve("log"))) {
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> isServing(port));
            return Duration.ofNanos(System.nanoTime() - startNs);
        }
    }

    private static boolean isServing(int port) {
        try {
            return RawClient.ask(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), "isro")
                    .equals("rw");
        } catch (IOException notListening) {
            return false;
        }
    }

    private static ProcessBuilder command(Path folder, int port, String userFlags) throws IOException {
        var config = Files.write(
                folder.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + folder.resolve("data"),
                        "clientPort=" + port,
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false"));
        // The archive requires the class path of the image: the product's own jar, then the others by name.
        var jars = Staged.sorted(ROOT.resolve(Staged.QUORATE).resolve("lib")).stream()
                .sorted(Comparator.comparing(
                        jar -> !jar.getFileName().toString().startsWith("ensemble-")))
                .toList();
        var command = new Staged(ROOT, jars).program(Product.SERVER.mainClass()).command(config.toString());
        command.environment().put("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=512m -XX:ActiveProcessorCount=2 " + userFlags);
        return command;
    }
}
