package dev.quorate.ensemble.member.divergence;

import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.settings.OnDivergence;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.MemberMessage.DigestReply;
import dev.quorate.ensemble.zab.MemberMessage.DigestRequest;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members' trees about once a second.
 *
 * <p>The leader asks for the digest at the end of its log. No learner can be past that zxid, because the request
 * precedes later proposals on the link. Requests and replies leave in the same write as a heartbeat or its answer, so
 * the comparison wakes no member up.
 *
 * <p>Every member stores the verdict with the highest version, and passes it on when it changes and when a link comes
 * up. It therefore survives restarts and a change of leader, and a member learns it before it receives a snapshot.
 */
public final class DigestMonitor {
    private static final long INTERVAL_MS = 1_000;

    /** A round is judged without the members that have not applied its zxid after this time. */
    private static final long ROUND_LIMIT_MS = 3_000;

    private final MemberContext context;
    private final PeerDriver driver;
    private final Replica replica;
    private final Map<Integer, PeerLink> links = new TreeMap<>();

    private DigestVerdict verdict;

    /** The members that the protocol treats as outvoted. Empty if this member only raises the alarm. */
    private List<Integer> enforced = List.of();

    private boolean leaderWorkDue;
    private @Nullable DigestRound round;
    private long roundEpoch;
    private long roundStartedMs = Long.MIN_VALUE / 2;

    /** The learners whose copies the last round has confirmed. The next request tells them. */
    private final Set<Integer> confirmed = new HashSet<>();

    /** The leader's request that this member has not answered yet. */
    private @Nullable Request request;

    private record PeerLink(long id, PeerInfo info) {}

    private record Request(int leader, long link, long zxid) {}

    public DigestMonitor(MemberContext context, PeerDriver driver, Replica replica) {
        this.context = context;
        this.driver = driver;
        this.replica = replica;
        verdict = context.storage().identity().verdict();
    }

    /** Applies the stored verdict, so that an outvoted member serves no client after a restart. */
    public void start() {
        log(verdict);
        enforce();
    }

    public DigestVerdict verdict() {
        return verdict;
    }

    public void onLinkUp(int peer, long link, PeerInfo info) {
        var added = new PeerLink(link, info);
        links.put(peer, added);
        leaveRound(peer);
        if (!verdict.equals(DigestVerdict.NONE)) {
            sendVerdict(peer, added);
        }
    }

    public void onLinkDown(int peer, long link) {
        if (isCurrent(peer, link)) {
            links.remove(peer);
            leaveRound(peer);
        }
    }

    private boolean isCurrent(int peer, long link) {
        PeerLink current = links.get(peer);
        return current != null && current.id() == link;
    }

    private void leaveRound(int peer) {
        confirmed.remove(peer);
        if (round != null) {
            round.onLeft(peer);
        }
    }

    /** Sees each protocol message that this member sends. */
    public void onSent(Effect.Send send) {
        if (send.message() instanceof Message.Heartbeat) {
            leaderWorkDue = true;
        } else if (send.message() instanceof Message.HeartbeatAck) {
            replyIfApplied();
        } else if (send.message() instanceof Message.Snap) {
            leaveRound(send.peer()); // its answers so far say nothing about the tree that it is about to get
        }
    }

    /** During an alarm, follows the setting. A leader without learners sends no heartbeat, but must end the alarm. */
    public void tick() {
        if (!verdict.differing().isEmpty()) {
            leaderWorkDue = true;
            enforce();
        }
    }

    public long nextTickMs() {
        return Deadline.nowIf(!verdict.differing().isEmpty());
    }

    /** Call this before the batch's messages are flushed. */
    public void endBatch() {
        if (leaderWorkDue) {
            leaderWorkDue = false;
            lead(context.clock().monotonicMs());
        }
    }

    // The learner's side.

    public void onRequest(int peer, long link, DigestRequest message) {
        if (link == driver.view().leaderLink()) {
            if (message.confirmsCopy()) {
                context.storage().confirmCopy();
            }
            request = new Request(peer, link, message.zxid());
            replica.digests().await(message.zxid(), replica.tree());
            replyIfApplied();
        }
    }

    private void replyIfApplied() {
        Request open = request;
        if (open != null) {
            replica.digests().awaited().ifPresent(digest -> {
                Standing standing = context.storage().standing();
                context.transport().send(open.leader(), open.link(), new DigestReply(open.zxid(), digest, standing));
                request = null;
            });
        }
    }

