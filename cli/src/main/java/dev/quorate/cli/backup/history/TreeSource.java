package dev.quorate.cli.backup.history;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the members from which a tree may be copied. While their trees differ, only a person can choose one. */
public final class TreeSource {
    @Option(
            names = "--from-member",
            paramLabel = "ID",
            description = "Copy the tree of this member. Required while the members' trees differ.")
    private @Nullable Integer id;

    public boolean isSelected() {
        return id != null;
    }

    /**
     * Returns those of the serving members that may be asked, and fails if there is none.
     *
     * @param serving the leader first
     */
    public List<Admin.Member> select(List<Admin.Member> serving) {
        if (id == null) {
            requireEqualTrees(
                    serving,
                    "Select a member with the right tree: --from-member ID. The runbook QuorateTreesDiffer helps");
            return serving;
        }
        int wanted = id;
        List<Admin.Member> selected = serving.stream()
                .filter(member -> member.status().id() == wanted)
                .toList();
        if (selected.isEmpty()) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "--from-member: member " + id + " does not respond or does not serve. To read its files, use"
                            + " 'quorate backup FILE --data-dir DIR'");
        }
        return selected;
    }

    /** @param advice ends the message of the failure */
    public static void requireEqualTrees(List<Admin.Member> serving, String advice) {
        List<Integer> ids = differing(serving);
        if (!ids.isEmpty()) {
            String earlier =
                    ids.subList(0, ids.size() - 1).stream().map(String::valueOf).collect(Collectors.joining(", "));
            String named = earlier.isEmpty() ? "member " : "members " + earlier + " and ";
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The members' trees differ: the alarm names " + named + ids.getLast() + ". " + advice);
        }
    }

    private static List<Integer> differing(List<Admin.Member> serving) {
        return serving.stream()
                .flatMap(member -> Stream.ofNullable(member.status().divergence()))
                .flatMap(divergence -> divergence.members().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
