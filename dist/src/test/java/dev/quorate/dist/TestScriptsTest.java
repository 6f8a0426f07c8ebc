package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts that report on tests, in a copy whose Maven only pretends. */
@EnabledOnOs(OS.LINUX)
@Tag("integration")
class TestScriptsTest {
    private final Shell shell;

    TestScriptsTest(@TempDir Path folder) {
        // These tests themselves run under .ci/run, whose lock, build and settings the copy must not share.
        shell = new Shell(
                folder,
                Map.of(
                        "TMPDIR", folder.toString(),
                        "XDG_CACHE_HOME", folder.resolve("target/cache").toString(),
                        "PATH", folder.resolve("programs") + ":" + System.getenv("PATH"),
                        "QUORATE_TEST_CLUSTER", "cluster",
                        "CI_DEADLINE", "",
                        "CI_IMAGE_OPTIONS", "",
                        "CI_LOGS", ""));
    }

    @BeforeEach
    void copyScripts() throws Exception {
        shell.run("""
                mkdir -p .ci cluster dist/images programs target && cp -R "$CHECKOUT/bin" .
                for name in run sample steps lib; do cp -R "$CHECKOUT/.ci/$name" .ci; done
                echo 'select_temurin() { :; }' >>bin/lib/build-tools
                for name in .ci/install-tools .ci/build-releases cluster/up cluster/env dist/images/build-test-base programs/docker; do
                  echo '#!/bin/sh' >$name && chmod +x $name
                done
                printf '%s\\n' 'first step local 1 FirstTest' 'second step local 1 SecondTest' 'one long local 0 OneTest' \\
                  'two long local 0 TwoTest' 'slow long local 60 SlowTest' 'old long kubernetes/1.30 0 OneTest' >.ci/parts
                echo '*' >.gitignore
                mkdir -p module/src/test && echo '@SeededTest(fixed = 1)' >module/src/test/ATest.java
                git init --quiet && git add --force module && git -c user.name=test -c user.email= commit --quiet --message Start""");
        pretendTests("", "<system-out/>");
    }

    /** Maven notes each build and selection of tests in target/calls, runs the script, and reports one test. */
    private void pretendTests(String script, String result) throws Exception {
        replace("bin/maven", """
                case "$*" in *--version* | *spotless:check* | *test@timed*) exit ;; *install) echo build >>target/calls && exit ;; esac
                test=$(echo "$*" | sed -E 's/.*-Dtest(.tier)?=([^ ]*).*/\\2/') && echo "$test" >>target/calls
                %s
                mkdir -p module/target/surefire-reports && cd module/target/surefire-reports
                printf '<testcase name="a">\\n  %s\\n</testcase>\\n' >TEST-OneTest.xml
                touch -d 2100-01-01 ./*""".formatted(script, result));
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
    void partFailsIfAllItsTestsWereSkipped(String result, int exitCode) throws Exception {
        pretendTests("", result);

        var run = shell.attempt(".ci/run --full one");

        assertThat(run.exitCode()).as(run.output()).isEqualTo(exitCode);
        assertThat(run.output().contains("all were skipped")).isEqualTo(exitCode != 0);
    }

    @Test
    void partForAnotherKubernetesNamesWhatTheClusterLacks() throws Exception {
        var result = shell.attempt(".ci/run --full old");

        assertThat(result.output()).contains("cluster has no program node-image", "Kubernetes 1.30");
        assertThat(result.exitCode()).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run --full four",
                "run --full NoSuchTest",
                "run --release one",
                "run --full",
                "run --changed no-such-commit",
                "sample",
                "sample --minutes 0"
            })
    void wrongArgumentsRunNothing(String command) throws Exception {
        assertThat(shell.attempt(".ci/" + command).exitCode()).isEqualTo(2);
        assertThat(shell.folder().resolve("target/calls")).doesNotExist();
    }

