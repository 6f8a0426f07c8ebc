package dev.quorate.cli.migrate.live;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.wire.ImportCodec;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The Quorate side of a live migration: sends the steps of one import attempt (begin, apply, adopt) to the admin API.
 * It repeats each step on other members until the outcome is known.
 */
final class Destination {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_LIMIT = Duration.ofSeconds(60);
    private static final Duration READY_LIMIT = Duration.ofSeconds(60);
    /** Short, because ZooKeeper may have no quorum meanwhile. */
    private static final Duration INQUIRY_LIMIT = Duration.ofSeconds(5);

    private static final int CONFLICT = 409;
    private static final int FIRST_SERVER_ERROR = 500;

    /** Another process has begun its own attempt, so this one must leave ZooKeeper alone. */
    static final class SupersededException extends RuntimeException {
        SupersededException() {
            super("Another 'migrate' has taken over");
        }
    }

    private final Admin admin;
    private final List<Endpoint> members;
    private final long attempt = new SecureRandom().nextLong(1, Long.MAX_VALUE);
    private int current;
    private boolean begun;
    private long batches;
    private long sourceZxid;

    /** Returns an attempt that has not begun. It knows every member that responds, and asks the leader first. */
    static Destination of(Admin admin) {
        return new Destination(
                admin,
                admin.members().stream()
                        .sorted(Comparator.comparing(member -> member.status().role() != MemberStatus.Role.LEADER))
                        .map(Admin.Member::endpoint)
                        .toList());
    }

    private Destination(Admin admin, List<Endpoint> members) {
        this.admin = admin;
        this.members = members;
    }

    /** Returns an attempt that has not begun. */
    Destination next() {
        return new Destination(admin, members);
    }

    /**
     * Closes the ensemble to clients and empties it. No earlier attempt can commit afterwards.
     *
     * @return false if an earlier attempt has committed
     */
    boolean begin() throws InterruptedException {
        begun = send(MigrationRequest.begin(attempt), "AlreadyImported", RETRY_LIMIT) != null;
        return begun;
    }

    boolean hasBegun() {
        return begun;
    }

    /** Fails if the ensemble refuses the token. Only for an attempt that has not begun, so that nothing changes. */
    void requireAccess() throws InterruptedException {
        send(inquiry(), "Superseded", RETRY_LIMIT);
    }

    /** Logs a transaction that changes nothing. Only for an attempt that has not begun. */
    void touch() throws InterruptedException {
        send(inquiry(), "Superseded", INQUIRY_LIMIT);
    }

    /** Returns the status of each member that responds. */
    List<MemberStatus> statuses() {
        return Admin.responding(admin.poll()).stream().map(Admin.Member::status).toList();
    }

    /**
     * Only for an attempt that is given up. It returns normally if the ensemble does not answer, because ZooKeeper must
     * not stay down with it.
     *
     * @throws SupersededException if another process has taken over, and may have committed
     */
    void requireNotSuperseded() throws InterruptedException {
        try {
            send(inquiry(), "", INQUIRY_LIMIT);
        } catch (CliException unanswered) {
            // See above.
        }
    }

    /** The ensemble ignores a repeated batch, and refuses it unless the attempt is in progress. */
    private MigrationRequest inquiry() {
        return MigrationRequest.apply(attempt, 1, 0, ImportCodec.encode(List.of()));
    }

    /** @param zxid the last transaction of ZooKeeper that is complete with this batch */
    MigrationStatus apply(List<ImportChange> changes, long zxid) throws InterruptedException {
        MigrationStatus status = send(MigrationRequest.apply(attempt, batches + 1, zxid, ImportCodec.encode(changes)));
        batches++;
        sourceZxid = zxid;
        return status;
    }

    /** The commit point. */
    void adopt() throws InterruptedException {
        send(MigrationRequest.adopt(attempt, batches, sourceZxid));
    }

    /** Returns why a member cannot be asked for its status, or null if all can. */
    @Nullable
    String whyUnreachable() {
        return admin.poll().stream()
                .filter(report -> report.status() == null)
                .map(Destination::describeSilence)
                .findFirst()
                .orElse(null);
    }

    private static String describeSilence(MemberReport report) {
        return report.endpoint() == null
                ? "member " + report.id() + " was not found: name it in --endpoints"
                : report.endpoint().name() + " does not respond";
    }

    /** Waits until all members could take over ZooKeeper's clients. */
    void awaitReady(long sourceEpoch, Waits.Condition check) throws IOException, InterruptedException {
        if (!Waits.until(READY_LIMIT, () -> check.holds() && whyNotReady(sourceEpoch) == null)) {
            throw new CliException(ExitCode.UNHEALTHY, "Quorate is not ready: " + whyNotReady(sourceEpoch));
        }
    }

    private @Nullable String whyNotReady(long sourceEpoch) {
        for (MemberReport report : admin.poll()) {
            MemberStatus status = report.status();
            if (status == null) {
                return describeSilence(report);
            }
            MigrationStatus migration = status.migration();
            if (!status.isServing() || migration.attempt() != attempt) {
                return "member " + status.id() + " is not in sync";
            } else if (status.epoch() <= sourceEpoch) {
                return "member " + status.id() + " is not yet in an epoch above ZooKeeper's";
            }
        }
        return null;
    }

    private MigrationStatus send(MigrationRequest request) throws InterruptedException {
        return Objects.requireNonNull(send(request, "", RETRY_LIMIT));
    }

    /** Returns null if the request is refused with this code. */
    private @Nullable MigrationStatus send(MigrationRequest request, String expectedRefusal, Duration limit)
            throws InterruptedException {
        long startNs = System.nanoTime();
        while (true) {
            Endpoint member = members.get(current);
            CompletableFuture<MigrationStatus> response = admin.client().migrate(member.uri(), admin.token(), request);
            String problem;
            try {
                return response.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                problem = "no response";
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RequestRefusedException refused && refused.status() < FIRST_SERVER_ERROR) {
                    String code =
                            refused.status() == CONFLICT ? refused.response().code() : null;
                    if (expectedRefusal.equals(code)) {
                        return null;
                    } else if ("Superseded".equals(code) || "AlreadyImported".equals(code)) {
                        throw new SupersededException();
                    }
                    return Admin.change(member, response); // throws with the explanation
                }
                problem = CliException.describe(e);
            }
            if (System.nanoTime() - startNs > limit.toNanos()) {
                throw new CliException(
                        ExitCode.UNREACHABLE,
                        "Quorate has not accepted a write for " + limit.toSeconds() + " s. " + member.name() + ": "
                                + problem);
            }
            current = (current + 1) % members.size();
            Waits.pause();
        }
    }
}
