package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.LowerIds;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;

/**
 * Lets a voter that has always been alone add the voters in its config file, so that a server list of three does not
 * hide a single point of failure. No reconfig can have outdated the file of such a member.
 *
 * <p>It sends one ordinary reconfig for the present version of the configuration, so of this request and an
 * administrator's at most one succeeds. Invariant: the request takes no vote away, and excludes no server.
 */
public final class FirstGrowth {
    /** Two voters tolerate no failure either, and have twice the chance of one. */
    private static final int MIN_VOTERS = 3;

    private final int id;
    private final Logger log;
    private final PeerDriver driver;
    private final Replica replica;
    private final LocalMembership local;
    private final BiConsumer<Command, OutcomeCallback> submitter;

    private final List<Integer> voters;
    private final int highestVoter;

    /** The voters, and the observers that could not join later, because a new id must exceed all earlier ones. */
    private final List<ServerLine> target;

    /** False if the lines ask for no growth, while a request is unanswered, and once the lines have been refused. */
    private boolean mayRequest;

    /** @param submitter submits a command on behalf of the ensemble */
    public FirstGrowth(
            List<ServerLine> lines,
            MemberContext context,
            PeerDriver driver,
            Replica replica,
            LocalMembership membership,
            BiConsumer<Command, OutcomeCallback> submitter) {
        this.id = context.settings().id();
        this.log = context.log();
        this.driver = driver;
        this.replica = replica;
        this.local = membership;
        this.submitter = submitter;
        voters = lines.stream()
                .filter(line -> !line.observer())
                .map(ServerLine::id)
                .toList();
        highestVoter = voters.stream().reduce(id, Math::max);
        target = lines.stream().filter(line -> line.id() <= highestVoter).toList();
        mayRequest = voters.size() >= MIN_VOTERS && voters.contains(id);
    }

    /** Only an input can make the growth possible, so this needs no tick. */
    public void endBatch() {
        Membership membership = mayRequest ? replica.tree().membership() : null;
        if (membership == null
                || !mayGrow(membership.configuration())
                || membership.isChanging()
                || replica.tree().migration().isClosed()) {
            return;
        }
        PeerView view = driver.view();
        if (!view.inSync() || !hasAllVoters(view) || wouldExcludeLearner(view)) {
            return;
        }
        List<ServerLine> lines =
                target.stream().map(local.addressBook()::withOwnHost).toList();
        if (lines.stream().noneMatch(line -> ServerLine.isWildcard(line.host()))) {
            request(lines, membership.configuration());
        }
    }

    /** A lower id may be that of a removed member, unless the configuration proves otherwise. */
    private boolean mayGrow(Configuration current) {
        return current.hasAlwaysBeenAlone()
                || (local.neverGrew(current) && target.stream().noneMatch(line -> current.hasRemoved(line.id())));
    }

    /** Only a leader has learners. */
    private boolean hasAllVoters(PeerView view) {
        long inSync = view.learners().stream()
                .filter(learner -> learner.inSync() && voters.contains(learner.id()))
                .count();
        return inSync == voters.size() - 1;
    }

    private boolean wouldExcludeLearner(PeerView view) {
        return view.learners().stream()
                .anyMatch(learner ->
                        learner.id() < highestVoter && target.stream().noneMatch(line -> line.id() == learner.id()));
    }

    private void request(List<ServerLine> lines, Configuration current) {
        log.info(
                "Growing to the voters {} of the config file: this member has always been alone, and all are in sync",
                MemberIds.numbers(voters));
        mayRequest = false;
        var request = new Command.Reconfig("", "", ServerLines.text(LowerIds.mark(lines, current)), current.version());
        submitter.accept(request, (zxid, outcome) -> mayRequest = isTemporaryFailure(outcome));
    }

    /** Each of these also keeps {@link #endBatch} from the next request for as long as its cause lasts. */
    private static boolean isTemporaryFailure(Outcome outcome) {
        return outcome instanceof Outcome.Failed failed
                && (failed.error() == ErrorCode.NEW_CONFIG_NO_QUORUM
                        || failed.error() == ErrorCode.RECONFIG_IN_PROGRESS
                        || failed.error() == ErrorCode.BAD_VERSION
                        || failed.error() == ErrorCode.CONNECTION_LOSS);
    }
}
