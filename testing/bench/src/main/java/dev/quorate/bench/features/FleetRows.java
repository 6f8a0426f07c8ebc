package dev.quorate.bench.features;

import dev.quorate.bench.features.Feature.Baseline;
import dev.quorate.bench.features.Feature.Group;
import dev.quorate.bench.features.Feature.Sizes;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.HttpEndpoint;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The rows of the operator and the plugin, on the local API server and with stand-ins for the members. */
final class FleetRows {
    private static final Sizes ENSEMBLES = new Sizes(10, 300, "Ensembles");

    /** Each scrape costs the operator CPU time. */
    private static final int SCRAPE_PAUSE_MS = 200;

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

    /** Times an operator from its start. Only its own CPU time counts. */
    private static Cost operate(Lab lab, Fleet fleet, Done done) throws Exception {
        String address = "127.0.0.1:" + FreePorts.next();
        ProcessBuilder command = fleet.operator(lab, lab.checkout(), address, List.of());
        return Stopwatch.once(List.of(), () -> {
            try (var operator = new ChildProcess(command, lab.newPath("operator"))) {
                done.await(operator, "http://" + address);
            }
        });
    }

    private static Cost settle(Lab lab, Fleet fleet) throws Exception {
        return operate(lab, fleet, (operator, _) -> Commands.awaitOutput(operator, fleet.log(), Fleet.SETTLED));
    }

    private static Fleet shared(Lab lab, int size) throws Exception {
        return lab.shared("fleet", Fleet.class, () -> Fleet.start(lab, size, 1));
    }

    private static Cost create(Lab lab, int size) throws Exception {
        lab.close(); // an earlier run has settled the fleet
        return settle(lab, shared(lab, size));
    }

    private static Fleet settled(Lab lab, int size) throws Exception {
        Fleet fleet = shared(lab, size);
        if (!fleet.hasSettled()) {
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
