package dev.quorate.e2e.release.behavior;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.e2e.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the scripts in {@link Case#FOLDER} against the last release and this build. Exit codes, piped text, JSON,
 * manifests and defaults must be equal, unless {@code public-surface.txt} or {@value Comparison#LIST} explains the
 * difference. The transcripts of both builds stay in {@code target/behavior}.
 */
class BehaviorTest {
    static final List<String> SCRIPTS = List.of("one-member", "three-members", "kubernetes");

    private static final Path PUBLIC_SURFACE = Path.of("public-surface.txt");
    private static final Path TRANSCRIPTS = Path.of("target", "behavior");
    private static final int LIMIT_MINUTES = 15;

    @TempDir
    Path folder;

    private interface StageFactory {
        Stage create(Build build, Path folder) throws IOException;
    }

    @Test
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    void oneMember() throws Exception {
        compare("one-member", (build, own) -> new HostStage(build, own, 1));
    }

    @Test
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    void threeMembers() throws Exception {
        compare("three-members", (build, own) -> new HostStage(build, own, 3));
    }

    @Test
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    void kubernetes() throws Exception {
        compare("kubernetes", KubernetesStage::new);
    }

    @Test
    @Tag("smoke")
    void everyCommandAndRouteHasACase() throws IOException {
        List<Case> cases = new ArrayList<>();
        for (String script : SCRIPTS) {
            cases.addAll(Case.read(script));
        }
        assertThat(Files.readAllLines(PUBLIC_SURFACE))
                .filteredOn(line -> line.matches("(cli-command|admin-route) .*"))
                .isNotEmpty()
                .map(line -> line.split(" ", 2)[1])
                .filteredOn(name -> cases.stream().noneMatch(each -> each.runs(name) || each.requests(name)))
                .as("commands and routes without a case in e2e/%s", Case.FOLDER)
                .isEmpty();
    }

    private void compare(String script, StageFactory stages) throws Exception {
        var comparison = new Comparison(
                script,
                Files.readAllLines(Case.FOLDER.resolve(Comparison.LIST)),
                new Additions(
                        Files.readAllLines(Release.last().folder().resolve(PUBLIC_SURFACE)),
                        Files.readAllLines(PUBLIC_SURFACE)));
        Build release = Build.of(Release.last());
        Build current = Build.own();
        try (Stage old = stages.create(release, folderOf(release));
                Stage own = stages.create(current, folderOf(current))) {
            var before = inBackground(script, release, old);
            var after = inBackground(script, current, own);
            String problems = comparison.problems(
                    before.get(LIMIT_MINUTES, TimeUnit.MINUTES), after.get(LIMIT_MINUTES, TimeUnit.MINUTES));
            assertThat(problems)
                    .withFailMessage("%n%sThe transcripts are in e2e/%s.", problems, TRANSCRIPTS)
                    .isEmpty();
        }
    }

    private Path folderOf(Build build) throws IOException {
        return Files.createDirectories(folder.resolve(build.name())).toRealPath();
    }

    private FutureTask<Map<Case, List<String>>> inBackground(String script, Build build, Stage stage) {
        var task = new FutureTask<>(() -> play(script, build, stage));
        Thread.ofPlatform().daemon().name(build.name()).start(task);
        return task;
    }

    private Map<Case, List<String>> play(String script, Build build, Stage stage) throws Exception {
        var normalizer = new Normalizer(build, folderOf(build));
        var outcomes = new LinkedHashMap<Case, List<String>>();
        stage.start();
        try (var transcript = Files.newBufferedWriter(
                Files.createDirectories(TRANSCRIPTS).resolve(script + "." + build.name() + ".txt"))) {
            for (Case each : Case.read(script)) {
                transcript.append("\n$ ").append(each.name()).append('\n').flush();
                Outcome outcome = stage.run(each.command());
                List<String> lines = outcome.lines().stream()
                        .map(line -> normalizer.apply(each, line))
                        .toList();
                outcomes.put(each, lines);
                for (String line : lines) {
                    transcript.append(line).append('\n');
                }
                for (String remark : outcome.remarks()) {
                    transcript.append("# ").append(remark).append('\n');
                }
            }
        }
        return outcomes;
    }
}
