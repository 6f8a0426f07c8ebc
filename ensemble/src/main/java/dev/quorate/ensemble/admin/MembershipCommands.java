package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.LevelRequest;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.admin.ReconfigResponse;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.tree.LowerIds;
import dev.quorate.ensemble.tree.TlsAddresses;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code POST /v1/reconfig}, which changes the members, and {@code POST /v1/level}, which raises the feature
 * level. Any member in sync accepts them, because they are replicated like writes. Every member reaches the same
 * outcome when it applies the transaction. This class rejects obviously invalid requests beforehand, so that it can
 * explain the error.
 */
public final class MembershipCommands {
    private final CommandSubmitter submitter;

    /** Submits a command for replication on behalf of the ensemble. Called on the loop. */
    public interface CommandSubmitter {
        void submit(Command command, OutcomeCallback callback);
    }

    public MembershipCommands(CommandSubmitter submitter) {
        this.submitter = submitter;
    }

    /** Parses a {@link ReconfigRequest}. The response is sent when the change is complete. */
    public AdminCommands.Action reconfig(String body) {
        try {
            var request = AdminJson.readRequest(body, ReconfigRequest.class);
            return view -> reconfig(view, request);
        } catch (MalformedBodyException e) {
            return view -> badArguments(e.getMessage());
        }
    }

    /** Parses a {@link LevelRequest}. The feature level rises only if every member supports it, and never drops. */
    public AdminCommands.Action raiseLevel(String body) {
        try {
            var request = AdminJson.readRequest(body, LevelRequest.class);
            return view -> raiseLevel(view, request);
        } catch (MalformedBodyException e) {
            return view -> badArguments(e.getMessage());
        }
    }

    private CompletionStage<CommandResult> reconfig(MemberView view, ReconfigRequest request) {
        boolean incremental = request.add() != null || request.remove() != null;
        if (incremental == (request.members() != null)) {
            return badArguments("Send either members, or add and remove");
        }
        var command = new Command.Reconfig(
                join(request.add()),
                join(request.remove()),
                incremental ? null : join(request.members()),
                Objects.requireNonNullElse(request.fromVersion(), (long) Command.ANY_VERSION));
        try {
            var current = view.status().membership().configuration();
            String all = TlsAddresses.remove(command, current).newMembers();
            var stranding = refuseStranding(view, all == null ? List.of() : ServerLines.parseAll(all));
            if (stranding != null) {
                return stranding;
            }
            if (view.isLeader()) {
                command = markLowerIds(command, current);
            }
            validate(TlsAddresses.remove(command, current), current);
        } catch (InvalidServerLineException e) {
            return badArguments(String.valueOf(e.getMessage()));
        }
        return submit(view, command);
    }

    private CompletionStage<CommandResult> raiseLevel(MemberView view, LevelRequest request) {
        int current = view.status().membership().level();
        int next = current + 1;
        if (request.level() != next) {
            return badArguments("The feature level is " + current + " and can only be raised by one: send {\"level\": "
                    + next + "}");
        }
        var size = view.status().tree().size();
        if (next == FeatureLevel.TWO && size.isFull()) {
            return CommandResult.error(
                            409,
                            ErrorCode.QUOTA_EXCEEDED,
                            "Feature level " + next + " would limit the tree to "
                                    + size.limitBytes() + " bytes, and it has " + size.bytes()
                                    + ", so writes would be refused: first"
                                    + " delete znodes, give every voter more memory, or set quorate.treeBytesLimit")
                    .completed();
        }
        boolean hasAddress = !view.status()
                .membership()
                .configuration()
                .members()
                .getFirst()
                .address()
                .isEmpty();
        var stranding = hasAddress ? refuseStranding(view, List.of()) : null;
        return stranding != null ? stranding : submit(view, new Command.RaiseLevel(next));
    }

    private CompletionStage<CommandResult> submit(MemberView view, Command command) {
        if (!view.isServing()) {
            return notServing(view).completed();
        }
        var result = new CompletableFuture<CommandResult>();
        submitter.submit(command, (zxid, outcome) -> result.complete(toResult(zxid, outcome)));
        return result;
    }

    static CommandResult notServing(MemberView view) {
        return CommandResult.error(
                503,
                "This member is not part of a quorum: send the request to another member. " + view.notServingReason());
    }

