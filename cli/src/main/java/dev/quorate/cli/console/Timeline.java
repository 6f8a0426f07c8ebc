package dev.quorate.cli.console;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.kube.OperatorView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Derives events from the differences between polls. The members keep no list of events, so the time before the first
 * poll has only what their uptimes reveal: their starts, and the last election.
 */
final class Timeline {
    private static final int MAX_EVENTS = 200;

    /** A member whose lag comes and goes makes one pair of events. */
    private static final long CAUGHT_UP_AFTER_MS = 10_000;

    private final List<Event> events = new ArrayList<>();
    /** The last status of each member, also of one that has stopped responding. */
    private final Map<Integer, MemberStatus> statuses = new HashMap<>();

    /** The first start and the first election are dated by metrics, which a slow poll may lack. */
    private final Set<Integer> startListed = new HashSet<>();

    private final Set<Integer> silent = new HashSet<>();
    /** The last time at which each member was behind, until it has kept up for a while. */
    private final Map<Integer, Long> lastBehindMs = new HashMap<>();

    private final Map<String, String> conditionReasons = new HashMap<>();
    private @Nullable MemberStatus lastLeader;
    private boolean electionListed;
    private boolean withoutQuorum;

    enum Kind {
        ELECTION,
        PROBLEM,
        RECOVERY,
        CHANGE
    }

    record Event(long timeMs, Kind kind, String text) {}

    /** Returns the events, the newest first. */
    List<Event> events() {
        return List.copyOf(events.reversed());
    }

    /** @param unasked the members whose admin port is unknown, and that are not known to be down */
    void onPoll(
            long nowMs,
            List<MemberReport> reports,
            Set<Integer> unasked,
            @Nullable MemberStatus leader,
            Map<Integer, MemberMetrics> metrics) {
        for (MemberReport report : reports) {
            if (report.status() != null) {
                onStatus(nowMs, report.status(), metrics.get(report.status().id()));
            } else if (report.id() != null && !unasked.contains(report.id()) && silent.add(report.id())) {
                lastBehindMs.remove(report.id());
                add(nowMs, Kind.PROBLEM, "Member " + report.id() + " does not respond");
            }
        }
        List<Admin.Member> responding = Admin.responding(reports);
        boolean serving = responding.stream().anyMatch(member -> member.status().isServing());
        if (!responding.isEmpty() && serving == withoutQuorum) {
            withoutQuorum = !serving;
            add(
                    nowMs,
                    serving ? Kind.RECOVERY : Kind.PROBLEM,
                    serving ? "The ensemble has a quorum again" : "The ensemble has no quorum");
        }
        if (leader != null) {
            onLeader(nowMs, leader, metrics.get(leader.id()));
        }
    }

    private void onStatus(long nowMs, MemberStatus status, @Nullable MemberMetrics metrics) {
        String member = "Member " + status.id();
        MemberStatus before = statuses.put(status.id(), status);
        boolean wasSilent = silent.remove(status.id());
        if (before != null
                && (before.boot() != status.boot() || !before.incarnation().equals(status.incarnation()))) {
            boolean upgraded = !before.version().equals(status.version());
            startListed.add(status.id());
            add(
                    since(nowMs, metrics, "uptime"),
                    Kind.CHANGE,
                    member + " restarted" + (upgraded ? " with version " + status.version() : ""));
        } else if (wasSilent) {
            add(nowMs, Kind.RECOVERY, member + " responds again");
        }
        if (metrics != null && startListed.add(status.id())) {
            add(since(nowMs, metrics, "uptime"), Kind.CHANGE, member + " started");
        }
        if (before != null && (before.stayOutReason() == null) != (status.stayOutReason() == null)) {
            boolean excluded = status.stayOutReason() != null;
            add(
                    nowMs,
                    excluded ? Kind.PROBLEM : Kind.RECOVERY,
                    member + (excluded ? " is excluded from the quorum" : " is no longer excluded"));
        }
    }

    private void onLeader(long nowMs, MemberStatus leader, @Nullable MemberMetrics metrics) {
        MemberStatus before = lastLeader;
        lastLeader = leader;
        if ((before != null && before.epoch() != leader.epoch()) || (!electionListed && metrics != null)) {
            electionListed = true;
            String predecessor = before == null || before.id() == leader.id() ? "" : ", after member " + before.id();
            add(
                    since(nowMs, metrics, "leader_uptime"),
                    Kind.ELECTION,
                    "Member " + leader.id() + " became the leader in epoch " + leader.epoch() + predecessor);
        }
        if (before == null) {
            return;
        }
        if (!before.voters().equals(leader.voters()) || !before.observers().equals(leader.observers())) {
            add(
                    nowMs,
                    Kind.CHANGE,
                    "The voters are now " + leader.voters()
                            + (leader.observers().isEmpty() ? "" : ", and the observers " + leader.observers()));
        }
        if (before.level() != leader.level()) {
            add(nowMs, Kind.CHANGE, "The feature level is now " + leader.level());
        }
    }

    void onLag(long nowMs, Set<Integer> behind) {
        for (int id : behind) {
            if (lastBehindMs.put(id, nowMs) == null) {
                add(nowMs, Kind.PROBLEM, "Member " + id + " has fallen behind");
            }
        }
        for (var member : Map.copyOf(lastBehindMs).entrySet()) {
            if (nowMs - member.getValue() >= CAUGHT_UP_AFTER_MS) {
                lastBehindMs.remove(member.getKey());
                add(nowMs, Kind.RECOVERY, "Member " + member.getKey() + " has caught up");
            }
        }
    }

    void onOperatorView(long nowMs, OperatorView view) {
        for (var condition : view.conditions()) {
            String before = conditionReasons.put(condition.type(), condition.reason());
            if (before != null && !before.equals(condition.reason())) {
                add(nowMs, Kind.CHANGE, condition.type() + " is " + condition.status() + ": " + condition.reason());
            }
        }
    }

    private static long since(long nowMs, @Nullable MemberMetrics metrics, String uptime) {
        return metrics == null ? nowMs : metrics.timeMs() - (long) metrics.get(uptime);
    }

    private void add(long timeMs, Kind kind, String text) {
        events.add(new Event(timeMs, kind, text));
        events.sort(Comparator.comparingLong(Event::timeMs));
        if (events.size() > MAX_EVENTS) {
            events.removeFirst();
        }
    }
}
