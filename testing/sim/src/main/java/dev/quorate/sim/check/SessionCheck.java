package dev.quorate.sim.check;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no session expires early, is served after it expired, or is served on two connections.
 *
 * <p>A leader must wait the full timeout after it last heard of a session. A member may answer a ping only within two
 * thirds of the timeout after sending the last report that the leader confirmed. At least a third of the timeout
 * therefore lies between an answered ping and the expiry. Both bounds allow for clock drift.
 */
public final class SessionCheck {
    /** Minimum share of the timeout between an answered ping and the expiry: a third, less clock drift. */
    private static final double MIN_SHARE_AFTER_PING = 0.3;

    /** Minimum share of the timeout between the leader's last touch and the expiry: all of it, less clock drift. */
    private static final double MIN_SHARE_AFTER_TOUCH = 0.98;

    private final Map<Long, Integer> timeoutMs = new HashMap<>();
    private final Map<Long, Long> pingedNs = new HashMap<>();
    private final Set<Long> expired = new HashSet<>();
    private final Map<Long, Touch> touched = new HashMap<>();
    /** For each session, the zxids at which a client reattached it, ascending. */
    private final Map<Long, List<Long>> attached = new HashMap<>();

    private final List<SentMessage> sent = new ArrayList<>();

    private boolean historyIsGivenUp;

    private record Touch(int leader, long atNs) {}

    /** A reply or event at {@code zxid}, on a connection that was established at {@code beganZxid}. */
    private record SentMessage(int member, long session, long beganZxid, long zxid) {}

    /** Records that a leader received session touches from another member. */
    public void onTouch(int leader, long[] sessions, long nowNs) {
        for (long session : sessions) {
            touched.put(session, new Touch(leader, nowNs));
        }
    }

    /** Checks a new proposal of a leader. */
    public void onPropose(int leader, Entry entry, long nowNs) {
        if (decode(entry).command() instanceof Command.CloseSession close && close.expired()) {
            Touch last = touched.get(close.sessionId());
            Integer timeout = timeoutMs.get(close.sessionId());
            if (last != null && last.leader == leader && timeout != null) {
                InvariantViolation.unless(
                        nowNs - last.atNs >= MIN_SHARE_AFTER_TOUCH * timeout * 1e6,
                        () -> "Member %d expired a session (timeout %d ms, id 0x%x) %.0f ms after its last touch"
                                .formatted(leader, timeout, close.sessionId(), (nowNs - last.atNs) / 1e6));
            }
        }
    }

    /**
     * Records a reply or event that a member sends to a client.
     *
     * @param beganZxid the member's applied zxid when the client connected
     * @param zxid the zxid of the message
     */
    public void sent(int member, long session, long beganZxid, long zxid) {
        sent.add(new SentMessage(member, session, beganZxid, zxid));
    }

    /** Checks that no message of this batch went to a connection whose session had already moved. */
    public void afterBatch() {
        for (SentMessage each : sent) {
            for (long zxid : attached.getOrDefault(each.session, List.of())) {
                InvariantViolation.unless(
                        zxid <= each.beganZxid || zxid > each.zxid,
                        () -> "Member %d served a client at %s although its session 0x%x had moved at %s"
                                .formatted(each.member, Zxid.text(each.zxid), each.session, Zxid.text(zxid)));
            }
        }
        sent.clear();
    }

    /** Called once for each committed transaction, in order. */
    public void onCommit(Entry entry, long nowNs) {
        Command command = decode(entry).command();
        if (command instanceof Command.CreateSession create) {
            timeoutMs.put(entry.zxid(), create.timeoutMs());
        } else if (command instanceof Command.AttachSession attach) {
            attached.computeIfAbsent(attach.sessionId(), unused -> new ArrayList<>())
                    .add(entry.zxid());
        } else if (command instanceof Command.CloseSession close) {
            Integer timeout = timeoutMs.remove(close.sessionId());
            if (timeout != null && close.expired()) {
                expired.add(close.sessionId());
                checkNotEarly(close.sessionId(), timeout, nowNs);
            }
        }
    }

    /** A forced recovery may commit an old expiry, although the lost members have served that session since. */
    public void onHistoryGivenUp() {
        historyIsGivenUp = true;
    }

    void onImported(long session, int itsTimeoutMs) {
        timeoutMs.put(session, itsTimeoutMs);
    }

    private void checkNotEarly(long session, int timeout, long nowNs) {
        long pinged = pingedNs.getOrDefault(session, Long.MIN_VALUE / 2);
        InvariantViolation.unless(
                historyIsGivenUp || nowNs - pinged >= MIN_SHARE_AFTER_PING * timeout * 1e6,
                () -> "A session (timeout %d ms, id 0x%x) expired %.0f ms after an answered ping"
                        .formatted(timeout, session, (nowNs - pinged) / 1e6));
    }

    public static Txn decode(Entry entry) {
        try {
            return TxnCodec.decode(entry.payload());
        } catch (MalformedPacketException malformed) {
            throw new IllegalStateException("Cannot decode a committed transaction", malformed);
        }
    }

    /** The ids of the open sessions. */
    public Set<Long> open() {
        return Collections.unmodifiableSet(timeoutMs.keySet());
    }

    public boolean hasExpired(long session) {
        return expired.contains(session);
    }

    /** Records an answered ping. */
    public void onPing(int member, long session, long nowNs) {
        InvariantViolation.unless(
                !expired.contains(session),
                () -> "Member %d answered a ping of the expired session 0x%x".formatted(member, session));
        pingedNs.put(session, nowNs);
    }
}
