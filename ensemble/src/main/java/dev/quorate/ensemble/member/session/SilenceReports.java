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
    private record Report(long link, long incarnation, long arrivedMs, List<Silence> sessions) {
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

    void add(int learner, long link, long incarnation, List<Silence> sessions, long nowMs) {
        reports.put(learner, new Report(link, incarnation, nowMs, sessions));
    }

    /** The quorum covers what earlier leaders have confirmed, and the leader's own record covers this epoch. */
    long silentMs(Session session, Configuration configuration) {
        long ownMs = own.silentMs(session.id());
        return Math.min(ownMs, configuration.quorumValue((voter, incarnation) -> {
            Report report = reports.get(voter);
            if (report == null) {
                return voter == leader ? ownMs : 0;
            }
            return report.incarnation() == incarnation ? report.silentMs(session.id()) : 0;
        }));
    }

    /**
     * Returns for how long the session's own member is known to have heard nothing from it. Reports were lost with any
     * earlier link, so only the member's own record covers the time before it joined.
     *
     * @param activeMs the last activity that the leader knows of
     */
    long confirmedSilentMs(Session session, long activeMs, ReportCoverage coverage) {
        Report joined = reports.get(session.owner());
        if (joined == null) {
            return 0;
        }
        long silentSinceMs = Math.max(activeMs, joined.arrivedMs() - joined.silentMs(session.id()));
        return coverage.reportedUntilMs(session.owner(), joined.link()) - silentSinceMs;
    }

    /** Assumes no silence before now, unless the learner has sent its record. It reports sessions before it has joined. */
    void addEmptyIfAbsent(int learner, long link, long nowMs) {
        Report known = reports.get(learner);
        if (known == null || known.link() != link) {
            add(learner, link, 0, List.of(), nowMs);
        }
    }
}
