package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * People who consent that this member goes on alone, because the others are lost for good. What becomes of it is looked
 * up at each tick until it is decided; so asking again after a crash, at any point, is right.
 */
final class ForcedRecoveryRequests {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedRecoveryRequests.class);

    private final Storage storage;
    private final List<Request> requests = new ArrayList<>();

    private record Request(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer) {}

    ForcedRecoveryRequests(Storage storage) {
        this.storage = storage;
    }

    /** @param answer is done when nobody waits any more: then nothing is done either */
    void add(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer) {
        requests.add(new Request(lost, answer));
    }

    void tick(Peer peer, long wallMs, Consumer<Event> step) {
        requests.removeIf(request -> request.answer().isDone());
        for (Request request : List.copyOf(requests)) {
            switch (evaluate(peer, request.lost())) {
                case ForcedRecoveryResult.Undecided unused -> {
                    // The next tick may tell.
                }
                case ForcedRecoveryResult.Possible possible -> {
                    LOG.warn("this member goes on alone with the data it has: members {} are given up", request.lost());
                    step.accept(new Event.Recover(payload(possible.next()), wallMs));
                }
                case ForcedRecoveryResult.Done done -> request.answer().complete(done);
                case ForcedRecoveryResult.Restorable restorable -> request.answer().complete(restorable);
                case ForcedRecoveryResult.Refused refused -> request.answer().complete(refused);
            }
        }
    }

    /** Who has no data may have some that was set aside; with that it goes on only where nobody else could. */
    private ForcedRecoveryResult evaluate(Peer peer, List<Integer> lost) {
        QuarantinedData quarantined = storage.quarantinedData();
        if (quarantined == null || peer.view().inSync()) {
            return peer.evaluateForcedRecovery(lost);
        }
        if (quarantined.damage() != null) {
            return new ForcedRecoveryResult.Refused(ForcedRecoveryResult.Reason.DAMAGED, quarantined.damage());
        }
        return peer.evaluateRecoveryFromQuarantine(lost);
    }

    private static Payload payload(Configuration next) {
        List<ConfigMember> members = next.members().stream()
                .map(member -> member.address().isEmpty() ? member : withRoleInAddress(member)).toList();
        Command command = new Command.Recover(next.level(), next.highestId(), members);
        return TxnCodec.encode(new Txn(Leadership.LEADER, 0, Caller.ENSEMBLE, command));
    }

    private static ConfigMember withRoleInAddress(ConfigMember member) {
        try {
            ServerLine line = ServerLine.parse(Integer.toString(member.id()), member.address());
            return new ConfigMember(member.id(), member.incarnation(), member.voter(),
                    line.withVote(member.voter()).text());
        } catch (InvalidServerLineException e) {
            throw new IllegalStateException("a configuration holds only lines that were understood", e);
        }
    }
}
