package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.HandOverRequest;
import dev.quorate.admin.HandOverResponse;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerView;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code POST /v1/handover}. The leader hands over to the voter that the request names, or else to the best one
 * that is in sync. No client is disconnected.
 */
public final class HandOverCommand {
    /** Writes wait until the successor has all transactions, so it must not be far behind. */
    private static final long MAX_LAG_TRANSACTIONS = 10_000;

    private static final String REASON = "requested through the admin API";
    private static final CommandResult STARTED = new CommandResult(202, new HandOverResponse("handing over"));

    private final Consumer<String> toAny;
    private final BiPredicate<Integer, String> toOne;

    /** Only the loop uses it. */
    private long handedOverEpoch;

    /**
     * @param toAny starts a hand-over; its argument is the cause, for the log
     * @param toOne starts a hand-over to the voter with this id, or returns false if that voter is low on disk space
     */
    public HandOverCommand(Consumer<String> toAny, BiPredicate<Integer, String> toOne) {
        this.toAny = toAny;
        this.toOne = toOne;
    }

    /** Returns the epoch of the last accepted request, or 0. A rollout does not count the end of that epoch as a failure. */
    public long handedOverEpoch() {
        return handedOverEpoch;
    }

    /** Parses a {@link HandOverRequest}. A body without {@code to} is ignored, as every body is by release 0.2.0. */
    public AdminCommands.Action handOver(String body) {
        try {
            Long to = AdminJson.namesField(body, "to")
                    ? AdminJson.readRequest(body, HandOverRequest.class).to()
                    : null;
            return view -> start(view, to).completed();
        } catch (MalformedBodyException e) {
            return view -> CommandResult.badArguments(e.getMessage()).completed();
        }
    }

    private CommandResult start(MemberView view, @Nullable Long to) {
        var peer = view.status().peer();
        if (!view.isLeader()) {
            return CommandResult.error(
                    409,
                    peer.leader() == 0
                            ? "This member is not the leader, and no leader is known"
                            : "This member is not the leader: member " + MemberIds.number(peer.leader()) + " is");
        }
        if (to != null) {
            return startTo(view, to);
        }
        if (peer.learners().stream().noneMatch(learner -> learner.voter() && learner.inSync())) {
            return CommandResult.error(409, "No other voter is in sync");
        }
        toAny.accept(REASON);
        return started(view);
    }

    private CommandResult started(MemberView view) {
        handedOverEpoch = view.status().peer().epoch();
        return STARTED;
    }

    private CommandResult startTo(MemberView view, long number) {
        String member = "Member " + number;
        if (number == MemberIds.number(view.status().identity().id())) {
            return CommandResult.error(409, member + " is already the leader");
        }
        if (view.status().membership().voters().stream().noneMatch(id -> MemberIds.number(id) == number)) {
            return CommandResult.error(
                    409,
                    member + " is not a voter. The voters are "
                            + MemberIds.numbers(view.status().membership().voters()));
        }
        PeerView.LearnerView successor = view.status().peer().learners().stream()
                .filter(learner -> MemberIds.number(learner.id()) == number)
                .filter(learner -> learner.voter() && learner.inSync() && learner.counts())
                .findFirst()
                .orElse(null);
        if (successor == null) {
            return CommandResult.error(409, member + " is not in sync");
        }
        if (view.lag(successor) > MAX_LAG_TRANSACTIONS) {
            return CommandResult.error(409, member + " lags by more than " + MAX_LAG_TRANSACTIONS + " transactions");
        }
        return toOne.test(successor.id(), REASON + ", to member " + number)
                ? started(view)
                : CommandResult.error(409, member + " is low on disk space");
    }
}
