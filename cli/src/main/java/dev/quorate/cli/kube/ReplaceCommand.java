package dev.quorate.cli.kube;

import static dev.quorate.crds.EnsembleNames.REPLACE_ANNOTATION;

import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.crds.Ensemble;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kubectl quorate replace}: asks the operator, through an annotation, to replace a member. */
@Command(
        name = "replace",
        description = {
            "Have the operator replace a member with a new one that has a new id and an empty volume.",
            "It adds the member to the annotation " + REPLACE_ANNOTATION + " and returns."
        })
@Examples({"quorate replace 2", "quorate replace zk-2 --yes"})
public final class ReplaceCommand extends KubeCommand {
    @Parameters(index = "0", paramLabel = "MEMBER", description = "The member's id, or the name of its Pod.")
    private String member = "";

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() {
        int id = memberId(member);
        requireMember(kube().ensemble(), id);
        confirm.require(terminal(), "Replace member " + id + " of " + kube().name() + "? It can never rejoin.");
        // Read again, because another replacement may have been requested while the question was open.
        Ensemble ensemble = kube().ensemble();
        String earlier = ensemble.getMetadata().getAnnotations().getOrDefault(REPLACE_ANNOTATION, "");
        String all = Stream.concat(Arrays.stream(earlier.split(",")), Stream.of(Integer.toString(id)))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .distinct()
                .collect(Collectors.joining(","));
        kube().patch(Map.of("metadata", Map.of("annotations", Map.of(REPLACE_ANNOTATION, all))));
        noteIfPaused(ensemble);
        output.print(
                terminal(),
                Map.of("member", id),
                "Requested the replacement of member " + id + ". Follow it with " + statusCommand());
    }
}
