package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts that report on tests, in a copy whose Maven only pretends. */
@EnabledOnOs(OS.LINUX)
class TestScriptsTest {
    private final Shell shell;

    TestScriptsTest(@TempDir Path folder) {
        shell = new Shell(folder, Map.of("TMPDIR", folder.toString()));
    }

    @BeforeEach
    void copyScripts() throws Exception {
        shell.run("""
                mkdir .ci && cp -R "$CHECKOUT/bin" .
                for name in run run-parts phases install-tools build-releases; do cp "$CHECKOUT/.ci/$name" .ci; done
                printf '%s local %s\\n' one OneTest two TwoTest three ThreeTest >.ci/parts""");
        replace(".ci/install-tools", "");
        replace(".ci/build-releases", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | 0 | 12 passed, 0 failed, 3 skipped
            2 | 1 | 8 passed, 4 failed, 3 skipped
            0 | 1 | 12 passed, 0 failed, 3 skipped, but the build failed
            """)
    void lastLineCountsTheTestsOfAllModules(int failures, int exitCode, String expected) throws Exception {
        replace("bin/maven", """
                echo '[INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 1 s -- in OneTest'
                echo '[INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1'
                echo '[ERROR] Tests run: 10, Failures: %1$d, Errors: %1$d, Skipped: 2'
                exit %2$d""".formatted(failures, exitCode));

        var result = shell.attempt("bin/run-tests");

        assertThat(result.output()).endsWith("\n" + expected + "\n");
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource({"<skipped/>, 1", "<system-out/>, 0"})
    void partFailsIfAllItsTestsWereSkipped(String secondResult, int exitCode) throws Exception {
        replace("bin/maven", """
                mkdir -p target module/target/surefire-reports && cd module/target/surefire-reports
                echo 'Tests run: 2' >OneTest.txt
                echo '<testcase name="a">
                  <skipped message="no cluster"/>
                </testcase>
                <testcase name="b">
                  %s
                </testcase>' >TEST-OneTest.xml
                touch -d 2100-01-01 ./*""".formatted(secondResult));

        var result = shell.attempt(".ci/run --full one");

        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        assertThat(result.output().contains("all were skipped")).isEqualTo(exitCode != 0);
    }

    @Test
    void partForAnotherKubernetesNamesWhatTheClusterLacks() throws Exception {
        shell.run("""
                echo 'old kubernetes/1.30 OneTest' >>.ci/parts
                mkdir -p cluster dist/images && touch cluster/env
                cp .ci/install-tools cluster/up && cp .ci/install-tools dist/images/build-test-base""");

        var result = shell.attempt("QUORATE_TEST_CLUSTER=cluster .ci/run --full old");

        assertThat(result.output()).contains("cluster has no program node-image", "Kubernetes 1.30");
        assertThat(result.exitCode()).isOne();
    }

    @Test
    void partsResumeAfterAnInterruptionAndKeepTheirFirstResults() throws Exception {
        replace(".ci/run", """
                [ "$1" = --full ] || exec cut -d' ' -f1 .ci/parts
                echo "$2" >>started
                [ "$2" != "$INTERRUPTS" ] || { kill "$PPID"; exit 1; }
                [ "$2" != "$SLOW" ] || exit 3
                [ "$2" != "$FAILS" ]""");

        assertThat(shell.attempt("FAILS=one INTERRUPTS=two .ci/run-parts").exitCode())
                .isEqualTo(130);
        assertThat(shell.attempt("SLOW=three .ci/run-parts").exitCode()).isOne();
        shell.run(".ci/run-parts one");
        var summary = shell.attempt(".ci/run-parts");

        assertThat(shell.run("xargs <started")).isEqualTo("one two two three one");
        assertThat(summary.exitCode()).isEqualTo(3);
        assertThat(summary.output())
                .containsPattern("one +FAILED +\\d+ s on \\S+, then passed")
                .endsWith("1 of 3 parts passed at the first try. Last results: 2 passed, 1 slow, 0 failed\n");
        assertThat(shell.run("ls .ci/results")).contains("two-1-interrupted");
        assertThat(shell.attempt("INTERRUPTS=two .ci/run-parts --fresh one two three")
                        .output())
                .endsWith("To resume, run: .ci/run-parts two three\n");
        assertThat(shell.attempt(".ci/run-parts 'one\ntwo'").exitCode()).isEqualTo(2);
        assertThat(shell.attempt(".ci/run-parts --fresh four").exitCode()).isEqualTo(2);
        assertThat(shell.run(".ci/run-parts --fresh")).contains("3 of 3 parts passed at the first try");
    }

    @Test
    void contributorsGuideNamesEveryPart() throws Exception {
        String guide = Files.readString(Path.of("../CONTRIBUTING.md"));
        assertThat(shell.run("\"$CHECKOUT/.ci/run\" --parts").lines())
                .isNotEmpty()
                .allMatch(part -> guide.contains("`" + part + "`") || guide.contains("`" + part.split("-")[0] + "*`"));
    }

    private void replace(String script, String body) throws Exception {
        Files.writeString(shell.folder().resolve(script), "#!/bin/sh\n" + body + "\n");
    }
}
