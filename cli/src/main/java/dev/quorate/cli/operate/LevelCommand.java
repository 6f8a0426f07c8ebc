package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code kubectl quorate level}: shows each member's release and feature level. It cannot raise the feature level,
 * because on Kubernetes the operator does that.
 */
@Command(name = "level", description = "Show the feature level, and the highest one that each member supports.")
@Connects(Connects.Port.ADMIN)
@Examples("quorate level")
public class LevelCommand extends CliCommand {
    @Mixin
    private OutputOption output = new OutputOption();

    /** One member. All but the id are null if it does not respond. */
    record Row(
            int id,
            @Nullable String version,
            @Nullable Integer level,
            @Nullable Integer supportedLevel) {}

    @Override
    protected void run() throws InterruptedException {
        List<MemberReport> reports = target().admin().poll();
        Admin.requireResponse(reports);
        var rows = new ArrayList<Row>();
        for (MemberReport report : reports) {
            MemberStatus status = report.status();
            if (status != null) {
                rows.add(new Row(status.id(), status.version(), status.level(), status.supportedLevel()));
            } else if (report.id() != null) {
                rows.add(new Row(report.id(), null, null, null));
            }
        }
        if (output.isJson()) {
            terminal().printJson(rows);
            return;
        }
        var table = new Table("ID", "VERSION", "LEVEL", "SUPPORTED");
        rows.forEach(row -> table.row(row.id(), row.version(), row.level(), row.supportedLevel()));
        terminal().print(table);
    }

    final OutputOption output() {
        return output;
    }
}