    @Test
    void releaseBuildsOnceAndARepeatedStepReplacesItsRow() throws Exception {
        pretendTests("[ \"$test\" != \"$FAILS\" ] || exit 1", "<system-out/>");

        assertThat(shell.attempt("FAILS=FirstTest .ci/run --release").exitCode())
                .isOne();
        assertThat(verdicts()).isEqualTo("first FAILED second passed");
        shell.run(".ci/run --release first");

        assertThat(verdicts()).isEqualTo("first passed second passed");
        assertThat(shell.run("xargs <target/calls")).isEqualTo("build FirstTest SecondTest FirstTest");
        assertThat(shell.run("ls .ci/logs")).contains("first-failed-");
    }

    @Test
    void resultsListWhatHasNotRunAndLeaveTheReleasesAlone() throws Exception {
        shell.run(
                "printf 'name\\none\\t2001-01-02T00:00Z\\tabc\\t-\\t1\\tpassed\\n' | tee target/before >.ci/results.tsv");

        shell.run(".ci/run --release first");

        assertThat(shell.run(".ci/run --results | cut -f 1,6 | tr '\\t' ' '").lines())
                .contains("ci/format passed", "ci/build passed", "first passed", "second not run", "one not run");
        assertThat(shell.folder().resolve(".ci/results.tsv"))
                .hasSameTextualContentAs(shell.folder().resolve("target/before"));
    }

    @ParameterizedTest
    @CsvSource({
        "outer/inner/src/A.java, -pl outer/inner -amd",
        "outer/src/A.java notes/a.txt other/a, '-pl other,outer -amd'",
        "other/a bin/lib/a, -T1 validate",
        "notes/a.txt, no call"
    })
    void changeSelectsTheModulesThatHoldItsFiles(String files, String selection) throws Exception {
        replace("bin/maven", "echo \"$*\" >target/calls; echo '[INFO] Building inner 1.0 [1/1]'");

        String selected = shell.run("""
                printf '    <module>%%s</module>\\n' outer outer/inner other >pom.xml && echo 'no call' >target/calls
                for file in %s; do mkdir -p $(dirname $file) && touch $file && git add --force $file; done
                bash -c '. .ci/lib/all; changed_modules HEAD'""".formatted(files));

        assertThat(shell.run("cat target/calls")).contains(selection);
        assertThat(selected).isEqualTo(selection.equals("no call") ? "" : "outer/inner");
    }

    @Test
    void phasesTestEveryModuleOnce() throws Exception {
        String inCheckout = "cd \"$CHECKOUT\" && env -u CI_MODULES bash -c '. .ci/lib/all; %s'";

        String tested = shell.run(inCheckout.formatted("for each in ${TEST_PHASES[@]}; do modules_of $each; done"));

        assertThat(tested.split("[,\n]"))
                .contains("ensemble", "e2e", "operator/planner", "testing/bench")
                .containsExactlyInAnyOrder(
                        shell.run(inCheckout.formatted("all_modules")).split("\n"));
    }

    @Test
    void changedSourceIsBuiltAgainButAChangedPageIsNot() throws Exception {
        shell.run("""
                touch A.java a.md && git add --force A.java a.md && .ci/run --full one
                echo text >a.md && .ci/run --full one
                echo code >A.java && .ci/run --full one""");

        assertThat(shell.run("xargs <target/calls")).isEqualTo("build OneTest OneTest build OneTest");
    }

    @Test
    void sampleTakesThePartsThatHaveWaitedLongestAndFit() throws Exception {
        shell.run("""
                printf 'name\\n' >.ci/results.tsv
                printf '%s\\t%s\\tabc\\t-\\t%s\\tpassed\\n' one 2001-01-02T00:00Z 1 first 2001-01-01T00:00Z 1 \\
                  second 2000-01-01T00:00Z 999 >>.ci/results.tsv
                .ci/sample --minutes 1""");

        assertThat(shell.run("cat target/calls").lines())
                .containsExactly("build", "seeded", "SimulationTest#newSeedsPass", "TwoTest", "FirstTest", "OneTest");
    }

