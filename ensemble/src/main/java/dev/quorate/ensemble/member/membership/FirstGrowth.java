package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.port.TreeInquiries;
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
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;

/**
 * Lets a voter that has always been alone add the voters in its config file, so that a server list of three does not
 * hide a single point of failure. No reconfig can have outdated the file of such a member.
 *
 * <p>It sends one ordinary reconfig for the present version of the configuration, so of this request and an
 * administrator's at most one succeeds. Invariant: the request takes no vote away, excludes no server, and lists each
 * other voter at an address where it has answered.
 */
public final class FirstGrowth {
    /** Two voters tolerate no failure either, and have twice the chance of one. */
    private static final int MIN_VOTERS = 3;

    private static final int ASK_INTERVAL_MS = 1000;

    private final int id;
    private final Clock clock;
    private final TreeInquiries inquiries;
    private final Logger log;
    private final PeerDriver driver;
    private final Replica replica;
    private final LocalMembership local;
    private final BiConsumer<Command, OutcomeCallback> submitter;

    private final List<Integer> voters;
    private final int highestVoter;

    /** The voters, and the observers that could not join later, because a new id must exceed all earlier ones. */
    private final List<ServerLine> target;

    /** The other voters that have not answered at their listed addresses. One that dialed may be in sync all the same. */
    private final Set<ServerLine> unconfirmed = new LinkedHashSet<>();

    private final Set<ServerLine> asking = new HashSet<>();
    private final Set<ServerLine> reported = new HashSet<>();
    private long nextAskMs = Long.MIN_VALUE;

    /** False if the lines ask for no growth, while a request is unanswered, and once the lines have been refused. */
    private boolean mayRequest;

    /** @param submitter submits a command on behalf of the ensemble */
    public FirstGrowth(
            List<ServerLine> lines,
            TreeInquiries inquiries,
            MemberContext context,
            PeerDriver driver,
            Replica replica,
            LocalMembership membership,
            BiConsumer<Command, OutcomeCallback> submitter) {
        this.id = context.settings().id();
        this.clock = context.clock();
        this.inquiries = inquiries;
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
        lines.stream().filter(line -> line.id() != id && !line.observer()).forEach(unconfirmed::add);
        mayRequest = voters.size() >= MIN_VOTERS && voters.contains(id);
    }

    /** This needs no tick of its own: a leader with learners has a batch for each heartbeat. */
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
        askUnconfirmed();
        List<ServerLine> lines =
                target.stream().map(local.addressBook()::withOwnHost).toList();
        if (unconfirmed.isEmpty() && lines.stream().noneMatch(line -> ServerLine.isWildcard(line.host()))) {
            request(lines, membership.configuration());
        }
    }

    private void askUnconfirmed() {
        if (clock.monotonicMs() < nextAskMs) {
            return;
        }
        nextAskMs = clock.monotonicMs() + ASK_INTERVAL_MS;
        for (ServerLine line : List.copyOf(unconfirmed)) {
            if (asking.add(line)) {
                var address = new PeerAddress(line.id(), line.host(), line.peerPort());
                inquiries.ask(address, answer -> onAnswer(line, answer != null && !answer.separate()));
            }
        }
    }

    private void onAnswer(ServerLine line, boolean found) {
        asking.remove(line);
        if (found) {
            unconfirmed.remove(line);
        } else if (reported.add(line)) {
            log.warn(
                    "Not growing yet: {} is in sync, but does not answer at {}, its address in this member's config file."
                            + " Correct the line and restart this member, or let it reach that address",
                    ServerLine.key(line.id()),
                    line.peerAddress());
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
