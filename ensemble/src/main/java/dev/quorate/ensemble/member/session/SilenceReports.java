package dev.quorate.ensemble.member.session;

import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberMessage.Silence;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Combines the {@link SessionSilence} of a leader and its learners into the silence that the leader may rely on. */
final class SilenceReports {
    private static final Comparator<Silence> BY_ID = Comparator.comparingLong(Silence::sessionId);

    /** @param sessions ascending by id */
    private record Report(long incarnation, List<Silence> sessions) {
        int silentMs(long sessionId) {
            int index = Collections.binarySearch(sessions, new Silence(sessionId, 0), BY_ID);
            return index < 0 ? 0 : sessions.get(index).silentMs();
        }
    }

    private final int leader;
    private final SessionSilence own;
    private final Map<Integer, Report> reports = new HashMap<>();

    SilenceReports(int leader, SessionSilence own) {
        this.leader = leader;
        this.own = own;
    }

    void add(int learner, long incarnation, List<Silence> sessions) {
        reports.put(learner, new Report(incarnation, sessions));
    }

    /** The quorum covers what earlier leaders have confirmed, and the leader's own record covers this epoch. */
    long silentMs(Session session, Configuration configuration) {
        long ownMs = own.silentMs(session.id());
        long quorumMs = Math.min(ownMs, configuration.quorumValue((voter, incarnation) -> {
            Report report = reports.get(voter);
            if (report == null) {
                return voter == leader ? ownMs : 0;
            }
            return report.incarnation() == incarnation ? report.silentMs(session.id()) : 0;
        }));
        if (session.owner() == leader) {
            return quorumMs;
        }
        // The session's member may have answered one more ping before it failed.
        Report owner = reports.get(session.owner());
        return Math.clamp(
                owner == null ? 0 : owner.silentMs(session.id()),
                quorumMs - SessionTimes.pingIntervalMs(session.timeoutMs()),
                quorumMs);
    }
}
