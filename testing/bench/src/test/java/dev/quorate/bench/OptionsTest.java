package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the selection of rows, and that invalid options fail before a member starts. */
class OptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --rows writes,wirtes    | There is no row 'wirtes'. Rows: rate-1,
            --runs 0                | must be at least 1, not 0
            --znodes 2000000000     | --znodes must be at most 100000000
            --only consul           | not 'consul'
            --only etcd --rows lock | None of the selected sides can run these rows
            --baseline missing      | missing has none
            --baseline src          | src has none
            --etcd pom.xml          | --etcd needs an executable file
            --out pom.xml           | pom.xml needs the lines '<!-- results -->'
            --out missing.md        | missing.md needs the lines
            --heap 2gb              | --heap takes a size such as 512m or 2g, not '2gb'
            --data pom.xml          | --data needs a directory
            --jfr pom.xml/jfr       | --jfr needs a directory
            --pod-cpus 0            | at least --pod-memory 192 and --pod-cpus 0.1
            --pod-memory 1          | at least --pod-memory 192
            --rows reads --image a  | --image applies only to the rows in Pods
            --compare a --candidate missing     | a directory with the server's jars, but missing has none
            --compare a --candidate src | but src has none
            --compare a --starts 1  | at least --starts 2
            --compare a --runs 5    | --runs does not apply to --compare
            --compare a --rows restart-large | cannot run the row 'restart-large'
            --turns 4               | --turns needs --compare
            --large --znodes 100000000 | MiB. Lower --znodes
            """)
    void invalidOptionExitsWithTwo(String arguments, String message) {
        var errors = new StringWriter();
        var command = new CommandLine(new Benchmark());
        command.setParameterExceptionHandler((e, all) -> {
            new PrintWriter(errors).println(e.getMessage());
            return e.getCommandLine().getCommandSpec().exitCodeOnInvalidInput();
        });
        assertThat(command.execute(arguments.split(" "))).isEqualTo(2);
        assertThat(errors.toString()).contains(message);
    }

    @Test
    void largeTreeRunsOnlyOnRequest() {
        assertThat(rows(true)).contains("restart", "heap").doesNotContain("restart-large", "heap-large");
        assertThat(rows(true, "--large")).contains("restart", "restart-large", "heap-large");
        assertThat(rows(true, "--rows", "heap-large")).containsExactly("heap-large");
    }

    @Test
    void rowsThatTakeAnHourRunOnlyByName() {
        assertThat(rows(true, "--large")).doesNotContain("young-cpu", "old-cpu");
        assertThat(rows(true, "--rows", "old-cpu,young-cpu")).containsExactly("young-cpu", "old-cpu");
    }

    @Test
    void largeTreeIsRefusedIfItsHeapsExceedTheMemory() {
        Benchmark benchmark = CommandLine.populateCommand(new Benchmark(), "--large");
        List<Row> rows = benchmark.rows(true);
        assertThatCode(() -> benchmark.checkMemory(rows, 20L << 30)).doesNotThrowAnyException();
        assertThatThrownBy(() -> benchmark.checkMemory(rows, 16L << 30))
                .hasMessageContaining("'restart-large' needs 17557 MiB");
    }

    @Test
    void slowFsyncWithoutCompilerIsSkippedUnlessNamed() {
        assertThat(rows(false))
                .contains("one-write")
                .doesNotContain("slow-one-write", "slow-connections", "zones-lock");
        assertThatThrownBy(() -> rows(false, "--rows", "slow-one-write")).hasMessageContaining("cc is not on the PATH");
    }

    @Test
    void rowsInPodsWithoutControlGroupsAreSkippedUnlessNamed() {
        var denied = new IOException("denied");
        var all = new Benchmark();
        assertThat(all.withoutPods(all.rows(true), denied))
                .extracting(Row::name)
                .contains("writes", "restart")
                .doesNotContain("start", "cold-writes", "idle-cpu", "capacity");
        Benchmark named = CommandLine.populateCommand(new Benchmark(), "--rows", "capacity");
        assertThatThrownBy(() -> named.withoutPods(named.rows(true), denied))
                .hasMessageContainingAll("cannot create control groups", "denied", "systemd-run");
    }

    @Test
    void pageDescribesEveryRow() throws IOException {
        Path page = Path.of("../../docs/reference/performance.md");
        assertThat(new ResultsPage(page).hasMarkers()).isTrue();
        String text = Files.readString(Path.of("../../docs/internals/benchmark.md"));
        String method = text.substring(text.indexOf("\n## Rows"));
        assertThat(Row.all(1).stream().map(Row::name))
                .doesNotHaveDuplicates()
                .allSatisfy(name -> assertThat(method).contains("`" + name + "`"));
    }

    private static List<String> rows(boolean hasCompiler, String... arguments) {
        return CommandLine.populateCommand(new Benchmark(), arguments).rows(hasCompiler).stream()
                .map(Row::name)
                .toList();
    }
}
