package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code bin/kubectl-quorate} finds its classes and their archive. A script stands in for the JVM. */
@Tag("integration")
@NeedsLinux
class PluginScriptTest {
    private static final String WRITES = "-XX:ArchiveClassesAtExit";
    private static final String USES = "-XX:SharedArchiveFile";

    @TempDir
    Path root;

    @BeforeEach
    void install() throws IOException {
        Files.createDirectories(root.resolve("bin/lib"));
        for (String script : List.of(
                "quorate",
                "kubectl-quorate",
                "lib/find-java",
                "lib/class-path",
                "lib/start-cache",
                "lib/locale",
                "lib/jvm-flags")) {
            Files.copy(
                    Path.of("../bin", script), root.resolve("bin").resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.writeString(Files.createDirectories(root.resolve("lib/cli")).resolve("cli.jar"), "first");
        Path java = Files.createDirectories(root.resolve("jdk/bin")).resolve("java");
        Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        Files.writeString(java, """
                #!/bin/sh
                echo "LC_ALL=${LC_ALL:-}" "$@"
                for word; do
                  case $word in
                    -XX:ArchiveClassesAtExit=*) touch "${word#*=}" ;;
                    /missing) exit 4 ;;
                    -A) exit 8 ;;
                  esac
                done
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void firstSuccessfulReadWritesTheArchiveOfEachBuild() throws Exception {
        assertThat(run(0, "ls", "--help")).doesNotContain(WRITES, USES);
        assertThat(run(0, "status", "zk", "--watch")).doesNotContain(WRITES, USES);
        run(4, "get", "zk", "/missing");
        assertThat(root.resolve("cache/quorate")).isEmptyDirectory();

        assertThat(run(0, "ls", "zk", "/")).contains(WRITES);
        assertThat(run(0, "ls", "zk", "/"))
                .contains(USES, "TieredStopAtLevel=1")
                .doesNotContain(WRITES);
        assertThat(run(0, "backup", "zk", "zk.qbk")).contains(USES).doesNotContain("TieredStopAtLevel");

        Files.writeString(root.resolve("lib/cli/cli.jar"), "the next release");
        assertThat(run(0, "ls", "zk", "/")).contains(WRITES).doesNotContain(USES);
        assertThat(root.resolve("cache/quorate").toFile().list()).hasSize(1);
    }

    @Test
    void statusThatShowsAProblemAlsoWritesTheArchive() throws Exception {
        assertThat(run(8, "status", "-A")).contains(WRITES);
        assertThat(run(8, "status", "-A")).contains(USES).doesNotContain(WRITES);
    }

    @Test
    void toolKeepsTheJvmsMessagesOutOfItsOutputAndRepairsTheLocale() throws Exception {
        var tool = new ProcessBuilder(root.resolve("bin/quorate").toString(), "get", "/a");
        tool.environment().keySet().retainAll(List.of("PATH"));
        tool.environment().putAll(Map.of("JAVA_HOME", root.resolve("jdk").toString(), "LANG", "xx_XX.UTF-8"));

        assertThat(Programs.assertExit(0, tool))
                .contains("LC_ALL=C.UTF-8 ", "-XX:+DisplayVMOutputToStderr", "-Xlog:disable", ":stderr");
    }

    @ParameterizedTest
    @CsvSource({"status, true", "report, true", "backup, false", "import, false", "delete, false"})
    void onlyShortCommandsDoWithoutTheOptimizingCompiler(String command, boolean isShort) throws Exception {
        var tool = new ProcessBuilder(root.resolve("bin/quorate").toString(), command);
        tool.environment().keySet().retainAll(List.of("PATH"));
        tool.environment().put("JAVA_HOME", root.resolve("jdk").toString());

        assertThat(Programs.assertExit(0, tool).contains("TieredStopAtLevel=1")).isEqualTo(isShort);
    }

    @ParameterizedTest
    @CsvSource({
        "quorate, QUORATE_CLI_JVM_FLAGS",
        "quorate, JAVA_TOOL_OPTIONS",
        "kubectl-quorate, QUORATE_CLI_JVM_FLAGS",
        "kubectl-quorate, JDK_JAVA_OPTIONS"
    })
    void flagsOfTheUserWin(String script, String variable) throws Exception {
        var tool = new ProcessBuilder(root.resolve("bin").resolve(script).toString(), "ls");
        tool.environment().keySet().retainAll(List.of("PATH"));
        tool.environment().put("JAVA_HOME", root.resolve("jdk").toString());
        tool.environment().put("XDG_CACHE_HOME", root.resolve("cache").toString());
        tool.environment().put(variable, "-XX:+UseG1GC -XX:MaxRAMPercentage=9 -XX:TieredStopAtLevel=4");

        assertThat(Programs.assertExit(0, tool))
                .contains("-XX:MaxRAMPercentage=9 -XX:TieredStopAtLevel=4 -cp")
                .doesNotContain("UseSerialGC", WRITES);
    }

    @Test
    void pluginRunsWithoutACache() throws Exception {
        Files.createFile(root.resolve("cache"));

        assertThat(run(0, "ls", "zk", "/"))
                .endsWith("Main ls zk /\n")
                .hasLineCount(1)
                .doesNotContain(WRITES, USES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin-api", "crds", "ensemble", "operator/planner", "cli", "cli/console"})
    void checkoutWarnsOfAModuleThatIsNewerThanTheBuild(String module) throws Exception {
        Path target = Files.createDirectories(root.resolve("cli/target"));
        Files.move(root.resolve("lib/cli"), target.resolve("lib"));
        Files.setLastModifiedTime(Files.createFile(target.resolve("cli-1.0.jar")), FileTime.fromMillis(0));
        assertThat(run(0, "--help")).doesNotContain("newer than the build");

        Files.createDirectories(root.resolve(module).resolve("src/main"));
        assertThat(run(0, "--help")).contains("newer than the build");
    }

    private String run(int exitCode, String... args) throws IOException, InterruptedException {
        var command =
                new ArrayList<>(List.of(root.resolve("bin/kubectl-quorate").toString()));
        command.addAll(List.of(args));
        var builder = new ProcessBuilder(command);
        builder.environment().put("JAVA_HOME", root.resolve("jdk").toString());
        builder.environment().put("XDG_CACHE_HOME", root.resolve("cache").toString());
        builder.environment().remove("QUORATE_CLI_JVM_FLAGS");
        return Programs.assertExit(exitCode, builder);
    }
}
