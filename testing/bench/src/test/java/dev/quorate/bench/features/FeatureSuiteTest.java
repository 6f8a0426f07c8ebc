package dev.quorate.bench.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.bench.features.Feature.Baseline;
import dev.quorate.bench.features.Feature.Group;
import dev.quorate.bench.features.Feature.Sizes;
import dev.quorate.bench.server.Build;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.NeedsLinux;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class FeatureSuiteTest {
    private static final Sizes SIZES = new Sizes(100, 1_000, "znodes");
    private static final Baseline STEADY = new Baseline("multis", (_, _) -> new Cost(50, 25));

    @Test
    void failedRowIsReportedAndTheNextRunsOnNewServers(@TempDir Path folder) throws IOException {
        var broken = new Feature(
                "broken",
                SIZES,
                (lab, _) -> {
                    lab.shared("server", String.class, () -> "used");
                    throw new IOException("Wrong result");
                },
                STEADY);
        var linear = new Feature(
                "linear",
                SIZES,
                (lab, size) -> {
                    assertThat(lab.shared("server", String.class, () -> "new")).isEqualTo("new");
                    return new Cost(size, 200);
                },
                STEADY);
        Path csv = folder.resolve("features.csv");
        var report = new FeatureReport(csv, new PrintStream(OutputStream.nullOutputStream()));

        try (var lab = new Lab(new Checkout(folder), folder.resolve("lab"), false)) {
            var groups = List.of(new Group("scope", false, List.of(broken, linear)));
            assertThat(new FeatureSuite().run(groups, lab, report)).isFalse();
        }

        assertThat(csv).hasContent("""
                row,baseline,size,ms,CPU ms,baseline ms,baseline CPU ms,ratio,CPU ratio,growth,CPU growth
                broken,multis,100 znodes,failed,,50.0,25.0,,,,
                linear,multis,100 znodes,100,200,50.0,25.0,2.00,8.00,,
                broken,multis,1000 znodes,failed,,50.0,25.0,,,,
                linear,multis,1000 znodes,1000,200,50.0,25.0,20.0,8.00,10.0,1.00
                """);
    }

    @Test
    void rowsAreSelectedByNameOrPattern() {
        assertThat(names()).doesNotHaveDuplicates();
        assertThat(names("--rows", "du,operator-*")).containsExactly("du", "operator-create", "operator-restart");
        assertThatThrownBy(() -> names("--rows", "d.")).hasMessageContainingAll("There is no row 'd.'", "set-watches");
    }

    /** Needs a build of all modules. */
    @Test
    @Tag("full")
    @NeedsLinux
    void everyRowWorksAtItsSmallSize(@TempDir Path folder) throws IOException {
        Path csv = folder.resolve("features.csv");
        var suite = new ProcessBuilder(
                Build.SOURCES + "/bin/benchmark",
                "--features",
                "--quick",
                "--no-build",
                "--csv=" + csv,
                "--data=" + folder);

        new ChildProcess(suite, folder.resolve("log")).awaitSuccess("The suite", Duration.ofMinutes(20));

        assertThat(Files.readAllLines(csv)).hasSize(1 + names().size());
    }

    private static List<String> names(String... arguments) {
        return CommandLine.populateCommand(new FeatureSuite(), arguments).select(FeatureSuite.all()).stream()
                .flatMap(group -> group.rows().stream())
                .map(Feature::name)
                .toList();
    }
}
