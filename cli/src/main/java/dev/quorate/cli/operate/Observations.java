package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Lag;
import dev.quorate.admin.diagnosis.Observation;
import dev.quorate.admin.diagnosis.Platform;
import dev.quorate.admin.diagnosis.Vitals;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns the reports of one poll into the input of the diagnosis. */
public final class Observations {
    private static final Pattern HOST = Pattern.compile("(\\[[^]]+]|[^:]+):");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127[.\\d]+|\\[::1]");

    private final Platform platform;
    private final List<MemberStatus.Member> configuration;
    private final List<MemberStatus.Learner> learners;
    private final boolean leaderResponds;
    private final boolean hasSilentEndpoint;

    /** The leaders that the members in sync follow. */
    private final Set<Integer> leaders;

    Observations(List<MemberReport> reports, @Nullable MemberStatus leader, Platform platform) {
        List<Admin.Member> responding = Admin.responding(reports);
        this.platform = platform;
        this.leaderResponds = leader != null;
        this.hasSilentEndpoint = reports.stream().anyMatch(report -> report.id() == null);
        this.leaders = responding.stream()
                .map(Admin.Member::status)
                .filter(MemberStatus::inSync)
                .map(MemberStatus::leader)
                .collect(Collectors.toSet());
        this.configuration = responding.stream()
                .map(Admin.Member::status)
                .max(Comparator.comparingLong(MemberStatus::configVersion))
                .map(MemberStatus::members)
                .orElse(List.of());
        this.learners = leader == null ? List.of() : leader.learners();
    }

    /**
     * Members that share a host have different admin ports, so a silent endpoint cannot be matched to its member. If
     * there are enough members without an endpoint, they get the endpoints' errors, and each failure is reported once.
     */
    public static List<MemberReport> withoutDuplicates(List<MemberReport> reports) {
        List<String> errors = reports.stream()
                .filter(report -> report.id() == null)
                .map(report -> Objects.requireNonNull(report.endpoint()).name() + ": " + report.error())
                .toList();
        if (errors.isEmpty()
                || errors.size()
                        > reports.stream()
                                .filter(report -> report.endpoint() == null)
                                .count()) {
            return reports;
        }
        String details = " (" + String.join(", ", errors) + ")";
        return reports.stream()
                .filter(report -> report.id() != null)
                .map(report -> report.endpoint() == null
                        ? new MemberReport(report.id(), null, null, report.error() + details)
                        : report)
                .toList();
    }

    Observation of(MemberReport report, boolean differsFromLeader, @Nullable Lag lag) {
        MemberStatus status = report.status();
        MemberStatus.Member configured = configuration.stream()
                .filter(member -> Objects.equals(report.id(), member.id()))
                .findFirst()
                .orElse(null);
        return new Observation(
                report.id(),
                report.id() == null ? Objects.requireNonNull(report.endpoint()).name() : "Member " + report.id(),
                configured != null && configured.role().equals(MemberStatus.Member.VOTER),
                (report.endpoint() != null && report.endpoint().terminating())
                        || (status != null && Boolean.TRUE.equals(status.shuttingDown())),
                node(report, configured),
                zone(status),
                status == null ? silence(report) : new Observation.Answer(Vitals.of(status), differsFromLeader, lag));
    }

    Observation.Silence silence(MemberReport report) {
        String error = String.valueOf(report.error());
        return wasAsked(report)
                ? new Observation.Silence(error, isLearnerInSync(report))
                : new Observation.Silence(error, isLearnerInSync(report) || leaders.contains(report.id()), false);
    }

    /** Members on one host have different admin ports, which no member knows. Only the leader knows which are down. */
    private boolean wasAsked(MemberReport report) {
        return platform != Platform.HOSTS
                || report.endpoint() != null
                || hasSilentEndpoint
                || (leaderResponds && !isLearnerInSync(report));
    }

    static @Nullable String zone(@Nullable MemberStatus status) {
        return status == null || status.zone().isEmpty() ? null : status.zone();
    }

    private boolean isLearnerInSync(MemberReport report) {
        return learners.stream().anyMatch(learner -> learner.inSync() && Objects.equals(report.id(), learner.id()));
    }

    /** Members on loopback addresses are a trial on one machine, whose user needs no warning of that. */
    private @Nullable String node(MemberReport report, MemberStatus.@Nullable Member configured) {
        if (platform == Platform.KUBERNETES) {
            return report.endpoint() == null ? null : report.endpoint().node();
        }
        Matcher host = HOST.matcher(configured == null ? "" : configured.address());
        return host.lookingAt() && !LOOPBACK.matcher(host.group(1)).matches() ? host.group(1) : null;
    }
}
