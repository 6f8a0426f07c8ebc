package dev.quorate.e2e.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the table and the exit code of {@code bin/conformance --report} on prepared results. */
@Tag("smoke")
class VerdictTest {
    private static final String PASSES = "";
    private static final String DIFFERS = "<failure message='by design'/>";
    private static final String NO_SERVER = "<error>no server here</error>";

    @TempDir
    Path root;

    @BeforeEach
    void writeSuitesAndExpectedResults() throws IOException {
        var sources = Files.createDirectories(new Checkout(root).sources());
        Files.writeString(sources.resolve("zookeeper.yaml"), """
                {name: zookeeper, runner: JUNIT, prefix: a, parts: {first: [b.OneTest]},
                 differences: [{row: Some row, failure: by design, tests: [OneTest#differs]}],
                 exclusions: [{reason: Internal., failure: no server, tests: [OneTest#internal]},
                              {reason: Varies., failure: a race, mayPass: true, tests: [OneTest#varies]}]}
                """);
        Files.writeString(sources.resolve("curator.yaml"), "{name: curator, runner: JUNIT, prefix: a, parts: {}}");
        Files.writeString(
                sources.resolve("kazoo.yaml"), "{name: kazoo, runner: PYTEST, prefix: k, parts: {second: [test_two]}}");
        storeJava("quorate", PASSES, DIFFERS, NO_SERVER);
        storeJava("zookeeper", PASSES, PASSES, NO_SERVER);
        store("quorate", "test_two", "<testcase classname='k.test_two.Inner' name='test_it'/>");
    }

    @Test
    void tableSumsThePartsForBothServers() {
        var run = report("--server", "quorate");
        assertThat(run.exitCode()).isZero();
        assertThat(run.output().replaceAll(" +", " "))
                .contains("first | 1/1 2 1 2 0 | 1/1 3 0 2 0")
                .contains("second | 1/1 1 0 0 0 | 0/1 0 0 0 0")
                .contains("Total | 2/2 3 1 2 0 | 1/2 3 0 2 0")
                .contains("1 Some row");
    }

    @Test
    void classThatHasNotRunFails() {
        assertThat(report().exitCode()).isOne();
        assertThat(report("first").exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            quorate   | <error>bug</error>     | <error>by design</error> | <error>no server</error> | OneTest#plain[2]: bug
            quorate   | <skipped>old</skipped> | <error>by design</error> | <error>no server</error> | OneTest#plain[2]: old
            quorate   | ''                     | ''                       | <error>no server</error> | OneTest#differs passed
            quorate   | ''                     | <error>bug</error>       | <error>no server</error> | OneTest#differs: bug
            quorate   | ''                     | <error>by design</error> | ''                       | OneTest#internal passed
            quorate   | ''                     | <error>by design</error> | <error>bug</error>       | OneTest#internal: bug
            zookeeper | ''                     | <error>by design</error> | <error>no server</error> | OneTest#differs: by design
            """)
    void unexpectedResultFails(String server, String plain, String differs, String internal, String line)
            throws IOException {
        storeJava(server, plain, differs, internal);
        var run = report("OneTest");
        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains(line);
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "<error>a race</error>, 0", "<error>bug</error>, 1"})
    void testThatMayPassFailsOnlyForItsKnownCause(String varies, int exitCode) throws IOException {
        var report = root.resolve("results/quorate/OneTest", ResultFolders.REPORT);
        Files.writeString(
                report, Files.readString(report).replace("'varies()'/>", "'varies()'>" + varies + "</testcase>"));
        assertThat(report("OneTest").exitCode()).isEqualTo(exitCode);
    }

    @Test
    void expectationWithoutATestFails() throws IOException {
        for (var server : List.of("quorate", "zookeeper")) {
            store(server, "OneTest", "<testcase classname='a.b.OneTest' name='differsNot()'/>");
        }
        var run = report("OneTest");
        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains("OneTest#differs has an expectation, but is no test");
    }

    @Test
    void testThatRanOnlyOnTheOtherServerFails() throws IOException {
        store("zookeeper", "test_two", """
                <testcase classname='k.test_two.Inner' name='test_it'/>
                <testcase classname='k.test_two.Inner' name='test_more'/>
                """);
        var run = report("kazoo");
        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains("test_two#Inner.test_more: it ran only on the other server");
    }

    @Test
    void processThatWroteNoReportFails() throws IOException {
        Files.delete(root.resolve("results/quorate/test_two", ResultFolders.REPORT));
        var run = report("kazoo", "--server", "quorate");
        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains("test_two reported no test");
    }

    @Test
    void pythonTestHasTheNameOfItsClass() throws IOException {
        store(
                "quorate",
                "test_two",
                "<testcase classname='k.test_two.Inner' name='test_it'>" + DIFFERS + "</testcase>");
        assertThat(report("kazoo").output()).contains("test_two#Inner.test_it: by design");
    }

    @Test
    void unknownNameListsTheParts() {
        var run = report("third");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.output()).contains("'third' is no suite, part or class. The parts are: short, first, second");
    }

    private ConformanceRun report(String... arguments) {
        var all = new ArrayList<>(List.of("--report", "--results=" + root.resolve("results")));
        all.addAll(List.of(arguments));
        return ConformanceRun.of(root, all.toArray(String[]::new));
    }

    private void storeJava(String server, String plain, String differs, String internal) throws IOException {
        store(server, "OneTest", """
                <testcase classname='a.b.OneTest' name='plain(boolean)[1]'/>
                <testcase classname='a.b.OneTest' name='plain(boolean)[2]'>%s</testcase>
                <testcase classname='a.b.OneTest' name='differs()'>%s</testcase>
                <testcase classname='a.b.OneTest' name='internal()'>%s</testcase>
                <testcase classname='a.b.OneTest' name='varies()'/>
                """.formatted(plain, differs, internal));
    }

    private void store(String server, String testClass, String tests) throws IOException {
        var folder = Files.createDirectories(root.resolve("results", server, testClass));
        Files.writeString(folder.resolve(ResultFolders.BUILD), "1.0");
        Files.writeString(folder.resolve(ResultFolders.REPORT), "<testsuite>" + tests + "</testsuite>");
    }
}
