package dev.quorate.cli.operate;

import dev.quorate.admin.LevelRequest;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.Positive;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate level}: shows the feature level, or raises one that the leader does not raise by itself. */
@Command(name = "level", description = "Show the feature level and each member's release, or raise the feature level.")
@Examples({"quorate level", "quorate level --raise 3 --token-file /etc/quorate/admin.token"})
public final class RaiseLevelCommand extends LevelCommand {
    @Option(
            names = "--raise",
            paramLabel = "LEVEL",
            converter = Positive.class,
            description = "Activate this feature level, which must be the next one. It cannot be undone.")
    private @Nullable Integer level;

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    record Raised(int level, boolean changed) {}

    @Override
    protected void run() throws InterruptedException {
        if (level == null) {
            super.run();
            return;
        }
        Admin admin = target().admin();
        String token = admin.token();
        Admin.Member member = admin.serving().getFirst();
        int current = member.status().level();
        if (current >= level) {
            output().print(terminal(), new Raised(current, false), "The feature level is already " + current);
            return;
        }
        if (level > current + 1) {
            throw CliException.usage("The feature level is " + current
                    + " and rises by one at a time: first run quorate level --raise " + (current + 1));
        }
        confirm.require(terminal(), "Raise the feature level to " + level + "? That cannot be undone.");
        Admin.change(
                member.endpoint(), admin.client().raiseLevel(member.endpoint().uri(), token, new LevelRequest(level)));
        output().print(terminal(), new Raised(level, true), "Raised the feature level to " + level);
    }
}
