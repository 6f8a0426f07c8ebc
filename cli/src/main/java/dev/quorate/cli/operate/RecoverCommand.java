package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.RecoverRequest;
import dev.quorate.admin.RecoverResponse;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate recover}: forces a recovery from the newest survivor after a permanent loss of quorum. */
@Command(
        name = "recover",
        description = {
            "Restore service after a majority of the voters is permanently lost.",
            "The survivor with the newest data becomes the only voter. Writes that only the lost members hold are"
                    + " lost. Stop the lost members for good first."
        })
@Connects(Connects.Port.ADMIN)
@Examples("quorate recover --lost 1,3 --endpoints zk2:8080 --token-file /etc/quorate/admin.token")
public final class RecoverCommand extends CliCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** A member that restarts with its quarantined data has to load all of it. */
    private static final Duration RESTART_LIMIT = Duration.ofMinutes(10);

    private static final Comparator<MemberStatus> OWN_DATA =
            Comparator.comparingLong(MemberStatus::epoch).thenComparingLong(MemberStatus::lastLoggedZxid);
    private static final Comparator<MemberStatus> QUARANTINED_DATA = Comparator.comparing(
            RecoverCommand::usableQuarantine,
            Comparator.nullsFirst(Comparator.comparingLong(MemberStatus.Quarantine::epoch)
                    .thenComparingLong(MemberStatus.Quarantine::lastZxid)));

    @Option(
            names = "--lost",
            paramLabel = "ID",
            split = ",",
            description = "The ids of the lost members. Omit it if all members run but have lost their votes.")
    private List<Integer> lost = new ArrayList<>();

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    record Result(int voter, String config, String configVersion) {}

    @Override
    protected void run() throws InterruptedException {
        Admin admin = target().admin();
        String token = admin.token();
        List<Admin.Member> responding = admin.members();
        Admin.Member survivor = chooseSurvivor(responding);
        int id = survivor.status().id();
        confirm.require(terminal(), question(survivor.status(), responding));
        RecoverResponse response = send(admin, survivor.endpoint(), token);
        if (response instanceof RecoverResponse.Restarting) {
            terminal().note("Member " + id + " is restarting with its quarantined data");
            awaitRestart(admin, survivor.endpoint());
            response = send(admin, survivor.endpoint(), token);
        }
        if (!(response instanceof RecoverResponse.Recovered recovered)) {
            throw new CliException(ExitCode.OUTCOME_UNKNOWN, "Member " + id + " is restarting: repeat the command");
        }
        output.print(
                terminal(),
                new Result(id, recovered.config(), Units.hex(recovered.configVersion())),
                "Member " + id + " is now the only voter. Add voters with 'quorate members --add'");
    }

    /** Uses the order that the members check: the newest data, and among equals the highest id. A non-member cannot recover. */
    private Admin.Member chooseSurvivor(List<Admin.Member> responding) {
        for (var member : responding) {
            if (lost.contains(member.status().id())) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "Member " + member.status().id() + " responds at "
                                + member.endpoint().name() + ": stop it, or remove it from --lost");
            }
        }
        return Collections.max(
                responding,
                Comparator.comparing(
                        Admin.Member::status,
                        Comparator.comparing(RecoverCommand::mayBeMember)
                                .thenComparing(OWN_DATA)
                                .thenComparing(QUARANTINED_DATA)
                                .thenComparingInt(MemberStatus::id)));
    }

    /** A server without data does not know the configuration. */
    private static boolean mayBeMember(MemberStatus status) {
        return status.epoch() == 0
                || status.members().isEmpty()
                || Stream.concat(
                                status.members().stream(),
                                Stream.ofNullable(status.change()).flatMap(List::stream))
                        .anyMatch(member -> member.id() == status.id());
    }

    private static MemberStatus.@Nullable Quarantine usableQuarantine(MemberStatus status) {
        var quarantine = status.setAside();
        return quarantine == null || quarantine.damage() != null ? null : quarantine;
    }

    private String question(MemberStatus survivor, List<Admin.Member> responding) {
        var quarantine = survivor.epoch() == 0 ? usableQuarantine(survivor) : null;
        String data = quarantine == null
                ? "its data up to zxid " + Units.hex(survivor.lastLoggedZxid())
                : "its quarantined data up to zxid " + Units.hex(quarantine.lastZxid());
        return "Make member " + survivor.id() + " the only voter, with " + data
                + "? It has the newest data of the members "
                + responding.stream().map(member -> member.status().id()).toList() + ". Later writes are lost.";
    }

    private RecoverResponse send(Admin admin, Endpoint endpoint, String token) {
        return Admin.change(endpoint, admin.client().recover(endpoint.uri(), token, RecoverRequest.of(lost)));
    }

    /** The member's log is empty until it has restarted with the quarantined data. */
    private static void awaitRestart(Admin admin, Endpoint endpoint) throws InterruptedException {
        long deadlineNs = System.nanoTime() + RESTART_LIMIT.toNanos();
        while (System.nanoTime() - deadlineNs < 0) {
            MemberStatus status = admin.statusOrNull(endpoint);
            if (status != null && status.lastLoggedZxid() != 0) {
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new CliException(
                ExitCode.OUTCOME_UNKNOWN, endpoint.name() + " has not restarted: see its log, then repeat the command");
    }
}
