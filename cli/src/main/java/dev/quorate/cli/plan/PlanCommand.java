package dev.quorate.cli.plan;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.TimeoutOption;
import dev.quorate.cli.kube.KubeOptions;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.operator.forecast.Forecast.Verdict;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kubectl quorate plan}: forecasts what applying manifests would do to their Ensembles. */
@Command(
        name = "plan",
        header = "Show what a change of Ensembles would do, and change nothing.",
        description =
                "It prints each changed field with its effect, the operator's steps, and what would refuse or hold"
                        + " them. It ignores other kinds. A namespace in the manifest overrides --namespace.")
@Examples({"quorate plan -f zk.yaml", "quorate plan -f - -n shop -o json --detailed-exit-code"})
public final class PlanCommand extends CliCommand {
    record Result(Verdict verdict, List<PlanReport> ensembles) {}

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            required = true,
            description = "Manifests in YAML or JSON, or - for standard input. Can be repeated.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--detailed-exit-code",
            description = "Exit with 0 for no change, 11 if no member stops, 12 if one does, and 13 for a refusal.")
    private boolean detailed;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private KubeOptions kube = new KubeOptions();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private Verdict verdict = Verdict.Unchanged;

    @Override
    protected void run() {
        List<ObjectNode> manifests =
                files.stream().flatMap(file -> read(file).stream()).toList();
        List<PlanReport> reports = manifests.isEmpty() ? List.of() : plan(manifests);
        verdict = reports.stream()
                .map(PlanReport::verdict)
                .max(Comparator.naturalOrder())
                .orElse(verdict);
        if (output.isJson()) {
            terminal().printJson(new Result(verdict, reports));
        } else if (reports.isEmpty()) {
            terminal().println("The manifests contain no Ensemble");
        } else {
            reports.getFirst().print(terminal());
            reports.stream().skip(1).forEach(report -> {
                terminal().println("");
                report.print(terminal());
            });
        }
    }

    private List<ObjectNode> read(Path file) {
        boolean piped = file.toString().equals("-");
        try (InputStream in = piped ? terminal().input() : Files.newInputStream(file)) {
            return Manifests.read(in, piped ? "Standard input" : file.toString());
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.USAGE, "Cannot read --filename " + file + ": " + CliException.describe(e), e);
        }
    }

    private List<PlanReport> plan(List<ObjectNode> manifests) {
        try (KubernetesClient client = kube.connect(terminal(), timeout.timeout())) {
            var plans = new LinkedHashMap<String, EnsemblePlan>();
            for (ObjectNode manifest : manifests) {
                var plan = new EnsemblePlan(client, manifest);
                if (plans.put(plan.id(), plan) != null) {
                    throw CliException.usage("The manifests contain the Ensemble " + plan.id() + " twice");
                }
            }
            var cluster = new ClusterReader(client);
            return plans.values().stream().map(plan -> plan.report(cluster)).toList();
        }
    }

    @Override
    protected ExitCode result() {
        return switch (detailed ? verdict : Verdict.Unchanged) {
            case Unchanged -> ExitCode.OK;
            case Live -> ExitCode.PLAN_LIVE;
            case Disruptive -> ExitCode.PLAN_DISRUPTIVE;
            case Refused -> ExitCode.PLAN_REFUSED;
        };
    }
}
