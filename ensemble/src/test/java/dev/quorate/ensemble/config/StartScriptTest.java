package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs bin/quorate-server with a {@code java} that prints its arguments and its environment. */
@Tag("integration")
@NeedsLinux
class StartScriptTest {
    private static final String WRITES_CACHE = "-Dquorate.writeCache=";

    @TempDir
    Path folder;

    private record Result(int exitCode, List<String> lines) {}

    /** Lays out a tarball, so that the script builds nothing. */
    @BeforeEach
    void install() throws Exception {
        for (var directory : List.of("bin/lib", "lib/ensemble", "jdk/bin", "jdk/lib", "my conf")) {
            Files.createDirectories(folder.resolve(directory));
        }
        for (var script : List.of(
                "quorate-server",
                "lib/find-java",
                "lib/class-path",
                "lib/zookeeper-env",
                "lib/start-cache",
                "lib/locale",
                "lib/jvm-flags",
                "lib/cpu-limit")) {
            Files.copy(Path.of("..", "bin", script), folder.resolve("bin").resolve(script));
        }
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        var java = Files.writeString(folder.resolve("jdk/bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\nenv\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        Files.writeString(folder.resolve("my conf/zoo.cfg"), "");
        Files.writeString(folder.resolve("jdk/lib/modules"), "");
        Files.writeString(folder.resolve("lib/ensemble/ensemble.jar"), "");
    }

    @Test
    void environmentFilesPassTheirFlagsAndNothingElse() throws Exception {
        Files.writeString(
                folder.resolve("my conf/zookeeper-env.sh"),
                "export JAVA_HOME=/java8\nZK_SERVER_HEAP=300\nSERVER_JVMFLAGS=\"$UNSET -Da=$ZOOCFGDIR\"\nfalse\n");
        Files.writeString(
                folder.resolve("my conf/java.env"), "JVMFLAGS=\"$JVMFLAGS -Xmx400m -XX:+UseConcMarkSweepGC\"\n");

        var result = run(Map.of("JVMFLAGS", "-Db=c", "QUORATE_JVM_FLAGS", "-Xmx500m"));

        assertThat(result.lines())
                .containsSubsequence("-Dquorate.envFilesSourced=true", "-Xmx300m", "-Xmx400m", "-Xmx500m")
                .contains("SERVER_JVMFLAGS= -Da=" + folder.resolve("my conf"))
                .contains("JVMFLAGS=-Db=c -Xmx400m -XX:+UseConcMarkSweepGC")
                .doesNotContain("-XX:+UseConcMarkSweepGC", "JAVA_HOME=/java8");
    }

    @Test
    void environmentFileMayHaveWindowsLineEnds() throws Exception {
        Files.writeString(folder.resolve("my conf/java.env"), "ZK_SERVER_HEAP=300\r\nJVMFLAGS=\"-Xmx400m\"\r\n");
        assertThat(run(Map.of()).lines()).containsSubsequence("-Xmx300m", "-Xmx400m");
    }

    @Test
    void environmentFileIsBashAndItsValuesStayText() throws Exception {
        String value = "-Da=$HOME`id`\\n\" * é";
        Files.writeString(folder.resolve("my conf/java.env"), "flags=('" + value + "')\nJVMFLAGS=${flags[0]}\n");
        assertThat(run(Map.of()).lines()).contains("JVMFLAGS=" + value);
    }

    @Test
    void localeIsReplacedOnlyIfTheJvmWouldDecodeAscii() throws Exception {
        assertThat(run(Map.of()).lines()).contains("LC_ALL=C.UTF-8");
        assertThat(run(Map.of("LANG", "xx_XX.UTF-8")).lines()).contains("LC_ALL=C.UTF-8");
        assertThat(run(Map.of("LANG", "C.UTF-8", "LC_TIME", "xx_XX.UTF-8")).lines())
                .contains("LC_ALL=C.UTF-8");
        assertThat(run(Map.of("LANG", "C.UTF-8")).lines()).noneMatch(line -> line.startsWith("LC_ALL="));
    }

    @Test
    void jarsOfTwoReleasesAreRefused() throws Exception {
        for (var jar :
                List.of("net-4.2.Final", "net-4.2.Final-linux", "net-epoll-5.0", "api-0.9.0", "api-0.9.0-commit")) {
            Files.createFile(folder.resolve("lib/ensemble/" + jar + ".jar"));
        }
        assertThat(run(Map.of()).exitCode()).isZero();

        Files.createFile(folder.resolve("lib/ensemble/api-0.10.0.jar"));
        var result = run(Map.of());
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.lines()).singleElement().asString().contains("api-0.10.0.jar", "api-0.9.0.jar");
    }

    @Test
    void userFlagsOverrideTheCompilerFlags() throws Exception {
        assertThat(run(Map.of("QUORATE_JVM_FLAGS", "-XX:FreqInlineSize=325")).lines())
                .containsSubsequence(
                        "@" + folder.toRealPath().resolve("bin/lib/compiler.options"), "-XX:FreqInlineSize=325");
    }

    /** A real JVM gets the script's flags and the user's variable. */
    @ParameterizedTest
    @CsvSource({
        "QUORATE_JVM_FLAGS, -XX:+UseGCOverheadLimit, Using G1",
        "QUORATE_JVM_FLAGS, -XX:+UseParallelGC, Using Parallel",
        "QUORATE_JVM_FLAGS, @flags, Using Serial",
        "_JAVA_OPTIONS, -XX:+UseSerialGC, Using Serial",
        "JAVA_TOOL_OPTIONS, -XX:VMOptionsFile=flags, Using Serial",
        "JAVA_TOOL_OPTIONS, -XX:MaxGCPauseMillis=77, MaxGCPauseMillis = 77",
        "JAVA_TOOL_OPTIONS, -Xlog:gc+init*, Heap Max Capacity",
        "JDK_JAVA_OPTIONS, @flags, FreqInlineSize = 99"
    })
    void flagOfTheUserWins(String variable, String flags, String expected) throws Exception {
        Files.writeString(folder.resolve("flags"), "-XX:+UseSerialGC\n-XX:FreqInlineSize=99");
        for (var file : List.of("compiler.options", "eager-compiler.options", "quiet.options")) {
            Files.copy(Path.of("../bin/lib", file), folder.resolve("bin/lib").resolve(file));
        }
        var java = new ProcessBuilder(Jvm.JAVA).directory(folder.toFile());
        java.environment().put(variable, flags);
        run(Map.of(variable, flags)).lines().stream()
                .takeWhile(line -> !line.equals("-cp"))
                .forEach(java.command()::add);
        java.command().addAll(List.of("-Xlog:gc:stderr", "-XX:+PrintFlagsFinal", "-version"));

        assertThat(Programs.succeed(java).replaceAll(" +", " ")).contains(expected);
    }

    @Test
    void agentOfTheUserIsNotLoadedTwice() throws Exception {
        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-javaagent:a.jar -XX:StartFlightRecording=duration=5m"))
                        .lines())
                .noneMatch(line -> line.startsWith("-javaagent") || line.startsWith("-XX:StartFlightRecording"));
    }

