package dev.quorate.cli.kube;

import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kubectl quorate recover}: authorizes a forced recovery by setting {@code spec.recovery.lostMembers}. */
@Command(
        name = "recover",
        description = {
            "Authorize the operator to recover after a majority of the voters is permanently lost.",
            "It sets spec.recovery.lostMembers and returns. Writes that only the lost members hold are lost."
        })
@Examples("quorate recover --lost 1,3")
public final class AuthorizeRecoveryCommand extends KubeCommand {
    @Option(
            names = "--lost",
            paramLabel = "MEMBER",
            split = ",",
            required = true,
            description = "The ids or Pod names of the lost members.")
    private List<String> lost = new ArrayList<>();

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() {
        List<Integer> ids =
                lost.stream().map(this::memberId).distinct().sorted().toList();
        Ensemble ensemble = kube().ensemble();
        // The field would stay in the spec, and authorize a later recovery by accident.
        if (condition(ensemble, "Available", Condition.Status.True).isPresent()) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    kube().name() + " has a quorum: use 'kubectl quorate replace' for a lost member");
        }
        ids.forEach(id -> requireMember(ensemble, id));
        confirm.require(terminal(), "Give up the members " + ids + ", and the writes that only they hold?");
        Map<String, List<Integer>> recovery = Map.of("lostMembers", ids);
        kube().patch(Map.of("spec", Map.of("recovery", recovery)));
        output.print(terminal(), recovery, "Authorized the recovery. Follow it with " + statusCommand());
    }
}
