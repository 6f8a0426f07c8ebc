package dev.quorate.cli.operate;

import dev.quorate.admin.HandOverRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate handover}: hands leadership over to another voter, and waits until it leads. */
@Command(
        name = "handover",
        description = {"Hand leadership over to another voter, and wait until it leads.", "No client is disconnected."})
@Connects(Connects.Port.ADMIN)
@Examples({
    "quorate handover",
    "quorate handover --to 2",
    "quorate handover --endpoints zk1:8080 --token-file /etc/quorate/admin.token"
})
public final class HandOverCommand extends CliCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Option(names = "--to", paramLabel = "ID", description = "The voter that takes over. Default: the leader chooses.")
    private @Nullable Integer to;

    @Mixin
    private OutputOption output = new OutputOption();

    record Result(int previousLeader, int leader) {}

    @Override
    protected void run() throws InterruptedException {
        Admin admin = target().admin();
        String token = admin.token();
        Admin.Member leader = admin.serving().getFirst();
        MemberStatus before = leader.status();
        if (before.role() != MemberStatus.Role.LEADER) {
            throw new CliException(
                    ExitCode.UNREACHABLE, "The leader, member " + before.leader() + ", does not respond");
        }
        if (to != null && to == before.id()) {
            output.print(terminal(), new Result(to, to), "Member " + to + " is already the leader");
            return;
        }
        URI uri = leader.endpoint().uri();
        Admin.change(
                leader.endpoint(),
                to == null
                        ? admin.client().handOver(uri, token)
                        : admin.client().handOver(uri, token, new HandOverRequest(to.longValue())));
        int next = awaitNewLeader(admin, leader);
        if (to != null && next != to) {
            throw new CliException(
                    ExitCode.FAILED,
                    "Member " + to + " did not take over, and member " + next + " was elected. See the log of member "
                            + to);
        }
        output.print(
                terminal(), new Result(before.id(), next), "Member " + next + " took over from member " + before.id());
    }

    /** Asks only the previous leader, so that a member that is down does not delay each poll. */
    private static int awaitNewLeader(Admin admin, Admin.Member previous) throws InterruptedException {
        long deadlineNs = System.nanoTime() + admin.timeout().toNanos();
        while (System.nanoTime() - deadlineNs < 0) {
            MemberStatus now = admin.statusOrNull(previous.endpoint());
            if (now != null && now.inSync() && now.leader() != now.id()) {
                return now.leader();
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new CliException(
                ExitCode.OUTCOME_UNKNOWN,
                "The hand-over has started, but no other leader is known after "
                        + admin.timeout().toMillis() + " ms");
    }
}
