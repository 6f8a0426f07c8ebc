package dev.quorate.cli.kube;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import java.util.List;
import java.util.Optional;

/** The base class of the commands that only {@code kubectl quorate} has. */
@Connects({})
public abstract class KubeCommand extends CliCommand {
    protected final KubeTarget kube() {
        return (KubeTarget) target();
    }

    /** Returns the command with which the user can follow the operator's work. */
    protected final String statusCommand() {
        return "'kubectl quorate status " + kube().name() + " -n "
                + kube().client().getNamespace() + " --watch'";
    }

    /** Returns the id of the member that an id or a Pod's name stands for. */
    final int memberId(String member) {
        String prefix = kube().name() + "-";
        String id = member.startsWith(prefix) ? member.substring(prefix.length()) : member;
        if (!id.matches("[1-9][0-9]{0,8}")) {
            throw CliException.usage("'" + member + "' is neither a member id nor a Pod of " + kube().name());
        }
        return Integer.parseInt(id);
    }

    /** Fails unless the Ensemble's status lists the member. */
    final void requireMember(Ensemble ensemble, int id) {
        List<Integer> ids = ensemble.getStatus() == null
                ? List.of()
                : ensemble.getStatus().members().stream()
                        .map(member -> member.id())
                        .toList();
        if (!ids.contains(id)) {
            throw new CliException(ExitCode.NOT_FOUND, kube().name() + " has no member " + id + ", only " + ids);
        }
    }

    final void noteIfPaused(Ensemble ensemble) {
        if (ensemble.getSpec() != null && ensemble.getSpec().paused()) {
            terminal().note("The operator waits until spec.paused is false");
        }
    }

    /** Returns the condition of this type if it has this status. */
    protected static Optional<Condition> condition(Ensemble ensemble, String type, Condition.Status status) {
        return conditions(ensemble).stream()
                .filter(condition -> condition.type().equals(type) && condition.status() == status)
                .findFirst();
    }

    static List<Condition> conditions(Ensemble ensemble) {
        return ensemble.getStatus() == null ? List.of() : ensemble.getStatus().conditions();
    }
}
