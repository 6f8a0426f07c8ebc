package dev.quorate.cli.kube;

import dev.quorate.admin.diagnosis.Platform;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.admin.diagnosis.Tolerance;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.WatchOptions;
import dev.quorate.cli.operate.EnsembleReport;
import dev.quorate.cli.operate.StatusCommand;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import dev.quorate.crds.AccessStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kubectl quorate status}: shows an Ensemble's conditions, members and next step, or a {@link FleetReport}. */
@Command(
        name = "status",
        description = {
            "Show the conditions, the members and the next step, or a line for each Ensemble.",
            "It exits with 8 unless the Ensemble is Ready and its members report no problem.",
            "Without ENSEMBLE, it lists those of the namespace, the worst first. It then exits with 8 if one is"
                    + " Critical, Unknown, Degraded or NotReady, and with 4 if there is none."
        })
@Connects(Connects.Port.ADMIN)
@Examples({"quorate status", "quorate status -n prod --watch", "kubectl quorate status -A"})
public final class EnsembleStatusCommand extends KubeCommand {
    @Option(
            names = {"-A", "--all-namespaces"},
            description = "List the Ensembles of all namespaces.")
    private boolean allNamespaces;

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    /** The JSON output. It has the fields of {@code quorate status}, and what the operator reports. */
    record Result(
            String namespace,
            String name,
            boolean healthy,
            List<Condition> conditions,
            List<EnsembleReport.Row> members,
            List<String> problems,
            String nextStep,
            List<Problem> findings,
            @Nullable Tolerance tolerance,
            Verdict verdict,
            @Nullable AccessStatus access,
            List<String> oldPvcs) {}

    @Override
    protected void run() throws InterruptedException {
        if (allNamespaces && kube().isNamed()) {
            throw CliException.usage("Give either ENSEMBLE or --all-namespaces");
        }
        watch.repeat(terminal(), output, StatusCommand.INTERVAL, () -> {
            if (!kube().isNamed()) {
                FleetReport fleet = FleetReport.fetch(kube().client(), allNamespaces);
                return () -> print(fleet);
            }
            Ensemble ensemble = kube().ensemble();
            EnsembleReport members = askMembers();
            String absence = OperatorLease.absence(kube().client(), ensemble);
            List<String> oldPvcs = oldPvcs(ensemble);
            return () -> print(ensemble, members, absence, oldPvcs);
        });
    }

