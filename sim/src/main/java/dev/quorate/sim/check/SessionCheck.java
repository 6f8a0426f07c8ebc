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
 * No session expires too early, none is believed in too long, and none has two connections. A leader gives each its full
 * timeout since it last heard of it. A member answers a ping only within two thirds of the session's timeout since it
 * sent the last report that the leader took note of; so between that answer and the entry that expires the session there
 * is at least a third of the timeout. All that is but for the drift of clocks.
 */
public final class SessionCheck {
    /** Of a timeout, what must lie between an answered ping and the session's expiry: a third, less the drift. */
    private static final double LEAST_SHARE = 0.3;

    /** Of a timeout, what must lie between a leader's last word of a session and its end: all, less the drift. */
    private static final double WHOLE = 0.98;

    private final Map<Long, Integer> timeoutMs = new HashMap<>();
    private final Map<Long, Long> pingedNs = new HashMap<>();
    private final Set<Long> expired = new HashSet<>();
    private final Map<Long, Touch> touched = new HashMap<>();
    /** By session, the zxids at which a client came with it, ascending. */
    private final Map<Long, List<Long>> attached = new HashMap<>();
    private final List<Said> said = new ArrayList<>();

    /** A leader heard of a session. */
    private record Touch(int leader, long atNs) {}

    /** A member told a session's client something, over the connection that began at a zxid. */
    private record Said(int member, long session, long beganZxid, long zxid) {}

    /** A leader hears that clients of another member live. */
    public void touched(int leader, long[] sessions, long nowNs) {
        for (long session : sessions) {
            touched.put(session, new Touch(leader, nowNs));
        }
    }

    /** A leader orders an entry that nobody had before. */
    public void proposed(int leader, Entry entry, long nowNs) {
        if (decode(entry).command() instanceof Command.CloseSession close && close.expired()) {
            Touch last = touched.get(close.sessionId());
            Integer timeout = timeoutMs.get(close.sessionId());
            if (last != null && last.leader == leader && timeout != null) {
                Broken.unless(nowNs - last.atNs >= WHOLE * timeout * 1e6,
                        () -> "member %d ends a session of %d ms, 0x%x, %.0f ms after it heard of it".formatted(leader,
                                timeout, close.sessionId(), (nowNs - last.atNs) / 1e6));
            }
        }
    }

    /**
     * A member tells a client something.
     *
     * @param beganZxid where the member was when the client came
     * @param zxid where it is now
     */
    public void said(int member, long session, long beganZxid, long zxid) {
        said.add(new Said(member, session, beganZxid, zxid));
    }

    /** What was said in a batch went to the session's present connection, as far as the member could know. */
    public void afterBatch() {
        for (Said each : said) {
            for (long zxid : attached.getOrDefault(each.session, List.of())) {
                Broken.unless(zxid <= each.beganZxid || zxid > each.zxid,
                        () -> "member %d speaks to a client, at %s, whose session 0x%x has moved on at %s".formatted(
                                each.member, Zxid.text(each.zxid), each.session, Zxid.text(zxid)));
            }
        }
        said.clear();
    }

    /** An entry is known to be committed from now on; called once for each, in order. */
    public void committed(Entry entry, long nowNs) {
        Command command = decode(entry).command();
        if (command instanceof Command.CreateSession create) {
            timeoutMs.put(entry.zxid(), create.timeoutMs());
        } else if (command instanceof Command.AttachSession attach) {
            attached.computeIfAbsent(attach.sessionId(), unused -> new ArrayList<>()).add(entry.zxid());
        } else if (command instanceof Command.CloseSession close) {
            Integer timeout = timeoutMs.remove(close.sessionId());
            if (timeout != null && close.expired()) {
                expired.add(close.sessionId());
                checkNotEarly(close.sessionId(), timeout, nowNs);
            }
        }
    }

    private void checkNotEarly(long session, int timeout, long nowNs) {
        long pinged = pingedNs.getOrDefault(session, Long.MIN_VALUE / 2);
        Broken.unless(nowNs - pinged >= LEAST_SHARE * timeout * 1e6,
                () -> "a session of %d ms, 0x%x, expired %.0f ms after a ping of it was answered".formatted(timeout,
                        session, (nowNs - pinged) / 1e6));
    }

    private static Txn decode(Entry entry) {
        try {
            return TxnCodec.decode(entry.payload());
        } catch (MalformedPacketException malformed) {
            throw new IllegalStateException("a committed entry can not be read", malformed);
        }
    }

    /** The sessions that were begun and have not ended. */
    public Set<Long> open() {
        return Collections.unmodifiableSet(timeoutMs.keySet());
    }

    /** A member answers a ping. */
    public void pinged(int member, long session, long nowNs) {
        Broken.unless(!expired.contains(session),
                () -> "member %d answers a ping of a session that has expired, 0x%x".formatted(member, session));
        pingedNs.put(session, nowNs);
    }
}
