package dev.quorate.cli.kube;

import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.crds.Ensemble;
import java.time.Instant;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kubectl quorate restart}: requests a rolling restart by setting {@code spec.restartedAt}. */
@Command(
        name = "restart",
        description = {
            "Have the operator restart all members, one at a time.",
            "It sets spec.restartedAt and returns. The restart waits for a maintenance window, if the spec has any."
        })
@Examples({"quorate restart", "quorate restart -n prod --yes"})
public final class RestartCommand extends KubeCommand {
    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() {
        Ensemble ensemble = kube().ensemble();
        confirm.require(terminal(), "Restart all members of " + kube().name() + ", one at a time?");
        String now = Instant.ofEpochMilli(System.currentTimeMillis()).toString();
        Map<String, String> spec = Map.of("restartedAt", now);
        kube().patch(Map.of("spec", spec));
        noteIfPaused(ensemble);
        output.print(terminal(), spec, "Requested a rolling restart. Follow it with " + statusCommand());
    }
}