    @Test
    void runtimeThatIsNotExecutableIsNamed() throws Exception {
        Files.createFile(Files.createDirectories(folder.resolve("runtime/bin")).resolve("java"));
        var script = new ProcessBuilder(
                        "sh", "-c", "root=$PWD; . bin/lib/find-java; find_java_home() { false; }; find_java quorate")
                .directory(folder.toFile());
        assertThat(Programs.assertExit(2, script)).contains("runtime/bin/java is not executable");
    }

    /** {@code nproc} prints the value of this variable. */
    @Test
    void memberWithOneCpuDoesNotOptimizeEarly() throws Exception {
        assertThat(run(Map.of("OMP_NUM_THREADS", "1")).lines())
                .contains("dev.quorate.ensemble.Main")
                .noneMatch(line -> line.endsWith("eager-compiler.options"));
    }

    @ParameterizedTest
    @CsvSource({
        "cpu.max, max 100000, 0",
        "cpu.max, 150000 100000, 0",
        "cpu.max, 100000 100000, 1",
        "cpu/cpu.cfs_quota_us, -1, 0",
        "cpu/cpu.cfs_quota_us, 50000, 1",
        "no-controller, '', 0"
    })
    void cpuLimitOfTheControlGroupCounts(String file, String limit, int exitCode) throws Exception {
        Files.writeString(Files.createDirectories(folder.resolve("cgroup/cpu")).resolve("cpu.cfs_period_us"), "100000");
        Files.writeString(folder.resolve("cgroup").resolve(file), limit + "\n");
        String script =
                "set -eu; . bin/lib/cpu-limit; nproc() { echo 8; }; sed() { echo /; }; " + "has_several_cpus cgroup";
        Process shell = new ProcessBuilder("sh", "-c", script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(shell.getInputStream()).isEmpty();
        assertThat(shell.waitFor()).isEqualTo(exitCode);
    }

    @Test
    void everyVariableThatTheMemberReadsIsPassedFromZooCfgDir() throws Exception {
        var lines = ScriptFlags.VARIABLES.stream().map(name -> name + "=-Da").toList();
        for (var name : ScriptFlags.FILES) {
            var script = Files.write(folder.resolve(name), lines);
            assertThat(run(Map.of("ZOOCFGDIR", folder.toString())).lines()).containsAll(lines);
            Files.delete(script);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"JVMFLAGS=\"-Da=b", "exit 0"})
    void fileThatDoesNotRunToItsEndPreventsTheStart(String text) throws Exception {
        Files.writeString(folder.resolve("my conf/java.env"), text + "\n");
        var result = run(Map.of());
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.lines()).singleElement().asString().contains("java.env");
    }

