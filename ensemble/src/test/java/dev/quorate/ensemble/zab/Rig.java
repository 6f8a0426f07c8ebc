package dev.quorate.ensemble.zab;

import dev.quorate.ensemble.member.ExclusionReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A test fixture that feeds events one at a time to a single {@link Peer}, the Zab state machine, and records its
 * effects. The peer is member 1 by default, and each member's disk incarnation is 100 + id.
 */
final class Rig {
    static final PeerSettings SETTINGS = PeerSettings.defaults(1, 101);

    final Peer peer;
    /** The effects of the last step. */
    List<Effect> effects = List.of();

    long nowMs = 50_000;
    private final TreeMap<Integer, Long> links = new TreeMap<>();
    private long linkSeq;
    private long generation;
    private long random;

    Rig(PeerSettings settings, List<ConfigMember> configuredMembers, RecoveredState recovered) {
        this(settings, configuredMembers, recovered, List.of());
    }

    Rig(
            PeerSettings settings,
            List<ConfigMember> configuredMembers,
            RecoveredState recovered,
            List<ConfigurationAt> configurations) {
        peer = new Peer(settings, configuredMembers, recovered, configurations, () -> random);
        recordEffects(peer.start(nowMs));
    }

    /** Creates a bootstrapped member 1 in an ensemble with this many voters and one observer. */
    static Rig bootstrapped(int voters, long acceptedEpoch, long currentEpoch, Long... epochEnds) {
        return bootstrapped(SETTINGS, voters, acceptedEpoch, currentEpoch, epochEnds);
    }

    static Rig bootstrapped(
            PeerSettings settings, int voters, long acceptedEpoch, long currentEpoch, Long... epochEnds) {
        return new Rig(settings, configuredMembers(voters), recovered(voters, acceptedEpoch, currentEpoch, epochEnds));
    }

    /** Returns a static configuration with this many voters, and one observer with the next id. */
    static List<ConfigMember> configuredMembers(int voters) {
        List<ConfigMember> configuredMembers = new ArrayList<>();
        for (int id = 1; id <= voters + 1; id++) {
            configuredMembers.add(new ConfigMember(id, 0, id <= voters, "m" + id));
        }
        return configuredMembers;
    }

    static RecoveredState recovered(int voters, long acceptedEpoch, long currentEpoch, Long... epochEnds) {
        long last = epochEnds.length == 0 ? Zxid.NONE : epochEnds[epochEnds.length - 1];
        return new RecoveredState(
                acceptedEpoch,
                currentEpoch,
                last,
                Zxid.NONE,
                List.of(epochEnds),
                last == 0 ? 0 : 1000,
                initialMembers(voters),
                List.of(),
                null);
    }

    static List<InitialMember> initialMembers(int voters) {
        List<InitialMember> initialMembers = new ArrayList<>();
        for (int id = 1; id <= voters; id++) {
            initialMembers.add(new InitialMember(id, 100 + id));
        }
        return initialMembers;
    }

    static List<Entry> entries(long from, long to) {
        List<Entry> entries = new ArrayList<>();
        for (long zxid = from; zxid <= to; zxid++) {
            entries.add(new Entry(zxid, 2000, new Payload(new byte[] {(byte) zxid})));
        }
        return entries;
    }

    Rig random(long next) {
        random = next;
        return this;
    }

    private Rig recordEffects(List<Effect> emitted) {
        effects = emitted;
        for (Effect effect : emitted) {
            switch (effect) {
                case Effect.Fence e -> generation = e.generation();
                case Effect.Append e -> generation = e.generation();
                case Effect.SaveEpochs e -> generation = e.generation();
                case Effect.Truncate e -> generation = e.generation();
                case Effect.BeginResync e -> generation = e.generation();
                case Effect.StageSnapshot e -> generation = e.generation();
                default -> {}
            }
        }
        return this;
    }

    Rig step(Event event) {
        return recordEffects(peer.step(event, nowMs));
    }

    Rig tickAfter(long ms) {
        nowMs += ms;
        return step(new Event.Tick());
    }

    /** Advances time in 10 ms ticks and collects the effects of all of them. */
    Rig pass(long ms) {
        List<Effect> all = new ArrayList<>();
        for (long passed = 0; passed < ms; passed += 10) {
            tickAfter(10);
            all.addAll(effects);
        }
        effects = all;
        return this;
    }

    long link(int id) {
        return Objects.requireNonNull(links.get(id));
    }

