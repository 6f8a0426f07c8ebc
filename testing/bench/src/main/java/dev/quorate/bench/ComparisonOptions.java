package dev.quorate.bench;

import dev.quorate.bench.server.Build;
import dev.quorate.bench.server.Image;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The command-line options of a {@link Comparison} between builds of Quorate. */
final class ComparisonOptions {
    static final Set<String> DEFAULT_ROWS = Set.of("one-write", "writes", "reads", "mixed");

    private static final List<String> OWN_OPTIONS = List.of("--candidate", "--starts", "--turns", "--turn-ms");
    private static final List<String> OTHER_OPTIONS = List.of(
            "--large",
            "--runs",
            "--seconds",
            "--quick",
            "--only",
            "--baseline",
            "--image",
            "--without-cache",
            "--etcd",
            "--self-check",
            "--jfr",
            "--out");

    @Option(
            names = "--compare",
            split = ",",
            paramLabel = "BUILD",
            description = "compare with these builds in paired turns, and exit with 3 for a confirmed loss. A build is"
                    + " a released version, a directory of jars, a release's directory, or 'this'")
    private List<String> baselines = List.of();

    @Option(
            names = "--candidate",
            paramLabel = "BUILD",
            description = "the build that --compare judges (default: this)")
    private String candidate = "this";

    @Option(names = "--starts", paramLabel = "N", description = "fresh starts of each compared build (default: 8)")
    private int starts = 8;

    @Option(names = "--turns", paramLabel = "N", description = "turns per row, start and build (default: 8)")
    private int turns = 8;

    @Option(names = "--turn-ms", paramLabel = "MS", description = "milliseconds measured per turn (default: 300)")
    private int turnMs = 300;

    boolean isSelected() {
        return !baselines.isEmpty();
    }

    int starts() {
        return starts;
    }

    int turns() {
        return turns;
    }

    Duration turn() {
        return Duration.ofMillis(turnMs);
    }

    /**
     * @param given whether an option is on the command line
     * @param usage creates the exception for an invalid option
     */
    void check(List<Row> rows, Predicate<String> given, Function<String, RuntimeException> usage) {
        for (String option : isSelected() ? OTHER_OPTIONS : OWN_OPTIONS) {
            if (given.test(option)) {
                throw usage.apply(option + (isSelected() ? " does not apply to --compare." : " needs --compare."));
            }
        }
        if (starts < 2 || turns < 1 || turnMs < 1) {
            throw usage.apply("A comparison needs at least --starts 2, --turns 1 and --turn-ms 1.");
        }
        for (Row row : isSelected() ? rows : List.<Row>of()) {
            if (!row.figure().hasRatio()
                    || row.stage() == Stage.LARGE_TREE
                    || row.stage().runsOnce()) {
                throw usage.apply("--compare cannot run the row '" + row.name() + "'. Use --baseline.");
            }
        }
    }

    /** Returns the candidate, followed by the builds that it is compared with. */
    List<Side> sides(List<Row> rows, Function<String, RuntimeException> usage)
            throws IOException, InterruptedException {
        boolean inPods = rows.stream().anyMatch(row -> row.stage().inPod());
        var builds = new ArrayList<>(baselines);
        builds.addFirst(candidate);
        var sides = new ArrayList<Side>();
        for (String build : builds) {
            // Two copies of one build need different titles.
            int copies = Collections.frequency(builds.subList(0, sides.size()), build);
            String title =
                    (build.equals("this") ? "this build" : build) + (copies == 0 ? "" : " (" + (copies + 1) + ")");
            sides.add(
                    build.equals("this")
                            ? SideOptions.thisBuild(title, inPods)
                            : side(title, directory(build, usage), inPods, usage));
        }
        return sides;
    }

    private static Path directory(String build, Function<String, RuntimeException> usage)
            throws IOException, InterruptedException {
        if (!build.matches("\\d+\\.\\d+\\.\\d+")) {
            return Path.of(build);
        }
        Path releases = Build.releases();
        if (!Files.isDirectory(releases.resolve(build))) {
            throw usage.apply("There is no release " + build + " in " + releases + ".");
        }
        return releases.resolve(build);
    }

    /**
     * A release's directory has its jars in {@code ensemble/} and its flags in {@code compiler.options}, and may have its
     * image in {@code ensemble.tar}.
     */
    private static Side side(String title, Path directory, boolean inPods, Function<String, RuntimeException> usage)
            throws IOException, InterruptedException {
        Path nested = directory.resolve("ensemble");
        List<String> jars = SideOptions.jars(Files.isDirectory(nested) ? nested : directory);
        if (jars.isEmpty()) {
            throw usage.apply("A build is a version such as 0.9.0, 'this', or a directory with the server's jars, but "
                    + directory + " has none.");
        }
        Path tar = directory.resolve("ensemble.tar");
        if (inPods && !Files.isRegularFile(tar)) {
            throw usage.apply("The rows in Pods need the image " + tar + ". For a release, run '.ci/build-releases"
                    + " -Pkubernetes', and pass FOLDER/VERSION with the folder that it prints.");
        }
        Path options = directory.resolve("compiler.options").toAbsolutePath();
        return new Side(
                title,
                Product.QUORATE,
                String.join(File.pathSeparator, jars),
                inPods ? Image.unpack(tar) : null,
                Files.isRegularFile(options) ? options : null,
                false);
    }
}
