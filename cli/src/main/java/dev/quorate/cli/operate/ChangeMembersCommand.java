package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.admin.ReconfigResponse;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate members}: lists the members, or adds and removes members in one reconfig. */
@Command(
        name = "members",
        description = {
            "List, add and remove members.",
            "All changes of one command take effect in one step. Start a new voter as a learner first."
        })
@Examples({
    "quorate members",
    "quorate members --config /etc/quorate/zoo.cfg",
    "quorate members --add 'server.4=zk4:2888:3888;2181' --remove 2"
})
public final class ChangeMembersCommand extends MembersCommand {
    private static final String NO_QUORUM = "NewConfigNoQuorum";
    private static final Pattern LINE_KEY = Pattern.compile("\\s*server\\.(\\d{1,9})\\s*=");

    @Option(
            names = "--add",
            paramLabel = "LINE",
            description = "The server.N line of a new member, or the new role or address of an existing one.")
    private List<String> add = new ArrayList<>();

    @Option(names = "--remove", paramLabel = "ID", split = ",", description = "The ids of the members to remove.")
    private List<Integer> remove = new ArrayList<>();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Make the members match the server.N lines of this zoo.cfg. It does nothing if they already do.")
    private @Nullable Path config;

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Override
    protected void run() throws InterruptedException {
        if (config != null) {
            apply(config);
            return;
        }
        if (add.isEmpty() && remove.isEmpty()) {
            super.run();
            return;
        }
        Admin admin = target().admin();
        String token = admin.token();
        Admin.Member member = admin.serving().getFirst();
        for (int id : remove) {
            if (member.status().members().stream().noneMatch(configured -> configured.id() == id)) {
                throw new CliException(ExitCode.NOT_FOUND, "The ensemble has no member " + id);
            }
        }
        if (!remove.isEmpty()) {
            confirmRemoval(remove);
        }
        // An incremental change needs the addresses of all present members.
        boolean suppliesAddress = remove.isEmpty()
                && member.status().members().stream()
                        .anyMatch(present -> present.address().isEmpty() && isAdded(present.id()));
        // The version makes sure that the change applies to the configuration that the user has confirmed it for.
        var request = (suppliesAddress ? ReconfigRequest.replacing(add) : ReconfigRequest.incremental(add, remove))
                .onlyFrom(member.status().configVersion());
        ReconfigResponse response = reconfig(admin, member, token, request);
        if (output().isJson()) {
            terminal().printJson(response);
        } else {
            response.config().lines().forEach(terminal()::println);
        }
    }

    /**
     * The leader waits only one peer timeout for a new voter, and an unlisted server starts to synchronize only with the
     * request. So this repeats the request until the timeout, while those voters are connected.
     */
    private ReconfigResponse reconfig(Admin admin, Admin.Member first, String token, ReconfigRequest request) {
        long deadlineNs = System.nanoTime() + admin.timeout().toNanos();
        for (Admin.Member member = first; ; ) {
            try {
                return Admin.change(
                        member.endpoint(),
                        admin.client().reconfig(member.endpoint().uri(), token, request));
            } catch (CliException e) {
                List<Integer> awaited = newVotersNotInSync(member.status());
                if (awaited.isEmpty() || !lacksQuorum(e)) {
                    throw e;
                }
                member = admin.serving().getFirst();
                List<Integer> absent = new ArrayList<>(awaited);
                absent.removeAll(connected(member.status()));
                if (!absent.isEmpty()) {
                    // Only the leader knows its learners.
                    throw member.status().role() != MemberStatus.Role.LEADER
                            ? e
                            : new CliException(
                                    ExitCode.CONFLICT,
                                    "Nothing was changed, because the new voters " + absent
                                            + " are not connected to the leader (" + NO_QUORUM
                                            + "). Start them first. If they run, their logs say why they cannot connect",
                                    e);
                }
                if (System.nanoTime() - deadlineNs > 0) {
                    throw new CliException(
                            ExitCode.CONFLICT,
                            "Nothing was changed, because the new voters " + awaited
                                    + " are connected, but were not in sync in time (" + NO_QUORUM
                                    + "). Repeat the command, or raise --timeout",
                            e);
                }
            }
        }
    }

    private static boolean lacksQuorum(CliException failure) {
        return failure.getCause() instanceof CompletionException completion
                && completion.getCause() instanceof RequestRefusedException refused
                && NO_QUORUM.equals(refused.response().code());
    }

    private List<Integer> newVotersNotInSync(MemberStatus status) {
        return add.stream()
                .filter(line -> !line.toLowerCase(Locale.ROOT).matches("[^;]*:observer\\s*(;.*)?"))
                .flatMap(line -> Stream.ofNullable(idOf(line)))
                .filter(id -> !status.voters().contains(id))
                .filter(id -> status.learners().stream().noneMatch(learner -> learner.id() == id && learner.inSync()))
                .toList();
    }

    private static List<Integer> connected(MemberStatus status) {
        var ids = new ArrayList<Integer>();
        status.learners().forEach(learner -> ids.add(learner.id()));
        var lines = status.serverLines();
        if (lines != null) {
            ids.addAll(lines.refused());
        }
        return ids;
    }

    private boolean isAdded(int id) {
        return add.stream().anyMatch(line -> Objects.equals(idOf(line), id));
    }

    /** Returns null for an invalid line, which the member reports. */
    private static @Nullable Integer idOf(String line) {
        Matcher key = LINE_KEY.matcher(line);
        return key.lookingAt() ? Integer.valueOf(key.group(1)) : null;
    }

    private void confirmRemoval(List<Integer> ids) {
        confirm.require(terminal(), "Remove the members " + ids + "? Their ids cannot be used again.");
    }

    private void apply(Path path) throws InterruptedException {
        if (!add.isEmpty() || !remove.isEmpty()) {
            throw CliException.usage("Use either --config, or --add and --remove");
        }
        var result = new MemberFileApplier(target().admin(), new MemberFile(path), this::confirmRemoval).apply();
        if (output().isJson()) {
            terminal().printJson(result);
        } else if (result.changed()) {
            result.added().forEach(id -> terminal().println("Added member " + id));
            result.updated().forEach(id -> terminal().println("Updated member " + id));
            result.removed().forEach(id -> terminal().println("Removed member " + id));
        } else {
            terminal().println("The members already match " + path);
        }
    }
}
