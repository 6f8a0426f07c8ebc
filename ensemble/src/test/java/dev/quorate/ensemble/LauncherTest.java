package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.system.Exec;
import dev.quorate.testkit.NeedsLinux;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the image's entry point replaces its JVM, and what the next one inherits. */
class LauncherTest {
    private static final String IMAGE_FLAG = "-XX:MaxRAMPercentage=45";
    private static final long GIB = 1L << 30;

    @Test
    void heapFollowsTheContainersLimit() {
        assertThat(Launcher.heapFlags(List.of(IMAGE_FLAG, "-XX:+UseG1GC", "-Dnote=-Xmx"), GIB, GIB * 45 / 100))
                .contains(List.of(
                        "-Xmx" + (MemoryBudget.ofContainer(GIB).heapBytes() >> 20) + "m",
                        "-Dquorate.containerBytes=" + GIB));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmx200m", "-Xms200m", "-XX:MaxHeapSize=200m", "-XX:MaxRAM=1g", IMAGE_FLAG})
    void heapThatTheUserChoseStays(String flag) {
        assertThat(Launcher.heapFlags(List.of(IMAGE_FLAG, flag), GIB, 200 << 20))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 256 << 20})
    void heapStaysWithoutALimitOrInASmallContainer(long containerBytes) {
        assertThat(Launcher.heapFlags(List.of(IMAGE_FLAG), containerBytes, 124 << 20))
                .isEmpty();
    }

    @Test
    void heapThatExceedsTheContainerGetsAWarning() {
        assertThat(Launcher.heapWarning(GIB, 2 * GIB, () -> "Remove -Xmx").orElseThrow())
                .contains("2048 MiB", "1024 MiB", "-Xmx");
        assertThat(Launcher.heapWarning(GIB, GIB / 2, () -> "")).isEmpty();
        assertThat(Launcher.heapWarning(0, GIB, () -> "")).isEmpty();
    }

    @Test
    void heapFromAVariableIsCheckedInsteadOfTheLaunchersOwn() {
        for (var flag : List.of("-Xmx2g", "-Xmx2048M", "-Xmx2147483648")) {
            assertThat(Launcher.nextHeapBytes(List.of(flag), GIB)).isEqualTo(2 * GIB);
        }
        assertThat(Launcher.nextHeapBytes(List.of("-XX:AOTCache=a"), GIB)).isEqualTo(GIB);
        assertThat(Launcher.nextHeapBytes(List.of(), GIB)).isEqualTo(GIB);
    }

    @Test
    void cacheIsAddedIfTheImageHasOne(@TempDir Path folder) throws Exception {
        Path cache = folder.resolve("member.aot");
        assertThat(Launcher.cacheFlag(List.of(IMAGE_FLAG), cache)).isEmpty();
        assertThat(Launcher.cacheFlag(List.of(IMAGE_FLAG, "-Xmx1g"), Files.createFile(cache)))
                .contains("-XX:AOTCache=" + cache);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xshare:off", "-Xshare:auto", "-XX:SharedArchiveFile=own.jsa", "-XX:AOTMode=off"})
    void sharingThatTheUserChoseStays(String flag, @TempDir Path folder) throws Exception {
        assertThat(Launcher.cacheFlag(List.of(flag), Files.createFile(folder.resolve("member.aot"))))
                .isEmpty();
    }

    @Test
    void onlyAMemberWithSeveralCpusOptimizesEarly() throws Exception {
        var image = Files.readAllLines(Path.of("../bin/lib/compiler.options"));
        var eager = Files.readAllLines(Path.of("../bin/lib/eager-compiler.options")).stream()
                .filter(line -> line.startsWith("-"))
                .toList();
        assertThat(Launcher.compilerFlags(image, 2)).isNotEmpty().isEqualTo(eager);
        assertThat(Launcher.compilerFlags(image, 1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {Launcher.IMAGE_COMPILER_FLAG, "-XX:Tier4InvocationThreshold=1", "-XX:CompileThresholdScaling=2"})
    void compilerThresholdThatTheUserChoseStays(String flag) {
        assertThat(Launcher.compilerFlags(List.of(Launcher.IMAGE_COMPILER_FLAG, flag), 8))
                .isEmpty();
    }

    @Test
    void nextJvmKeepsTheCommandLine() {
        var own = List.of("java", "-Xmx1g", "-cp", "a.jar", Launcher.class.getName(), "zoo.cfg");
        assertThat(Launcher.nextCommand(own, List.of("-Da=b")))
                .endsWith("-Da=b", "-Xmx1g", "-cp", "a.jar", Main.class.getName(), "zoo.cfg")
                .hasSize(own.size() + 1);
    }

    /** Rosetta and QEMU leave their own words at the start of the command line. */
    @ParameterizedTest
    @ValueSource(strings = {"/opt/java/bin/java", "/run/rosetta/rosetta /opt/java/bin/java"})
    void nextJvmDoesNotGetTheWordsOfAnEmulator(String emulator) {
        var own = (emulator + " /opt/java/bin/java -cp a.jar " + Launcher.class.getName() + " zoo.cfg").split(" ", -1);
        assertThat(Launcher.nextCommand(List.of(own), List.of("-Da=b")).stream().skip(1))
                .containsExactly("-Da=b", "-cp", "a.jar", Main.class.getName(), "zoo.cfg");
    }

    /** lxcfs and gVisor report the limit as the machine's memory. */
    @ParameterizedTest
    @CsvSource({
        "memory.max, 1073741824, 1073741824",
        "memory/memory.limit_in_bytes, 1073741824, 1073741824",
        "memory.max, max, 0",
        "memory.max, 2147483648, 0",
        "memory/memory.limit_in_bytes, 9223372036854771712, 0"
    })
    void limitThatEqualsTheMachinesMemoryIsFoundInTheCgroup(String file, String limit, long found, @TempDir Path root)
            throws Exception {
        Files.writeString(Files.createDirectory(root.resolve("proc")).resolve("meminfo"), "MemTotal: 1048576 kB\n");
        Files.createDirectories(root.resolve("sys/fs/cgroup/memory"));
        Files.writeString(root.resolve("sys/fs/cgroup").resolve(file), limit + "\n");
        assertThat(Launcher.containerBytes(root, GIB)).isEqualTo(found);
        assertThat(Launcher.containerBytes(root, GIB / 2)).isEqualTo(GIB / 2);
    }

    @Test
    @NeedsLinux
    void nextProgramKeepsTheProcessIdButNoSocket() throws Exception {
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BindsThenReplacesItself.class.getName())
                .start();
        assertThat(process.inputReader().lines())
                .contains("pid " + process.pid())
                .noneMatch(line -> line.contains("socket:"));
        assertThat(process.waitFor()).isZero();
    }

    static final class BindsThenReplacesItself {
        public static void main(String[] args) throws Exception {
            try (var unused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                Exec.replaceProcess(List.of("/bin/sh", "-c", "echo pid $$; ls -l /proc/$$/fd"));
            }
        }
    }
}