    // The leader's side.

    public void onReply(int peer, long link, DigestReply reply) {
        if (round != null && isCurrent(peer, link)) {
            round.onReply(peer, reply);
        }
    }

    private void lead(long nowMs) {
        DigestRound open = round;
        if (open == null && nowMs - roundStartedMs < INTERVAL_MS) {
            return;
        }
        PeerView view = driver.view();
        boolean leads = view.role() == PeerView.RoleName.LEADING
                && view.inSync()
                && view.epoch() >= Zxid.epoch(verdict.version());
        if (!leads || (open != null && view.epoch() != roundEpoch)) {
            round = null;
        } else if (open == null) {
            begin(view, nowMs);
        } else {
            replica.digests()
                    .awaited()
                    .ifPresent(digest -> open.onReply(
                            context.settings().id(),
                            new DigestReply(
                                    open.zxid(), digest, context.storage().standing())));
            if (open.isComplete() || nowMs - roundStartedMs >= ROUND_LIMIT_MS) {
                round = null;
                judge(open, view);
            }
        }
    }

    private void begin(PeerView view, long nowMs) {
        var next = new DigestRound(view.lastLoggedZxid());
        next.onAsked(context.settings().id(), context.storage().identity().incarnation());
        request = null;
        replica.digests().await(next.zxid(), replica.tree());
        for (PeerView.LearnerView learner : view.learners()) {
            PeerLink link = links.get(learner.id());
            if (link != null && learner.inSync() && view.configuration().member(learner.id()) != null) {
                next.onAsked(learner.id(), learner.incarnation());
                boolean confirmsCopy = view.epoch() == roundEpoch && confirmed.contains(learner.id());
                context.transport().send(learner.id(), link.id(), new DigestRequest(next.zxid(), confirmsCopy));
            }
        }
        confirmed.clear();
        round = next;
        roundEpoch = view.epoch();
        roundStartedMs = nowMs;
    }

    private void judge(DigestRound done, PeerView view) {
        DigestVerdict next = done.judge(verdict, view.configuration(), releases(view.configuration()));
        if (!next.equals(verdict)) {
            context.log().info("Digests at zxid {}: {}", Zxid.text(done.zxid()), done.describeDigests());
            long version = Math.max(verdict.version(), Zxid.of(view.epoch(), 0)) + 1;
            onVerdict(new DigestVerdict(version, next.zxid(), next.differing(), next.outvoted()));
        }
        confirmed.addAll(done.confirmedCopies(next, view.configuration()));
        if (confirmed.remove(context.settings().id())) {
            context.storage().confirmCopy();
        }
    }

    private Map<Integer, String> releases(Configuration configuration) {
        var releases = new TreeMap<Integer, String>();
        links.forEach((peer, link) -> releases.put(peer, link.info().release()));
        releases.put(context.settings().id(), context.settings().release());
        releases.keySet().removeIf(member -> configuration.member(member) == null);
        return releases;
    }

    // All members.

    public void onVerdict(DigestVerdict next) {
        if (next.version() <= verdict.version()) {
            return;
        }
        log(next);
        verdict = next;
        context.storage().saveVerdict(next);
        links.forEach(this::sendVerdict); // before an outvoted leader hands over
        enforce();
    }

    private void sendVerdict(int peer, PeerLink link) {
        context.transport().send(peer, link.id(), verdict);
    }

    private void enforce() {
        boolean stops = context.settings().get(Settings.ON_DIVERGENCE) == OnDivergence.STOP;
        List<Integer> outvoted = stops ? verdict.outvoted() : List.of();
        if (!outvoted.equals(enforced)) {
            enforced = outvoted;
            driver.step(new Event.Outvoted(outvoted));
        }
    }

    private void log(DigestVerdict next) {
        if (!next.differing().isEmpty()) {
            context.log()
                    .error(
                            "Trees differ: members {} do not agree with a majority, first seen at zxid {}. Outvoted by a"
                                    + " majority of their own release: {}",
                            MemberIds.numbers(next.differing()),
                            Zxid.text(next.zxid()),
                            MemberIds.numbers(next.outvoted()));
        } else if (!verdict.differing().isEmpty()) {
            context.log().info("The members' trees are equal again");
        }
    }
}
