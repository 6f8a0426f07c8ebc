package dev.quorate.e2e.rig;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@link Rig}. */
@Command(
        name = "bin/rig",
        sortOptions = false,
        description =
                "Runs scenarios on Quorate and on ZooKeeper or a release, over a slow or broken network. Exits with 1 if Quorate is worse.")
final class RigOptions {
    private static final Pattern SEEDS = Pattern.compile("(clients|members)-(\\d+)(?:\\.\\.(\\d+))?");

    @Parameters(
            paramLabel = "SCENARIO",
            description =
                    "Seeds, as in clients-7 or members-1..40, or a name from docs/internals/testing.md#the-network-rig.")
    List<String> names = new ArrayList<>();

    @Option(
            names = "--quorate",
            paramLabel = "DIR",
            description = "A built checkout, or a release from .ci/build-releases. Default: this build.")
    @Nullable
    Path quorate;

    @Option(
            names = "--against",
            paramLabel = "DIR",
            description = "Compare with this release or checkout instead of ZooKeeper.")
    @Nullable
    Path against;

    @Option(
            names = "--mixed-with",
            paramLabel = "DIR",
            description = "Run every other member from DIR, and check the history instead of comparing.")
    @Nullable
    Path mixedWith;

    @Option(names = "--table", description = "Print the manual's table of faults. Needs etcd on the path.")
    boolean table;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "The runs that confirm a finding, or that make a figure of the table. Default: 3.")
    int runs = 3;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "The scenarios that run at once. Default: one for two CPUs.")
    int parallel = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    @Option(names = "--folder", paramLabel = "DIR", description = "A folder for the logs. Default: a new one.")
    @Nullable
    Path folder;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this text.")
    boolean help;

    /** Throws if the arguments are wrong. */
    static RigOptions parse(String... arguments) {
        RigOptions options = CommandLine.populateCommand(new RigOptions(), arguments);
        if (!options.help && options.scenarios().isEmpty() != options.table) {
            throw new IllegalArgumentException("Give either scenarios or --table");
        }
        if (options.runs < 1 || options.parallel < 1) {
            throw new IllegalArgumentException("--runs and --parallel must be at least 1");
        }
        if (options.against != null && (options.table || options.mixedWith != null)) {
            throw new IllegalArgumentException("--against cannot be combined with --table or --mixed-with");
        }
        var unused = List.of(options.classPaths(), options.referenceServer());
        return options;
    }

    Map<String, Scenario> scenarios() {
        Map<String, Scenario> scenarios = new LinkedHashMap<>();
        for (String name : names) {
            var seeds = SEEDS.matcher(name);
            if (!seeds.matches()) {
                scenarios.put(name, FixedScenarios.named(name));
                continue;
            }
            long last = Long.parseLong(seeds.group(seeds.group(3) == null ? 2 : 3));
            if (last < Long.parseLong(seeds.group(2))) {
                throw new IllegalArgumentException("The range " + name + " ends before it starts");
            }
            for (long seed = Long.parseLong(seeds.group(2)); seed <= last; seed++) {
                var drawn = new DrawnScenario(seed);
                scenarios.put(
                        seeds.group(1) + "-" + seed,
                        name.startsWith("clients") ? drawn.ofClients() : drawn.ofMembers());
            }
        }
        return scenarios;
    }

    /** Those of Quorate's members. */
    List<String> classPaths() {
        String judged = quorate == null ? EnsembleProcesses.ownClassPath() : classPath(quorate);
        return mixedWith == null ? List.of(judged) : List.of(judged, classPath(mixedWith));
    }

    ZooKeeperApiServer referenceServer() {
        return against == null
                ? new ZooKeeperApiServer(ServerKind.ZOOKEEPER)
                : ZooKeeperApiServer.ofQuorate(
                        against.toString().matches(".*/[0-9]+[.][0-9.]+")
                                ? against.getFileName().toString()
                                : "other-build",
                        List.of(classPath(against)));
    }

    Reference reference() {
        return against == null ? Reference.ZOOKEEPER : Reference.RELEASE;
    }

    private static String classPath(Path build) {
        Path module = build.toAbsolutePath().resolve("ensemble");
        boolean isCheckout = Files.exists(module.resolve("pom.xml"));
        Path jars = isCheckout ? module.resolve("target/lib") : module;
        if (!Files.isDirectory(jars)) {
            throw new IllegalArgumentException(build + " is neither a built checkout nor a release: it lacks " + jars);
        }
        return (isCheckout ? module.resolve("target/classes") + ":" : "") + jars + "/*";
    }
}
