package dev.quorate.cli.backup.history;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineTree;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rebuilds a tree by replaying the snapshot and the log that a running member sends through its admin port. It asks
 * followers before the leader, and the next member if one fails.
 */
public final class EnsembleHistory {
    private static final String WITHOUT_QUORUM = ". A member's files need no quorum: use 'quorate backup FILE"
            + " --data-dir DIR' or 'quorate inspect DIR --log'";

    private EnsembleHistory() {}

    /**
     * Puts the followers with the least lag first. A member sends its log only once its disk has caught up.
     *
     * @param serving the leader first
     */
    public static List<Admin.Member> inOrderOfAsking(List<Admin.Member> serving) {
        MemberStatus first = serving.getFirst().status();
        Map<Integer, Long> lags = first.learners().stream()
                .collect(Collectors.toMap(MemberStatus.Learner::id, MemberStatus.Learner::lag, Math::max));
        return serving.reversed().stream()
                .sorted(Comparator.comparingLong(
                        member -> lags.getOrDefault(member.status().id(), Long.MAX_VALUE)))
                .toList();
    }

    /** Returns a tree that is fit to be stored. It fails if the members' trees differ and none is selected. */
    public static OfflineTree copy(Admin admin, TreeSource source, HistoryRequest request, Feedback feedback) {
        String token = admin.token();
        List<Admin.Member> serving = admin.serving(WITHOUT_QUORUM);
        OfflineTree tree = replay(admin, token, source.select(serving), request, feedback, HistoryReplay.Listener.NONE);
        if (!source.isSelected()) {
            source.select(askAgain(admin, serving)); // the alarm may have begun meanwhile
        }
        return tree;
    }

    /** Leaves out the members that no longer respond, which does not spoil a tree that has arrived. */
    private static List<Admin.Member> askAgain(Admin admin, List<Admin.Member> members) {
        return members.stream()
                .flatMap(member -> Stream.ofNullable(admin.statusOrNull(member.endpoint()))
                        .map(status -> new Admin.Member(member.endpoint(), status)))
                .toList();
    }

    /**
     * Replays the history of any member, even if the members' trees differ.
     *
     * @param listener sees transactions again if a member fails half way
     */
    public static OfflineTree replay(
            Admin admin, HistoryRequest request, Feedback feedback, HistoryReplay.Listener listener) {
        return replay(admin, admin.token(), admin.serving(WITHOUT_QUORUM), request, feedback, listener);
    }

    private static OfflineTree replay(
            Admin admin,
            String token,
            List<Admin.Member> serving,
            HistoryRequest request,
            Feedback feedback,
            HistoryReplay.Listener listener) {
        var members = new ArrayDeque<>(inOrderOfAsking(serving));
        while (true) {
            Admin.Member member = members.remove();
            try {
                return replay(admin, token, member.endpoint(), request, feedback, listener);
            } catch (CliException failure) {
                if (members.isEmpty() || failure.exitCode() == ExitCode.DENIED) {
                    throw failure;
                }
                feedback.note(failure.getMessage() + ". Trying "
                        + members.element().endpoint().name());
            }
        }
    }

    private static OfflineTree replay(
            Admin admin,
            String token,
            Endpoint endpoint,
            HistoryRequest request,
            Feedback feedback,
            HistoryReplay.Listener listener) {
        try (InputStream body = open(admin, token, endpoint, request);
                var progress = feedback.progress("Reading " + endpoint.name(), Progress.UNKNOWN, Progress.Unit.BYTES)) {
            return HistoryReplay.ofResponse(body, endpoint.name(), progress::advance, listener);
        } catch (DataConflictException e) {
            throw CliException.conflict(e);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "Cannot read the history of " + endpoint.name() + ": " + CliException.describe(e),
                    e);
        }
    }

    private static InputStream open(Admin admin, String token, Endpoint endpoint, HistoryRequest request) {
        try {
            return Admin.read(endpoint, admin.client().history(endpoint.uri(), token, request));
        } catch (CliException e) {
            // Reading changes nothing, so a result that did not arrive is not an unknown outcome.
            throw e.exitCode() == ExitCode.OUTCOME_UNKNOWN
                    ? new CliException(ExitCode.UNREACHABLE, e.getMessage(), e)
                    : e;
        }
    }
}
