package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.TlsStatus;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.WatchOptions;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate status}: shows the state of each member, and compares their trees. */
@Command(
        name = "status",
        description = {
            "Show the role, zxid, lag, memory and disk of each member, and compare their trees.",
            "It exits with 8 if it finds a problem, but not for a mere warning."
        })
@Connects(Connects.Port.ADMIN)
@Examples({"quorate status --endpoints zk1:8080", "quorate status --watch", "quorate status -o json"})
public final class StatusCommand extends CliCommand {
    /** The pause between two frames. */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() throws InterruptedException {
        watch.repeat(terminal(), output, INTERVAL, () -> {
            var report = EnsembleReport.fetch(target().admin());
            return () -> print(report);
        });
    }

    private void print(EnsembleReport report) {
        if (output.isJson()) {
            terminal().printJson(report);
        } else {
            report.print(terminal());
        }
        if (report.members().stream().anyMatch(row -> hasOpenPeerPort(row.status()))) {
            terminal()
                    .note("Warning: the members do not authenticate each other, so a process that claims a member's"
                            + " id bypasses ACLs and tenants. Give all members the same peer key.");
        }
        report.members().stream()
                .flatMap(row -> Stream.ofNullable(row.status()))
                .flatMap(status -> LevelNote.of(status).stream())
                .forEach(terminal()::note);
        if (!report.healthy()) {
            throw new CliException(
                    ExitCode.UNHEALTHY,
                    "The ensemble has " + Units.count(report.problems().size(), "problem"));
        }
    }

    /** A member with a loopback address listens only there.  */
    private static boolean hasOpenPeerPort(@Nullable MemberStatus status) {
        return status != null
                && status.peerKeyIds().isEmpty()
                && !status.tls().peerPort().equals(TlsStatus.TLS)
                && status.members().size() > 1
                && status.members().stream()
                        .anyMatch(member -> !member.address().matches("(localhost|127[.\\d]+|\\[::1]):.*"));
    }
}
