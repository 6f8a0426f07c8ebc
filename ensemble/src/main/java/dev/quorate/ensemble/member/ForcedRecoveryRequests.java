package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pending requests for a forced recovery, in which this member continues the ensemble alone because the other members
 * are permanently lost. Each request is evaluated on every tick until it is decided, so it is safe to repeat a request
 * after a crash at any point.
 */
final class ForcedRecoveryRequests {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedRecoveryRequests.class);

    private final Storage storage;
    private final List<Request> requests = new ArrayList<>();

    private record Request(List<Integer> lost, long requestedMs, CompletableFuture<ForcedRecoveryResult> answer) {}

    ForcedRecoveryRequests(Storage storage) {
        this.storage = storage;
    }

    /** @param answer receives the result; if the caller completes it first, the request is dropped */
    void add(List<Integer> lost, long nowMs, CompletableFuture<ForcedRecoveryResult> answer) {
        requests.add(new Request(lost, nowMs, answer));
    }

    void tick(Peer peer, long wallMs, Consumer<Event> step) {
        requests.removeIf(request -> request.answer().isDone());
        for (Request request : List.copyOf(requests)) {
            switch (evaluate(peer, request.lost(), request.requestedMs())) {
                case ForcedRecoveryResult.Undecided unused -> {
                    // Evaluate it again on the next tick.
                }
                case ForcedRecoveryResult.Possible possible -> {
                    LOG.warn(
                            "Forced recovery: continuing with this member's data, without members {}",
                            MemberIds.numbers(request.lost()));
                    step.accept(new Event.Recover(payload(possible.next()), wallMs));
                }
                case ForcedRecoveryResult.Done done -> request.answer().complete(done);
                case ForcedRecoveryResult.Restorable restorable ->
                    request.answer().complete(restorable);
                case ForcedRecoveryResult.Refused refused -> request.answer().complete(refused);
            }
        }
    }

    long nextTickMs() {
        return Deadline.nowIf(!requests.isEmpty());
    }

    /** A member without data may have quarantined data. That is used only if no other member can be recovered. */
    private ForcedRecoveryResult evaluate(Peer peer, List<Integer> lost, long requestedMs) {
        QuarantinedData quarantined = storage.quarantinedData();
        if (quarantined == null || peer.view().inSync()) {
            return peer.evaluateForcedRecovery(lost, requestedMs);
        }
        if (quarantined.damage() != null) {
            return new ForcedRecoveryResult.Refused(ForcedRecoveryResult.Reason.DAMAGED, quarantined.damage());
        }
        return peer.evaluateRecoveryFromQuarantine(lost, requestedMs);
    }

    private static Payload payload(Configuration next) {
        List<ConfigMember> members = next.members().stream()
                .map(member -> member.address().isEmpty() ? member : withRoleInAddress(member))
                .toList();
        Command command = new Command.Recover(next.level(), next.highestId(), members);
        return TxnCodec.encode(new Txn(Leadership.LEADER, 0, Caller.ENSEMBLE, command));
    }

    private static ConfigMember withRoleInAddress(ConfigMember member) {
        try {
            ServerLine line = ServerLine.parse(member.id(), member.address());
            return new ConfigMember(
                    member.id(),
                    member.incarnation(),
                    member.voter(),
                    line.withVote(member.voter()).text());
        } catch (InvalidServerLineException e) {
            throw new IllegalStateException("The configuration contains an invalid server line", e);
        }
    }
}