    @Test
    void developmentModeRunsNoEnvironmentFile() throws Exception {
        Files.writeString(folder.resolve("java.env"), "JVMFLAGS=-Xmx400m\n");
        assertThat(run(Map.of(), "--dev").lines()).contains("--dev").doesNotContain("-Xmx400m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--container", "--dev zoo.cfg"})
    void otherArgumentsAreAUsageError(String arguments) throws Exception {
        var result = run(Map.of(), arguments.isEmpty() ? new String[0] : arguments.split(" ", -1));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.lines()).anyMatch(line -> line.contains("quorate-server --dev"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdk/lib/modules", "lib/ensemble/ensemble.jar"})
    void cacheIsUsedUntilTheJdkOrAJarChanges(String file) throws Exception {
        var environment = Map.of("HOME", folder.resolve("my conf").toString(), "QUORATE_JVM_FLAGS", "-Xmx1g -Da=b");
        Path cache = writeRequestedCache(environment);
        assertThat(cache).hasParentRaw(folder.resolve("my conf/.cache/quorate"));
        assertThat(cacheFlags(environment)).containsExactly("-XX:AOTCache=" + cache);

        Files.writeString(folder.resolve(file), "the next version");
        assertThat(writeRequestedCache(environment)).isNotEqualTo(cache);
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUORATE_JVM_FLAGS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void flagThatMayConflictTurnsTheCacheOff(String variable) throws Exception {
        writeRequestedCache(Map.of("XDG_CACHE_HOME", folder.toString()));
        for (var flags : List.of("-Xmx1g -Xshare:off", "@flags", "-Dcom.sun.management.jmxremote.port=9010")) {
            assertThat(cacheFlags(Map.of("XDG_CACHE_HOME", folder.toString(), variable, flags)))
                    .isEmpty();
        }
    }

    /** A real JVM gets the script's flags for the heap, on a host with 32 GiB. */
    @ParameterizedTest
    @CsvSource({
        "'', '', 2048",
        "JVMFLAGS=-Xmx3g, '', 3072",
        "ZK_SERVER_HEAP=512, '', 512",
        "'', -Xmx4g, 4096",
        "'', -Da=b, 8192"
    })
    void heapOfTheSystemdUnitIsOnlyADefault(String javaEnv, String editedFlags, long heapMiB) throws Exception {
        Files.writeString(folder.resolve("my conf/java.env"), javaEnv + "\n");
        var environment = environmentOfTheUnit();
        if (!editedFlags.isEmpty()) {
            environment.put("QUORATE_JVM_FLAGS", editedFlags);
        }
        var java = new ProcessBuilder(System.getProperty("java.home") + "/bin/java").redirectErrorStream(true);
        java.environment().clear();
        run(environment).lines().stream().filter(line -> line.startsWith("-X")).forEach(java.command()::add);
        java.command().addAll(List.of("-XX:MaxRAM=32g", "-XX:+PrintCommandLineFlags", "-version"));

        assertThat(java.start().getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("-XX:MaxHeapSize=" + (heapMiB << 20) + " ");
    }

    /** Does what systemd does for a user without a home directory. */
    private Map<String, String> environmentOfTheUnit() throws Exception {
        var environment = new HashMap<>(Map.of("HOME", "/nonexistent"));
        for (String line : Files.readAllLines(Path.of("../dist/src/main/tarball/systemd/quorate.service"))) {
            String[] parts =
                    line.replace("\"", "").replace("%C", folder.toString()).split("=", 3);
            if (parts[0].equals("CacheDirectory")) {
                Files.createDirectory(folder.resolve(parts[1]));
            } else if (parts[0].equals("Environment")) {
                environment.put(parts[1], parts[2]);
            }
        }
        return environment;
    }

    @Test
    void systemdUnitGetsTheCache() throws Exception {
        var environment = environmentOfTheUnit();
        Path cache = writeRequestedCache(environment);
        assertThat(cache).startsWith(folder.resolve("quorate"));
        assertThat(cacheFlags(environment)).containsExactly("-XX:AOTCache=" + cache);
    }

    @Test
    void memberStartsWithoutAFolderForTheCache() throws Exception {
        assertThat(cacheFlags(Map.of())).isEmpty();
        for (var home : List.of("/nonexistent/home", "relative", folder + "/jdk/release")) {
            assertThat(cacheFlags(Map.of("HOME", home))).as(home).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void cacheOfAnotherUserIsNotUsed(int levelsUp) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can give a file away");
        var environment = Map.of("HOME", folder.toString());
        Path file =
                writeRequestedCache(environment).resolve("../".repeat(levelsUp)).normalize();
        Files.setAttribute(file, "unix:uid", 65534);
        assertThat(cacheFlags(environment)).isEmpty();
    }

    private Path writeRequestedCache(Map<String, String> environment) throws Exception {
        var flags = cacheFlags(environment);
        assertThat(flags).singleElement().asString().startsWith(WRITES_CACHE);
        Path cache = Path.of(flags.getFirst().substring(WRITES_CACHE.length()));
        Files.createDirectories(cache.resolveSibling(""));
        return Files.createFile(cache);
    }

    private List<String> cacheFlags(Map<String, String> environment) throws Exception {
        var result = run(environment);
        assertThat(result.lines()).contains("dev.quorate.ensemble.Main");
        return result.lines().stream()
                .filter(line -> line.startsWith(WRITES_CACHE) || line.startsWith("-XX:AOTCache="))
                .toList();
    }

    private Result run(Map<String, String> environment) throws Exception {
        return run(environment, folder.resolve("my conf/zoo.cfg").toString());
    }

    private Result run(Map<String, String> environment, String... arguments) throws Exception {
        var builder = new ProcessBuilder(
                        "sh", folder.resolve("bin/quorate-server").toString())
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", folder.resolve("jdk").toString());
        builder.environment().putAll(environment);
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output.lines().toList());
    }
}
