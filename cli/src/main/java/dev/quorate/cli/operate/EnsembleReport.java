package dev.quorate.cli.operate;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Lag;
import dev.quorate.admin.diagnosis.Observation;
import dev.quorate.admin.diagnosis.Platform;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.admin.diagnosis.Tolerance;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of all members at one moment, and what is wrong with it. This record is the JSON of {@code status}.
 *
 * @param healthy whether {@code problems} is empty
 * @param problems the sentences of the findings for which {@code status} exits with 8
 * @param findings all problems, including warnings
 * @param tolerance null unless a quorum is known to serve
 */
public record EnsembleReport(
        boolean healthy,
        List<Row> members,
        List<String> problems,
        List<Problem> findings,
        @Nullable Tolerance tolerance,
        @JsonIgnore Platform platform) {
    private static final Comparator<Problem> LINE_ORDER = Comparator.comparingLong(EnsembleReport::position);

    /** Returns the report of a tool that could not ask the members. */
    public static EnsembleReport ofFailure(String message, Platform platform) {
        return new EnsembleReport(false, List.of(), List.of(message), List.of(), null, platform);
    }

    /**
     * One member.
     *
     * @param lag the transactions that it has not acknowledged, or null if no leader reports on it
     * @param digest {@code match}, {@code mismatch} or {@code unknown}
     * @param status the member's {@code /v1/status}, or null with an {@code error}
     * @param silence what is known without a status; otherwise null
     */
    public record Row(
            @Nullable Integer id,
            @Nullable String endpoint,
            @Nullable Long lag,
            String digest,
            @Nullable String error,
            @Nullable MemberStatus status,
            @JsonIgnore Observation.@Nullable Silence silence) {
        /** Returns false if its admin port is unknown, and nothing shows that it is down. */
        public boolean wasAsked() {
            return silence == null || silence.asked();
        }
    }

    /** Asks all members. It fails if none responds. */
    public static EnsembleReport fetch(Admin admin) {
        List<MemberReport> reports = admin.poll();
        Admin.requireResponse(reports);
        return diagnose(admin, reports);
    }

    /** Finds the problems in the result of a poll. */
    public static EnsembleReport diagnose(Admin admin, List<MemberReport> reports) {
        return diagnose(admin, reports, Map.of());
    }

    /** @param lags by member id, for a caller that has polled before */
    public static EnsembleReport diagnose(Admin admin, List<MemberReport> reports, Map<Integer, Lag> lags) {
        List<Admin.Member> responding = Admin.responding(reports);
        boolean oneCluster = Admin.clusterIds(responding).size() <= 1;
        var digests = DigestComparison.of(admin, oneCluster ? responding : List.of());
        MemberStatus leader = leader(responding);
        var observations = new Observations(reports, leader, admin.platform());
        var rows = new ArrayList<Row>();
        var observed = new ArrayList<Observation>();
        for (MemberReport report : reports) {
            var digest = report.id() == null
                    ? DigestComparison.Result.UNKNOWN
                    : digests.getOrDefault(report.id(), DigestComparison.Result.UNKNOWN);
            rows.add(new Row(
                    report.id(),
                    report.endpoint() == null ? null : report.endpoint().name(),
                    leader == null ? null : lag(leader, report.id()),
                    digest.name().toLowerCase(Locale.ROOT),
                    report.error(),
                    report.status(),
                    report.status() == null ? observations.silence(report) : null));
        }
        for (MemberReport report : Observations.withoutDuplicates(reports)) {
            Integer id = report.id();
            boolean differs = id != null && digests.get(id) == DigestComparison.Result.MISMATCH;
            observed.add(observations.of(report, differs, id == null ? null : lags.get(id)));
        }
        Health health = Health.of(observed, admin.platform());
        List<String> failures = health.problems().stream()
                .filter(Problem::failsStatus)
                .sorted(LINE_ORDER)
                .map(EnsembleReport::line)
                .toList();
        return new EnsembleReport(
                failures.isEmpty(), rows, failures, health.problems(), health.tolerance(), admin.platform());
    }

    /** The released order: the ensemble, each member by its id, and the endpoints without an id. Warnings come last. */
    private static long position(Problem problem) {
        if (!problem.failsStatus()) {
            return Long.MAX_VALUE;
        }
        if (problem.member() != null) {
            return problem.member();
        }
        return problem.code() == Problem.Code.MemberUnreachable ? Integer.MAX_VALUE : Integer.MIN_VALUE;
    }

    private static String line(Problem problem) {
        return hasStepInLine(problem) ? problem.withNextStep() : problem.message();
    }

    /** These lines were released with their next step. */
    private static boolean hasStepInLine(Problem problem) {
        return problem.code() == Problem.Code.NoQuorum || problem.code() == Problem.Code.ClosedToClients;
    }

    /** Returns the status of the serving leader with the highest epoch, or null if none has responded. */
    public static @Nullable MemberStatus leader(List<Admin.Member> responding) {
        return responding.stream()
                .map(Admin.Member::status)
                .filter(status -> status.role() == MemberStatus.Role.LEADER && status.isServing())
                .max(Comparator.comparingLong(MemberStatus::epoch))
                .orElse(null);
    }

    private static @Nullable Long lag(MemberStatus leader, @Nullable Integer id) {
        if (Objects.equals(id, leader.id())) {
            return 0L;
        }
        return leader.learners().stream()
                .filter(learner -> Objects.equals(id, learner.id()))
                .map(MemberStatus.Learner::lag)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String heapUse(MemberStatus.Heap heap) {
        return heap.maxBytes() <= 0
                ? null
                : 100 * heap.usedBytes() / heap.maxBytes() + "% of " + Units.bytes(heap.maxBytes());
    }

    /** Prints the table of members and the problems. */
    public void print(Terminal terminal) {
        var headers = new ArrayList<>(List.of(
                "ID", "ENDPOINT", "ROLE", "ZXID", "LAG", "DIGEST", "CLIENTS", "ZNODES", "TREE", "HEAP", "DISK FREE"));
        boolean hasZones = members.stream().anyMatch(row -> Observations.zone(row.status()) != null);
        if (hasZones) {
            headers.add("ZONE");
        }
        var table = new Table(headers.toArray(String[]::new));
        for (Row row : members) {
            MemberStatus status = row.status();
            if (status == null) {
                table.row(row.id(), row.endpoint(), row.wasAsked() ? "unreachable" : "unknown");
                continue;
            }
            @Nullable
            Object[] cells = {
                row.id(),
                row.endpoint(),
                status.role().name().toLowerCase(Locale.ROOT),
                Units.hex(status.appliedZxid()),
                row.lag(),
                row.digest().equals("unknown") ? null : row.digest(),
                status.connections(),
                status.znodes(),
                Units.bytes(status.treeSize().bytes()),
                heapUse(status.heap()),
                Units.bytes(status.diskUsableBytes()),
                Observations.zone(status)
            };
            table.row(Arrays.copyOf(cells, headers.size()));
        }
        terminal.print(table);
        printFindings(terminal);
    }

    /** Scripts read standard output, so warnings, next steps and the tolerance go to standard error. */
    private void printFindings(Terminal terminal) {
        if (!healthy) {
            terminal.println("");
        }
        terminal.flush();
        if (healthy) {
            terminal.note("");
        }
        for (Problem problem : findings.stream().sorted(LINE_ORDER).toList()) {
            if (problem.failsStatus()) {
                terminal.println(line(problem));
                terminal.flush();
            } else {
                terminal.note("Warning: " + problem.message());
            }
            terminal.note("  " + problem.code() + (hasStepInLine(problem) ? "" : ": " + problem.nextStep()));
        }
        if (tolerance != null) {
            terminal.note(tolerance.sentence(platform));
        }
    }
}
