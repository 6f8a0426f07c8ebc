package dev.quorate.bench.features;

import dev.quorate.bench.features.Feature.Baseline;
import dev.quorate.bench.features.Feature.Group;
import dev.quorate.bench.features.Feature.Sizes;
import dev.quorate.bench.server.Build;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The rows of the operator and the plugin, on the local API server and with stand-ins for the members. */
final class FleetRows {
    private static final Sizes ENSEMBLES = new Sizes(10, 300, "Ensembles");
    private static final String FLEET_MAIN = "dev.quorate.e2e.failpoint.ModelFleet";

    /** Each scrape costs the operator CPU time. */
    private static final int SCRAPE_PAUSE_MS = 200;

    private static final String SETTLED = "All Ensembles are settled";
    private static final List<String> FLEET_MODULES = List.of(
            "testing/localcluster", "testing/testkit", "operator", "operator/planner", "crds", "ensemble", "admin-api");

    /** The process with the API server and the stand-ins. */
    private record Fleet(ChildProcess process, Path log, String url, Path kubeconfig) implements AutoCloseable {
        @Override
        public void close() {
            process.close();
        }
    }

    private interface Done {
        void await(ChildProcess operator, String origin) throws Exception;
    }

    private FleetRows() {}

    static List<Group> groups() {
        var list = new Baseline("one list of the Ensembles", (lab, size) -> {
            String url = settled(lab, size).url() + "/apis/quorate.dev/v1alpha1/namespaces/default/ensembles";
            return Commands.baseline(lab, List.of(), "fetch", url).printing("\\b" + size + " items");
        });
        List<Feature> rows = List.of(
                new Feature("operator-create", ENSEMBLES, FleetRows::create, list),
                new Feature("operator-restart", ENSEMBLES, FleetRows::restart, list),
                new Feature("plugin-status", ENSEMBLES, FleetRows::status, list));
        return List.of(new Group("fleet", true, rows));
    }

    /** Returns an API server whose Ensembles no operator has seen. */
    private static Fleet start(Lab lab, int size) throws Exception {
        var classPath = new StringJoiner(File.pathSeparator).add(Build.SOURCES + "/e2e/target/test-classes");
        FLEET_MODULES.forEach(module -> classPath.add(Build.SOURCES + "/" + module + "/target/classes"));
        classPath.add(Files.readString(Build.SOURCES.resolve("testing/localcluster/target/quickstart.classpath"))
                .strip());
        List<String> java = Jvm.command("-cp", classPath.toString(), FLEET_MAIN);
        Path log = lab.newPath("fleet");
        Path kubeconfig = lab.newPath("kubeconfig");
        var process = new ChildProcess(Commands.command(lab, java, Map.of(), lab.newFolder("api"), size), log);
        try {
            String url =
                    Commands.awaitOutput(process, log, "API server: (\\S+)\n").group(1);
            Files.writeString(kubeconfig, """
                    current-context: local
                    clusters: [{name: local, cluster: {server: "%s"}}]
                    contexts: [{name: local, context: {cluster: local, user: local, namespace: default}}]
                    users: [{name: local, user: {}}]
                    """.formatted(url));
            return new Fleet(process, log, url, kubeconfig);
        } catch (Exception e) {
            process.close();
            throw e;
        }
    }

    /** Times an operator from its start. It has the collector and the compiler of its image, and only its own CPU time counts. */
    private static Cost operate(Lab lab, Fleet fleet, Done done) throws Exception {
        String address = "127.0.0.1:" + FreePorts.next();
        List<String> java =
                Jvm.command("-Xmx512m", "-cp", lab.checkout().classPath("operator"), "dev.quorate.operator.Main");
        var variables = Map.of("KUBECONFIG", fleet.kubeconfig().toString(), "QUORATE_HTTP", address);
        ProcessBuilder command = Commands.command(lab, java, variables);
        return Stopwatch.once(List.of(), () -> {
            try (var operator = new ChildProcess(command, lab.newPath("operator"))) {
                done.await(operator, "http://" + address);
            }
        });
    }

    private static Cost settle(Lab lab, Fleet fleet) throws Exception {
        return operate(lab, fleet, (operator, _) -> Commands.awaitOutput(operator, fleet.log(), SETTLED));
    }

    private static Fleet shared(Lab lab, int size) throws Exception {
        return lab.shared("fleet", Fleet.class, () -> start(lab, size));
    }

    private static Cost create(Lab lab, int size) throws Exception {
        lab.close(); // an earlier run has settled the fleet
        return settle(lab, shared(lab, size));
    }

    private static Fleet settled(Lab lab, int size) throws Exception {
        Fleet fleet = shared(lab, size);
        if (!Files.readString(fleet.log()).contains(SETTLED)) {
            settle(lab, fleet);
        }
        return fleet;
    }

    /** Ends when the new operator has finished as many reconciles as there are Ensembles. */
    private static Cost restart(Lab lab, int size) throws Exception {
        return operate(
                lab,
                settled(lab, size),
                (operator, origin) -> Commands.await(operator, "the reconciles", () -> {
                    Thread.sleep(SCRAPE_PAUSE_MS);
                    try {
                        return new HttpEndpoint(origin, Commands.LIMIT)
                                        .metric("quorate_operator_reconcile_seconds_count")
                                >= size;
                    } catch (IOException notListeningYet) {
                        return false;
                    }
                }));
    }

    /** The first run writes the plugin's class archive. */
    private static Cost status(Lab lab, int size) throws Exception {
        var variables = Map.of("KUBECONFIG", settled(lab, size).kubeconfig().toString());
        ProcessBuilder status = Commands.script(lab, "kubectl-quorate", variables, "status");
        Commands.run(lab, List.of(), status);
        return Commands.run(lab, List.of(), status).printingLines(size);
    }
}