    Rig linkUp(int id) {
        return linkUp(id, 100 + id, true);
    }

    Rig linkUp(int id, long incarnation, boolean bootstrapped) {
        links.put(id, ++linkSeq);
        return step(new Event.LinkUp(id, linkSeq, new PeerInfo(incarnation, 1, bootstrapped, 1)));
    }

    Rig linkDown(int id) {
        return step(new Event.LinkDown(id, link(id)));
    }

    Rig receive(int from, Message.Protocol message) {
        return step(new Event.Received(from, link(from), message));
    }

    Rig fenced(long zxid) {
        return step(new Event.Fenced(generation, zxid));
    }

    Rig saved() {
        return step(new Event.EpochsSaved(generation));
    }

    Rig appended(long zxid) {
        return step(new Event.Appended(generation, zxid));
    }

    long generation() {
        return generation;
    }

    <T extends Effect> List<T> all(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    boolean has(Class<? extends Effect> type) {
        return effects.stream().anyMatch(type::isInstance);
    }

    /** Returns the messages that the last step sent to a member. */
    List<Message> sentTo(int id) {
        return all(Effect.Send.class).stream()
                .filter(e -> e.peer() == id)
                .map(Effect.Send::message)
                .toList();
    }

    /** The message that users see for the exclusion in a view. */
    static String exclusionMessage(PeerView view) {
        return ExclusionReason.of(Objects.requireNonNull(view.exclusion())).message();
    }

    PeerView.RoleName role() {
        return peer.view().role();
    }

    /** Returns the ballot of a looking peer that hears member 1. */
    static Message.Ballot ballot(long currentEpoch, long lastZxid, int vote) {
        return new Message.Ballot(currentEpoch, lastZxid, false, vote, List.of(1));
    }

    /** Makes this member the leader with the vote of member 2. */
    Rig elect() {
        fenced(peer.view().lastLoggedZxid());
        linkUp(2);
        receive(2, ballot(0, 0, 0));
        return receive(2, ballot(0, 0, 1));
    }

    /** Makes this member the leader of five voters with the votes of members 2 and 3. */
    Rig elect5() {
        fenced(peer.view().lastLoggedZxid());
        linkUp(2).linkUp(3);
        receive(2, ballot(0, 0, 0)).receive(3, ballot(0, 0, 0));
        return receive(2, ballot(0, 0, 1)).receive(3, ballot(0, 0, 1));
    }

    /** Elects this member and completes discovery with member 2, whose history is empty. */
    Rig establish(long epoch) {
        elect().receive(2, new Message.LearnerInfo(epoch - 1)).saved();
        return receive(2, new Message.AckEpoch(epoch, true, 0, Zxid.NONE));
    }

    /** Makes this member an activated leader with a fresh quorum, and member 2 its in-sync follower. */
    Rig activate(long epoch) {
        elect().receive(2, new Message.LearnerInfo(epoch - 1)).saved();
        long last = peer.view().lastLoggedZxid();
        receive(2, new Message.AckEpoch(epoch, true, 0, last)).saved();
        receive(2, new Message.AckNewLeader(epoch, last));
        return answerHeartbeat(2, epoch);
    }

    /** Makes a learner answer all heartbeats sent so far. */
    Rig answerHeartbeat(int id, long epoch) {
        return receive(id, new Message.HeartbeatAck(epoch, Long.MAX_VALUE));
    }

    /** Adds an in-sync learner to the activated leader. */
    Rig join(int id, long epoch) {
        linkUp(id).receive(id, new Message.LearnerInfo(epoch - 1));
        long last = peer.view().lastLoggedZxid();
        receive(id, new Message.AckEpoch(epoch, true, 0, last));
        return receive(id, new Message.AckNewLeader(epoch, last));
    }

    /** Makes this member join member 2 and promise its epoch. */
    Rig follow(long epoch) {
        fenced(peer.view().lastLoggedZxid()).linkUp(2);
        receive(2, new Message.Lead(epoch, true, epoch, Zxid.of(epoch, 1)));
        return receive(2, new Message.NewEpoch(epoch)).saved();
    }

    Rig submit(int count) {
        return submit(count, 5000);
    }

    Rig submit(int count, long timeMs) {
        List<Payload> payloads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            payloads.add(new Payload(new byte[] {(byte) i}));
        }
        return step(new Event.Submitted(payloads, timeMs));
    }
}
