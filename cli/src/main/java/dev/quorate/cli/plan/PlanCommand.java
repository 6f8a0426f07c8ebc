package dev.quorate.cli.plan;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.FileArgument;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.TimeoutOption;
import dev.quorate.cli.kube.KubeOptions;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.operator.forecast.Forecast.Verdict;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kubectl quorate plan}: forecasts what applying manifests would do to their Ensembles. */
@Command(
        name = "plan",
        header = "Show what a change of Ensembles would do, and change nothing.",
        description =
                "It prints each changed field with its effect, the operator's steps, and what would refuse or hold"
                        + " them. It previews EnsembleRollouts, and names the Quorate objects that it does not check."
                        + " A namespace in the manifest overrides --namespace.")
@Examples({"quorate plan -f zk.yaml", "quorate plan -f - -n shop -o json --detailed-exit-code"})
public final class PlanCommand extends CliCommand {
    record Result(Verdict verdict, List<PlanReport> ensembles, List<RolloutPlan> rollouts, List<String> notChecked) {}

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            converter = FileArgument.OrDash.class,
            required = true,
            description = "Manifests in YAML or JSON, a folder of them, or - for standard input. Can be repeated.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--detailed-exit-code",
            description = "Exit with 0 for no change, 11 for a live one, 12 if members stop or clients are shut out,"
                    + " and 13 for a refusal.")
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
        var manifests = new Manifests();
        files.forEach(file -> read(file, manifests));
        Result result = manifests.ensembles.isEmpty() && manifests.rollouts.isEmpty()
                ? new Result(Verdict.Unchanged, List.of(), List.of(), manifests.notChecked)
                : plan(manifests);
        verdict = result.verdict();
        if (output.isJson()) {
            terminal().printJson(result);
        } else {
            print(result);
        }
    }

    private void print(Result result) {
        var parts = new ArrayList<Consumer<Terminal>>();
        result.ensembles().forEach(report -> parts.add(report::print));
        result.rollouts().forEach(rollout -> parts.add(rollout::print));
        if (parts.isEmpty()) {
            terminal().println("The manifests contain no Ensemble");
        }
        for (int i = 0; i < parts.size(); i++) {
            if (i > 0) {
                terminal().println("");
            }
            parts.get(i).accept(terminal());
        }
        PlanReport.section(terminal(), "Manifests that were not checked", result.notChecked().stream());
    }

    private void read(Path file, Manifests manifests) {
        try {
            if (file.toString().equals(FileArgument.DASH)) {
                manifests.read(terminal().input(), "Standard input");
            } else {
                manifests.read(file);
            }
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.USAGE, "Cannot read --filename " + file + ": " + CliException.describe(e), e);
        }
    }

    private Result plan(Manifests manifests) {
        try (KubernetesClient client = kube.connect(terminal(), timeout.timeout())) {
            var plans = new LinkedHashMap<String, EnsemblePlan>();
            for (Manifests.Found manifest : manifests.ensembles) {
                var plan = new EnsemblePlan(client, manifest);
                if (plans.put(plan.id(), plan) != null) {
                    throw CliException.usage("The manifests contain the Ensemble " + plan.id() + " twice");
                }
            }
            var cluster = new ClusterReader(client);
            List<PlanReport> ensembles =
                    plans.values().stream().map(plan -> plan.report(cluster)).toList();
            List<RolloutPlan> rollouts = manifests.rollouts.stream()
                    .map(each -> RolloutPlan.of(client, each))
                    .toList();
            Verdict worst = Stream.concat(
                            ensembles.stream().map(PlanReport::verdict),
                            rollouts.stream().map(RolloutPlan::verdict))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            return new Result(worst, ensembles, rollouts, manifests.notChecked);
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
