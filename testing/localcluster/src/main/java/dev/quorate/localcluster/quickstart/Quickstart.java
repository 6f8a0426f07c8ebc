package dev.quorate.localcluster.quickstart;

import dev.quorate.admin.BuildInfo;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.MemberStatus;
import dev.quorate.localcluster.LocalCluster;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The main class of {@code bin/quickstart}: runs an Ensemble on a local cluster and shows its members. */
@Command(
        name = "quickstart",
        mixinStandardHelpOptions = true,
        description = "Runs an Ensemble on this machine: the real operator and real servers on loopback addresses, "
                + "under Quorate's own imitation of Kubernetes. Edits of FILE are applied. Ctrl-C stops everything.")
public final class Quickstart implements Callable<Integer> {
    private static final long REFRESH_MS = 200;
    private static final int BAD_INPUT = 2;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "an Ensemble as YAML (default: ${DEFAULT-VALUE})",
            defaultValue = "${sys:quorate.example:-docs/examples/ensemble.yaml}")
    private Path file = Path.of("");

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "keep all objects and data in DIR and continue from there on the next start "
                    + "(default: a temporary directory, deleted on exit)")
    private @Nullable Path data;

    private final Screen screen = new Screen(System.out, isTerminal());
    private final CountDownLatch stopRequested = new CountDownLatch(1);

    private Quickstart() {}

    /** Runs until it is interrupted; exits with 2 when the file can't be applied. */
    public static void main(String[] args) {
        var parser = new CommandLine(new Quickstart());
        parser.getCommandSpec().version("quickstart " + BuildInfo.load().text());
        System.exit(parser.execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (!Files.isReadable(file)) {
            System.err.println("quickstart: " + file + " can't be read: name a file with an Ensemble");
            return BAD_INPUT;
        }
        var folder = data == null ? Files.createTempDirectory("quorate-") : Files.createDirectories(data);
        // Log to a file, because the operator's log would break up the table.
        System.setProperty("logback.configurationFile", "dev/quorate/localcluster/quickstart/logback.xml");
        System.setProperty("quorate.log", folder.resolve("operator.log").toString());
        var cluster = LocalCluster.start(folder);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(cluster, folder), "end"));
        cluster.startOperatorWithDefaultImage();
        var source = new EnsembleFile(file);
        Ensemble ensemble;
        long appliedNanos = System.nanoTime();
        try {
            ensemble = source.apply(cluster.client(), cluster.namespace());
        } catch (EnsembleFile.Refused refused) {
            System.err.println("quickstart: " + refused.getMessage());
            return BAD_INPUT;
        }
        screen.print(
                file + " applied as Ensemble " + ensemble.getMetadata().getName() + "; data and logs in " + folder);
        follow(cluster, source, ensemble, appliedNanos);
        return 0;
    }

    private void follow(LocalCluster cluster, EnsembleFile source, Ensemble first, long appliedNanos)
            throws InterruptedException, IOException {
        var ensemble = first;
        var shell = new ShellFile(cluster);
        var poller = new MemberPoller(cluster::memberStatus);
        var told = "";
        while (!stopRequested.await(REFRESH_MS, TimeUnit.MILLISECONDS)) {
            if (source.hasChanged()) {
                try {
                    ensemble = source.apply(cluster.client(), cluster.namespace());
                    screen.print(file + " applied again");
                } catch (EnsembleFile.Refused refused) {
                    screen.print("not applied: " + refused.getMessage());
                }
            }
            var rows = pods(cluster).stream().map(poller::row).toList();
            screen.show(rows);
            var summary = state(cluster, ensemble, shell, rows.stream().allMatch(Row::answers));
            if (!summary.equals(told)) {
                told = summary;
                if (!summary.isEmpty()) {
                    screen.print("%s %.1f s after the file was first applied"
                            .formatted(summary, (System.nanoTime() - appliedNanos) / 1e9));
                }
            }
        }
    }

    /**
     * Describes the ensemble as a whole: how to connect once it is Ready, or why the operator cannot apply the file.
     * After a start on existing data, the status is stale until the members answer.
     */
    private static String state(LocalCluster cluster, Ensemble applied, ShellFile shell, boolean answered)
            throws IOException {
        var ensemble = cluster.client().resource(applied).get();
        var status = ensemble == null ? null : ensemble.getStatus();
        if (status == null
                || !Objects.equals(
                        status.observedGeneration(), ensemble.getMetadata().getGeneration())) {
            return "";
        }
        var ready = condition(status, "Ready");
        boolean settled = ready.reason().equals("AllMembersServe");
        var waits = settled || condition(status, "Progressing").status() == Condition.Status.True
                ? ""
                : "Waiting: " + ready.message() + "\n";
        return ready.status() == Condition.Status.True && answered
                ? waits
                        + howToConnect(
                                cluster,
                                status,
                                shell.writeFor(ensemble.getMetadata().getName(), status.tls()))
                : waits.strip();
    }

    private static Condition condition(EnsembleStatus status, String type) {
        return status.conditions().stream()
                .filter(each -> each.type().equals(type))
                .findFirst()
                .orElseThrow();
    }

    private static String howToConnect(LocalCluster cluster, EnsembleStatus status, Path shellFile) {
        var address = cluster.connectString(
                status.members().stream().map(MemberStatus::pod).toList());
        return """
                zkCli:  zkCli.sh -server %1$s
                Java:   new ZooKeeper("%1$s", 10_000, event -> {})
                kazoo:  KazooClient(hosts="%1$s")
                Shell:  . %2$s
                Web:    . %2$s && bin/quorate ui --allow-writes
                Ready""".formatted(address, shellFile);
    }

    private static List<Pod> pods(LocalCluster cluster) {
        return cluster.client().pods().inNamespace(cluster.namespace()).list().getItems().stream()
                .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
                .toList();
    }

    @SuppressWarnings("SystemConsoleNull") // since JDK 25 it is null again when there is no terminal
    private static boolean isTerminal() {
        var console = System.console();
        return console != null && console.isTerminal();
    }

    private void shutDown(LocalCluster cluster, Path folder) {
        screen.close();
        stopRequested.countDown();
        cluster.close();
        if (data == null) {
            try (var paths = Files.walk(folder)) {
                paths.sorted(Comparator.reverseOrder())
                        .forEach(path -> Objects.requireNonNull(path).toFile().delete());
            } catch (IOException failed) {
                System.err.println("quickstart: " + folder + " is left behind: " + failed.getMessage());
            }
        }
    }
}
