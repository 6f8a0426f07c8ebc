package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code kubectl quorate members}: lists the members and the non-member learners. It cannot change the membership,
 * because on Kubernetes the operator decides it.
 */
@Command(name = "members", description = "List the members, and the learners that are not members yet.")
@Connects(Connects.Port.ADMIN)
@Examples("quorate members")
public class MembersCommand extends CliCommand {
    @Mixin
    private OutputOption output = new OutputOption();

    /**
     * A member or a learner.
     *
     * @param role {@code voter}, {@code observer}, or {@code learner} for a server that is not a member
     * @param inSync null if the leader does not respond
     */
    record Row(
            int id,
            String role,
            @Nullable Boolean inSync,
            @Nullable String address) {}

    record Result(String configVersion, int highestId, List<Row> members) {}

    @Override
    protected void run() throws InterruptedException {
        MemberStatus source = target().admin().members().stream()
                .map(Admin.Member::status)
                .max(Comparator.comparingLong(MemberStatus::configVersion)
                        .thenComparing(status -> status.role() == MemberStatus.Role.LEADER))
                .orElseThrow();
        var rows = new TreeMap<Integer, Row>();
        source.learners().forEach(learner -> rows.put(learner.id(), row(source, learner.id(), "learner", null)));
        for (var member : source.members()) {
            rows.put(member.id(), row(source, member.id(), member.role(), member.address()));
        }
        if (output.isJson()) {
            terminal()
                    .printJson(new Result(
                            Units.hex(source.configVersion()), source.highestId(), List.copyOf(rows.values())));
            return;
        }
        var table = new Table("ID", "ROLE", "IN SYNC", "ADDRESS");
        rows.values().forEach(row -> table.row(row.id(), row.role(), row.inSync(), row.address()));
        terminal().print(table);
        terminal().println("");
        terminal().println("The highest id ever assigned is " + source.highestId());
    }

    final OutputOption output() {
        return output;
    }

    private static Row row(MemberStatus source, int id, String role, @Nullable String address) {
        boolean inSync = id == source.id()
                ? source.inSync()
                : source.learners().stream().anyMatch(learner -> learner.id() == id && learner.inSync());
        return new Row(id, role, source.role() == MemberStatus.Role.LEADER ? inSync : null, address);
    }
}