    /** Lower ids can join only in a lone member's first change. Returns null unless that change omits such a learner. */
    private static @Nullable CompletionStage<CommandResult> refuseStranding(MemberView view, List<ServerLine> target) {
        var current = view.status().membership().configuration();
        List<Integer> omitted = Stream.concat(
                        Stream.of(view.status().identity().id()),
                        view.status().peer().learners().stream().map(PeerView.LearnerView::id))
                .filter(id -> current.hasAlwaysBeenAlone() && current.hasRemoved(id))
                .filter(id -> target.stream().noneMatch(line -> line.id() == id))
                .toList();
        return omitted.isEmpty()
                ? null
                : badArguments(
                        "Servers " + MemberIds.numbers(omitted)
                                + " could never join after this change: first add them with 'quorate members --config zoo.cfg', or stop them");
    }

    /** Only a leader knows that the leader's release has {@link LowerIds}. */
    private static Command.Reconfig markLowerIds(Command.Reconfig command, Configuration current)
            throws InvalidServerLineException {
        String members = TlsAddresses.remove(command, current).newMembers();
        if (members == null) {
            return command;
        }
        List<ServerLine> lines = ServerLines.parseAll(members);
        List<ServerLine> marked = LowerIds.mark(lines, current);
        long version = command.fromVersion() == Command.ANY_VERSION ? current.version() : command.fromVersion();
        return marked.equals(lines) ? command : new Command.Reconfig("", "", ServerLines.text(marked), version);
    }

    /** Checks a change against the configuration that this member knows. */
    private static void validate(Command.Reconfig command, Configuration current) throws InvalidServerLineException {
        var newMembers = command.newMembers();
        var target = newMembers == null
                ? ServerLines.applyChanges(serverLines(current), command.joining(), command.leaving())
                : ServerLines.parseAll(newMembers);
        for (var line : target) {
            if (current.member(line.id()) == null && line.id() <= current.highestId()) {
                throw new InvalidServerLineException("Member id " + MemberIds.number(line.id())
                        + " cannot be reused: choose an id above " + current.highestId());
            }
        }
    }

    private static List<ServerLine> serverLines(Configuration current) throws InvalidServerLineException {
        var lines = new ArrayList<ServerLine>();
        for (ConfigMember member : current.members()) {
            if (member.address().isEmpty()) {
                throw new InvalidServerLineException(
                        "Member " + MemberIds.number(member.id()) + " has no address yet, so other members"
                                + " cannot reach it: run 'quorate members --config zoo.cfg', or send a request"
                                + " whose members field holds all server lines");
            }
            lines.add(ServerLine.parse(member.id(), member.address()));
        }
        return lines;
    }

    private static CommandResult toResult(long zxid, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Reconfigured done ->
                new CommandResult(
                        200,
                        new ReconfigResponse(done.text().text(), done.stat().mzxid(), zxid));
            case Outcome.Failed failed -> toError(failed.error());
            default -> throw new IllegalStateException("Not an outcome of a reconfiguration: " + outcome);
        };
    }

    private static CommandResult toError(ErrorCode error) {
        return switch (error) {
            case BAD_VERSION ->
                CommandResult.error(
                        409,
                        error,
                        "The configuration has changed since fromVersion: read configVersion at /v1/status and retry");
            case RECONFIG_IN_PROGRESS ->
                CommandResult.error(
                        409, error, "Another reconfiguration is in progress: retry when change is null at /v1/status");
            case NEW_CONFIG_NO_QUORUM ->
                CommandResult.error(
                        409,
                        error,
                        "A voter of the new configuration is not in sync, or a member does not support the feature level:"
                                + " start it, and retry when the leader's /v1/status lists it under learners with inSync"
                                + " true");
            case BAD_ARGUMENTS ->
                CommandResult.error(
                        400,
                        error,
                        "The new configuration is invalid: each new member needs an id above highestId at /v1/status");
            default -> CommandResult.error(500, error, "The reconfiguration failed: see the leader's log");
        };
    }

    private static String join(@Nullable List<?> values) {
        return values == null ? "" : values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static CompletionStage<CommandResult> badArguments(String message) {
        return CommandResult.badArguments(message).completed();
    }
}
