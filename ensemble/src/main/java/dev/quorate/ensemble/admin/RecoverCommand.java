package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code POST /v1/recover}: {@code {"lost": [1, 3]}} lets the member that gets it go on alone, with the data that it
 * has, when the lost ones were needed for a quorum. Whoever sends it consents that their data is given up. A member
 * that has none but what it had set aside takes that up first, and is asked again then.
 */
public final class RecoverCommand {
    private static final String LOST = "lost";

    private final RecoveryTarget member;

    /** The member that is asked; called on the loop. */
    public interface RecoveryTarget {
        /** @param answer what becomes of it; nothing is begun any more once this is done */
        void recover(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer);
    }

    public RecoverCommand(RecoveryTarget member) {
        this.member = member;
    }

    /** Answered when it is done, or when it is clear that it can't be. */
    public CompletionStage<CommandResult> recover(MemberView seen, String body) {
        try {
            var lost = lost(seen, CommandBody.parse(body, Set.of(LOST)));
            var decided = new CompletableFuture<ForcedRecoveryResult>();
            var answer = decided.thenApply(RecoverCommand::result);
            // When nobody waits any more, nothing is to be begun.
            var unused = answer.whenComplete((result, failure) -> decided.cancel(false));
            member.recover(lost, decided);
            return answer;
        } catch (CommandBody.Malformed bad) {
            return CompletableFuture.completedStage(
                    CommandResult.refused(400, ErrorCode.BAD_ARGUMENTS, String.valueOf(bad.getMessage())));
        }
    }

    private static List<Integer> lost(MemberView seen, CommandBody asked) throws CommandBody.Malformed {
        if (!asked.has(LOST)) {
            throw new CommandBody.Malformed("name the members whose data is given up: {\"lost\": [1, 3]}");
        }
        // Who has no data, or but the beginning of a refill, does not know who the members are.
        int highest = seen.status().peer().epoch() == 0
                ? Integer.MAX_VALUE
                : seen.status().peer().configuration().highestId();
        var lost = new ArrayList<Integer>();
        for (long id : asked.numbers(LOST)) {
            if (id < 1 || id > highest) {
                throw new CommandBody.Malformed("there never was a member " + id + ": /v1/status lists them");
            }
            if (id == seen.status().identity().id()) {
                throw new CommandBody.Malformed("member " + id + " is this one, which is to go on: send it to another"
                        + " member, or leave it out");
            }
            lost.add((int) id);
        }
        return lost;
    }

    private static CommandResult result(ForcedRecoveryResult decided) {
        return switch (decided) {
            case ForcedRecoveryResult.Done done -> CommandResult.done(200, Map.of("configVersion",
                    Zxid.text(done.configuration().version()), "config", ConfigText.of(done.configuration())));
            case ForcedRecoveryResult.Restorable unused ->
                CommandResult.done(202, Map.of("result", "this member had set its data"
                        + " aside, and starts again with it: send the same again in a few seconds"));
            case ForcedRecoveryResult.Refused refused -> CommandResult.refused(409, refused.reason(), refused.error());
            default -> throw new IllegalStateException("this is not decided: " + decided);
        };
    }
}