    private void print(FleetReport fleet) {
        int count = fleet.ensembles().size();
        if (output.isJson()) {
            terminal().printJson(fleet);
        } else if (count > 0) {
            terminal().print(fleet.table(Instant.now()));
        }
        if (count == 0) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    allNamespaces
                            ? "No namespace has an Ensemble"
                            : "The namespace " + kube().client().getNamespace() + " has no Ensemble: use -n or -A");
        }
        if (fleet.failing() > 0) {
            throw new CliException(
                    ExitCode.UNHEALTHY, "Not healthy: " + fleet.failing() + " of " + Units.count(count, "Ensemble"));
        }
    }

    /** The conditions matter most when the members cannot be asked, so that is a problem and not a failure. */
    private EnsembleReport askMembers() {
        CliException failure;
        try {
            return EnsembleReport.fetch(kube().admin());
        } catch (CliException e) {
            failure = e;
        } catch (KubernetesClientException e) {
            failure = KubernetesErrors.explain(e);
        }
        return EnsembleReport.ofFailure(failure.getMessage(), Platform.KUBERNETES);
    }

    /** Returns the PVCs that hold the data of replaced clusters, or none for a user who may not list PVCs. */
    private List<String> oldPvcs(Ensemble ensemble) {
        Optional<String> clusterId = Labels.annotation(ensemble, Labels.FOUNDED);
        if (clusterId.isEmpty() || clusterId.get().equals(ensemble.getMetadata().getUid())) {
            return List.of(); // Its first cluster has replaced none.
        }
        try {
            return kube()
                    .client()
                    .persistentVolumeClaims()
                    .withLabel(Labels.ENSEMBLE, kube().name())
                    .withLabel(Labels.REMOVED, Labels.KEPT)
                    .list()
                    .getItems()
                    .stream()
                    .filter(pvc -> !pvc.isMarkedForDeletion()
                            && !Labels.annotation(pvc, Labels.CLUSTER_ID).equals(clusterId))
                    .map(pvc -> pvc.getMetadata().getName())
                    .sorted()
                    .toList();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            return List.of();
        }
    }

    private void print(
            Ensemble ensemble, EnsembleReport members, @Nullable String operatorAbsence, List<String> oldPvcs) {
        boolean ready = isReady(ensemble);
        var result = new Result(
                ensemble.getMetadata().getNamespace(),
                ensemble.getMetadata().getName(),
                ready && members.healthy(),
                conditions(ensemble),
                members.members(),
                members.problems(),
                operatorAbsence == null ? nextStep(ensemble, members.healthy()) : Verdict.NO_OPERATOR_STEP,
                members.findings(),
                members.tolerance(),
                Verdict.of(members.members().isEmpty() ? null : members.findings(), ensemble, operatorAbsence),
                ensemble.getStatus() == null ? null : ensemble.getStatus().access(),
                oldPvcs);
        if (output.isJson()) {
            terminal().printJson(result);
        } else {
            if (operatorAbsence != null) {
                terminal().note(operatorAbsence + ". The conditions below are outdated.");
            }
            printScreen(ensemble, members, result);
            terminal().flush();
            terminal()
                    .note("Verdict: " + result.verdict().title()
                            + result.verdict().problems().stream()
                                    .map(problem -> ", " + problem.code())
                                    .distinct()
                                    .collect(Collectors.joining()));
        }
        if (!result.healthy()) {
            throw new CliException(
                    ExitCode.UNHEALTHY, result.name() + (ready ? " is Ready, but has a problem" : " is not Ready"));
        }
    }

    private void printScreen(Ensemble ensemble, EnsembleReport members, Result result) {
        var status = ensemble.getStatus();
        terminal()
                .println("Ensemble " + ensemble.getMetadata().getNamespace() + "/" + kube().name()
                        + (status == null ? "" : ": " + status.readyMembers() + " of " + status.replicas() + " ready")
                        + (status == null || status.version() == null ? "" : ", version " + status.version()));
        terminal().println("");
        var table = new Table("CONDITION", "STATUS", "REASON", "SINCE");
        conditions(ensemble).forEach(c -> table.row(c.type(), c.status(), c.reason(), c.lastTransitionTime()));
        terminal().print(table);
        terminal().println("");
        if (members.members().isEmpty() && status != null) {
            var reported = new Table("ID", "POD", "ROLE", "READY");
            status.members().forEach(member -> reported.row(member.id(), member.pod(), member.role(), member.ready()));
            terminal().print(reported);
            terminal().println("");
            members.problems().forEach(terminal()::println);
        } else {
            members.print(terminal());
        }
        terminal().println("");
        if (status != null && status.access() != null) {
            terminal().println("Clients: " + status.access().clients());
            if (status.access().encryption() != null) {
                terminal().println("Encryption: " + status.access().encryption());
            }
            terminal().println("");
        }
        if (!result.oldPvcs().isEmpty()) {
            terminal().println("Old PVCs, with the data from before a restore: " + String.join(", ", result.oldPvcs()));
            terminal()
                    .println("Once you no longer need that data: kubectl -n " + result.namespace() + " delete pvc "
                            + String.join(" ", result.oldPvcs()));
            terminal().println("");
        }
        terminal().println("Next step: " + result.nextStep());
        if (members.healthy() && !members.findings().isEmpty()) {
            terminal().flush();
            terminal().note("The operator does not resolve the warnings above. Each names its own next step.");
        }
    }

    static boolean isReady(Ensemble ensemble) {
        return isObserved(ensemble)
                && condition(ensemble, "Ready", Condition.Status.True).isPresent();
    }

    private static boolean isObserved(Ensemble ensemble) {
        return ensemble.getStatus() != null
                && Objects.equals(
                        ensemble.getMetadata().getGeneration(),
                        ensemble.getStatus().observedGeneration());
    }

    /** The message of a condition names its cause and the action, so this selects the most urgent condition. */
    static String nextStep(Ensemble ensemble, boolean membersHealthy) {
        if (!isObserved(ensemble)) {
            return "The operator has not seen the current spec yet. If this lasts, check that the operator runs.";
        }
        return condition(ensemble, "Degraded", Condition.Status.True)
                .or(() -> condition(ensemble, "Progressing", Condition.Status.True))
                .or(() -> condition(ensemble, "Ready", Condition.Status.False))
                .or(() -> condition(ensemble, "Ready", Condition.Status.Unknown))
                .map(Condition::message)
                .orElse(membersHealthy ? "None." : "The operator plans none. Look into the problems above.");
    }
}
