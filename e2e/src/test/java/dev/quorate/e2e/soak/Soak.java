package dev.quorate.e2e.soak;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.quorate.e2e.load.Porcupine;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command: runs rounds until the time is over, and then checks that no resource keeps growing. */
@Command(
        name = "bin/soak",
        sortOptions = false,
        description = "Runs three members under load and faults. Exits with 1 if a check fails.")
public final class Soak implements Callable<Integer> {
    @Option(names = "--minutes", paramLabel = "N", description = "How long to run, at least one round. Default: 120.")
    private int minutes = 120;

    @Option(names = "--pause-seconds", paramLabel = "N", description = "The time between faults. Default: 15.")
    private int pauseSeconds = 15;

    @Option(names = "--seed", paramLabel = "N", description = "Selects the faults and requests. Default: random.")
    private long seed = new Random().nextInt(1_000_000);

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description = "An empty folder for the results. Default: a new one.")
    private @Nullable Path chosenFolder;

    @Option(names = "--help", usageHelp = true, description = "Print this text.")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec command;

    private final Path checkout;
    private final ResourceLog resources = new ResourceLog();

    Soak(Path checkout) {
        this.checkout = checkout.toAbsolutePath();
    }

    public static void main(String[] args) {
        // ZooKeeper's client would log every fault, and a warning for each session without a certificate.
        ((Logger) LoggerFactory.getLogger("org.apache.zookeeper")).setLevel(Level.OFF);
        System.exit(new CommandLine(new Soak(Path.of(System.getProperty("quorate.checkout")))).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (minutes < 0 || pauseSeconds < 0) {
            throw new ParameterException(command.commandLine(), "--minutes and --pause-seconds cannot be negative");
        }
        Path folder = emptyFolder();
        Porcupine porcupine;
        try {
            porcupine = new Porcupine(checkout.resolve("e2e").resolve(Porcupine.SOURCES), folder);
        } catch (IOException failed) {
            command.commandLine().getErr().println("soak: cannot build Porcupine: " + failed.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        var progress = new Progress(folder.resolve("soak.log"));
        progress.print("Running for " + minutes + " minutes with seed " + seed + ", in " + folder);
        try (var ensemble = new SoakEnsemble(folder, checkout.resolve("bin/lib/compiler.options"))) {
            // A paused member would outlive this process.
            Runtime.getRuntime().addShutdownHook(new Thread(ensemble::close));
            try {
                runRounds(ensemble, porcupine, progress, folder);
                resources.summary().forEach(progress::print);
                resources.requireNoGrowth();
                ensemble.requireNoLeakedBuffer();
                ensemble.crashAndRestartAll();
            } catch (Exception | AssertionError failure) {
                progress.print(failure);
                ensemble.saveDiagnostics();
                progress.print("FAILED with seed " + seed + ". The histories, logs and disks are in " + folder);
                return 1;
            } finally {
                resources.write(folder);
            }
            ensemble.close();
            for (MemberProcess member : ensemble.members()) {
                Folders.delete(SoakEnsemble.data(member));
            }
        }
        progress.print("PASSED. The chart is " + folder.resolve(ResourceLog.CHART));
        return 0;
    }

    private Path emptyFolder() throws IOException {
        Path folder = chosenFolder == null ? Files.createTempDirectory("quorate-soak-") : chosenFolder.toAbsolutePath();
        if (Files.isRegularFile(folder)) {
            throw new ParameterException(command.commandLine(), "--folder is a file: " + folder);
        }
        try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
            if (files.findAny().isPresent()) {
                throw new ParameterException(command.commandLine(), "--folder is not empty: " + folder);
            }
        }
        return folder;
    }

    private void runRounds(SoakEnsemble ensemble, Porcupine porcupine, Progress progress, Path folder)
            throws Exception {
        var random = new Random(seed);
        var faults = new Faults(ensemble, random, folder);
        var probe = new ResourceProbe(ensemble.longLived(), folder.resolve("memory"));
        ensemble.start();
        ShortSessions.createTenant(ensemble);
        long znodes = ensemble.awaitIdleAndEqual().znodes();
        Duration end = progress.elapsed().plusMinutes(minutes);
        var total = Round.Counts.NONE;
        int injected = 0;
        int number = 0;
        do {
            number++;
            var ahead = new ArrayList<>(List.of(Faults.Kind.values()));
            Collections.shuffle(ahead, random);
            try (var round = new Round(number, ensemble, random.nextLong(), folder.resolve("history"))) {
                round.start();
                while (!ahead.isEmpty() && (number == 1 || progress.elapsed().compareTo(end) < 0)) {
                    Faults.Kind kind = ahead.removeLast();
                    progress.print("Round " + number + ": " + kind);
                    progress.print("  " + faults.inject(kind));
                    injected++;
                    ensemble.awaitHealed();
                    round.awaitProgress();
                    Thread.sleep(Duration.ofSeconds(pauseSeconds));
                    probe.sample(progress.elapsed(), resources);
                    for (MemberProcess member : ensemble.members()) {
                        ResourceProbe.sampleDisk(member, progress.elapsed(), resources);
                    }
                }
                Round.Counts counts = round.finish(porcupine);
                total = total.plus(counts);
                progress.print("Round " + number + " is correct: " + counts);
            }
            ensemble.awaitIdleAndEqual(znodes);
            progress.print("  " + resources.latest());
            resources.write(folder);
        } while (progress.elapsed().compareTo(end) < 0);
        progress.print(number + " rounds with " + injected + " faults: " + total);
    }
}
