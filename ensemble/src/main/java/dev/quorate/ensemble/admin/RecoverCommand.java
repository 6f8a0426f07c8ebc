package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.RecoverRequest;
import dev.quorate.admin.RecoverResponse;
import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles {@code POST /v1/recover}, which makes this member the only voter after a permanent loss of quorum. The request
 * authorizes giving up the data of the lost members. A member that has only quarantined data first restarts with that
 * data, and the sender then repeats the request.
 */
public final class RecoverCommand {
    private final RecoveryTarget member;

    /** The member that performs the recovery. Called on the loop. */
    public interface RecoveryTarget {
        /** @param result receives the outcome; once it is completed or canceled, no recovery may start */
        void recover(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> result);
    }

    public RecoverCommand(RecoveryTarget member) {
        this.member = member;
    }

    /** Parses a {@link RecoverRequest}. The response is sent when the recovery is complete or known to be impossible. */
    public AdminCommands.Action recover(String body) {
        try {
            var request = AdminJson.readRequest(body, RecoverRequest.class);
            return view -> start(view, request);
        } catch (MalformedBodyException e) {
            return view -> CommandResult.badArguments(e.getMessage()).completed();
        }
    }

    private CompletionStage<CommandResult> start(MemberView view, RecoverRequest request) {
        var error = validate(view, request);
        if (!error.isEmpty()) {
            return CommandResult.badArguments(error).completed();
        }
        var outcome = new CompletableFuture<ForcedRecoveryResult>();
        var response = outcome.thenApply(RecoverCommand::toResult);
        // After the request has timed out, the recovery must not start.
        var unused = response.whenComplete((result, failure) -> outcome.cancel(false));
        member.recover(
                request.lost().stream()
                        .map(Long::intValue)
                        .map(MemberIds::fromNumber)
                        .toList(),
                outcome);
        return response;
    }

    /** Returns what is wrong with the request, or an empty string. */
    private static String validate(MemberView view, RecoverRequest request) {
        // A member with no data, or with an interrupted first synchronization, does not know the configuration.
        int highestId = view.status().peer().epoch() == 0
                ? Integer.MAX_VALUE
                : view.status().peer().configuration().highestId();
        boolean mayHaveServerZero = view.status().peer().configuration().member(MemberIds.SERVER_ZERO) != null;
        for (long id : request.lost()) {
            if (id < 0 || id > highestId || (id == 0 && !mayHaveServerZero)) {
                return "Member " + id + " has never existed: /v1/status lists the members";
            }
            if (id == MemberIds.number(view.status().identity().id())) {
                return "Member " + id + " received this request and cannot be lost: remove it from the list, or send"
                        + " the request to another member";
            }
        }
        return "";
    }

    private static CommandResult toResult(ForcedRecoveryResult outcome) {
        return switch (outcome) {
            case ForcedRecoveryResult.Done done ->
                new CommandResult(
                        200,
                        new RecoverResponse.Recovered(
                                ConfigText.of(done.configuration()),
                                done.configuration().version()));
            case ForcedRecoveryResult.Restorable unused ->
                new CommandResult(
                        202,
                        new RecoverResponse.Restarting(
                                "This member is restarting with its quarantined data: repeat the request in a few seconds"));
            case ForcedRecoveryResult.Refused refused -> CommandResult.error(409, refused.reason(), refused.error());
            default -> throw new IllegalStateException("Not a final result of a recovery: " + outcome);
        };
    }
}