    @Test
    void partThatIsLateEndsWithItsProcessesAndHidesNoFailure() throws Exception {
        pretendTests("exit 1", "");
        shell.attempt(".ci/run --full two");
        // timeout leads the process group, and takes SIGALRM for the end of its time.
        pretendTests("sleep 600 & echo $! >target/child; kill -ALRM $(cut -d' ' -f5 /proc/$$/stat); wait", "");

        shell.run(
                "bash -c '. .ci/lib/all; for part in one two; do CI_DEADLINE=$((EPOCHSECONDS + 600)) record $part 0; done'");

        assertThat(verdicts()).isEqualTo("one unfinished two FAILED");
        assertThat(shell.attempt("grep -s 'State:.[^Z]' /proc/$(cat target/child)/status")
                        .output())
                .isEmpty();
    }

    @Test
    void secondRunWaitsForTheFirst() throws Exception {
        pretendTests(
                "[ $test != OneTest ] || { echo >target/started; cat target/release; echo done >>target/calls; }",
                "<system-out/>");

        shell.run("""
                mkfifo target/started target/release target/output
                .ci/run --full one >/dev/null &
                cat target/started
                .ci/run --full two >target/output &
                { read -r line && echo "$line" >target/line && echo >target/release && cat; } <target/output
                wait""");

        assertThat(shell.run("cat target/line")).startsWith("Waiting for another run");
        assertThat(shell.run("xargs <target/calls")).isEqualTo("build OneTest done TwoTest");
    }

    @Test
    void runRemovesOnlyTheNodesWhoseTestIsGone() throws Exception {
        replace("programs/docker", """
                case $1 in ps) printf 'left 0\\nused %d\\n' ;; rm) echo "$3" >>target/removed ;; esac""".formatted(ProcessHandle.current().pid()));

        shell.run(".ci/run --full one");

        assertThat(shell.run("sort -u target/removed")).isEqualTo("left");
    }

    @Test
    void patternWithAStarLeavesOutWhatOtherRowsTake() throws Exception {
        Files.writeString(shell.folder().resolve(".ci/parts"), """
                gate    step local      1 ATest#a+b \\
                  BTest
                some    long local      1 BTest some/*
                rest    long local      1 *Test
                named   long local      1 CTest
                both    long imitation  1 DTest
                cluster long kubernetes 1 e2e/**
                """);

        assertThat(shell.run(". .ci/lib/parts; for part in $(names_of step long); do patterns_of $part; done")
                        .lines())
                .containsExactly(
                        "ATest#a+b,BTest",
                        "BTest,some/*,!ATest#a+b,!CTest",
                        "*Test,!ATest#a+b,!BTest,!BTest,!some/*,!CTest",
                        "CTest",
                        "DTest",
                        "e2e/**,!ATest#a+b,!BTest,!BTest,!CTest");
    }

    /** Surefire ignores a pattern that matches nothing, so a renamed test would silently leave the release. */
    @Test
    void everyTestThatARowNamesExists() throws Exception {
        Map<String, Path> classes = new HashMap<>();
        shell.run("find \"$CHECKOUT\" -name target -prune -o -name '*Test.java' -print")
                .lines()
                .map(Path::of)
                .forEach(file -> classes.put(file.getFileName().toString().replace(".java", ""), file));
        String rows = shell.run("cd \"$CHECKOUT\" && . .ci/lib/parts && rows");

        assertThat(Pattern.compile(" (\\w+Test)(?:#(\\S+))?").matcher(rows).results())
                .isNotEmpty()
                .allSatisfy(name -> {
                    assertThat(classes.get(name.group(1))).as(name.group()).isNotNull();
                    if (name.group(2) != null) {
                        assertThat(Files.readString(classes.get(name.group(1))))
                                .contains(Stream.of(name.group(2).split("\\+"))
                                        .map(method -> " " + method + "(")
                                        .toList());
                    }
                });
    }

    private String verdicts() throws Exception {
        return shell.run("tail -n +2 .ci/logs/results.tsv | grep -v ^ci/ | cut -f 1,6 | xargs");
    }

    private void replace(String script, String body) throws Exception {
        Files.writeString(shell.folder().resolve(script), "#!/bin/sh\n" + body + "\n");
    }
}
