package dev.quorate.cli.connect;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.OldReleaseException;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Platform;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The CLI's access to the admin ports of an ensemble. It discovers the members, polls their status, and turns failed
 * requests into error messages and exit codes.
 */
public final class Admin implements AutoCloseable {
    /** Longer than the 30 seconds after which a member itself reports that a command has no result. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(35);

    /** No ensemble has more, and each may cost a connection. */
    private static final int MAX_MEMBERS = 500;

    private final List<Endpoint> endpoints;
    private final boolean discover;
    private final Supplier<String> token;
    private final Duration timeout;
    private final AdminClient client;

    /** The member that last responded at each endpoint. A later poll finds it even if the given endpoints are down. */
    private final Map<Endpoint, Integer> lastResponders = new ConcurrentHashMap<>();

    private volatile Duration statusTimeout;
    private volatile @Nullable Duration readTimeout;

    /** A member that responded. */
    public record Member(Endpoint endpoint, MemberStatus status) {}

    /**
     * @param discover whether to look for further members on the hosts of their {@code server.N} lines
     * @param token called only by commands that need the token
     */
    public Admin(
            List<Endpoint> endpoints, boolean discover, Supplier<String> token, @Nullable Tls tls, Duration timeout) {
        this.endpoints = endpoints;
        this.discover = discover;
        this.token = token;
        SSLContext sslContext = tls == null ? null : tls.adminContext();
        this.timeout = timeout;
        this.statusTimeout = timeout;
        this.client = sslContext == null
                ? new AdminClient(timeout, timeout.plus(COMMAND_TIMEOUT))
                : new AdminClient(timeout, timeout.plus(COMMAND_TIMEOUT), sslContext);
    }

    public AdminClient client() {
        return client;
    }

    public String token() {
        return token.get();
    }

    public Duration timeout() {
        return timeout;
    }

    /**
     * Shortens the wait for a status, and for a {@link #limited} request, so that a member that hangs does not hold up a
     * live view of the others.
     */
    public void limitWaits(Duration limit) {
        statusTimeout = limit;
        readTimeout = limit;
    }

    /** Applies {@link #limitWaits} to a request that changes nothing, and on which a member works for a known time. */
    public <T> CompletableFuture<T> limited(CompletableFuture<T> response, Duration work) {
        Duration limit = readTimeout;
        return limit == null ? response : response.orTimeout(limit.plus(work).toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Asks all members for their status at once. The result is ordered by id, and includes every configured member. */
    public List<MemberReport> poll() {
        var reports = new ArrayList<>(ask(Stream.concat(endpoints.stream(), lastResponders.keySet().stream())
                .distinct()
                .toList()));
        Member newest = responding(reports).stream()
                .max(Comparator.comparingLong(member -> member.status().configVersion()))
                .orElse(null);
        if (newest != null) {
            dropRemoved(newest.status(), reports);
            addMissing(newest, reports);
        }
        responding(reports)
                .forEach(member ->
                        lastResponders.put(member.endpoint(), member.status().id()));
        reports.sort(Comparator.comparing(MemberReport::id, Comparator.nullsLast(Comparator.naturalOrder())));
        return reports;
    }

    /** Forgets the discovered members that have left the configuration. */
    private void dropRemoved(MemberStatus newest, List<MemberReport> reports) {
        Set<Integer> ids =
                newest.members().stream().map(MemberStatus.Member::id).collect(Collectors.toSet());
        lastResponders.values().retainAll(ids);
        reports.removeIf(report -> !endpoints.contains(report.endpoint()) && !ids.contains(report.id()));
    }

    /** Returns the members that respond, ordered by id. It fails if none does, or if they are not one ensemble. */
    public List<Member> members() {
        List<MemberReport> reports = poll();
        requireResponse(reports);
        List<Member> members = responding(reports);
        Set<String> clusters = clusterIds(members);
        if (clusters.size() > 1) {
            throw CliException.usage("The endpoints belong to different ensembles, with the cluster ids " + clusters);
        }
        return members;
    }

    /** Returns the cluster ids of the members that have one. */
    public static Set<String> clusterIds(List<Member> members) {
        return members.stream()
                .map(member -> member.status().clusterId())
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the status of one member, or null if it does not respond. */
    public @Nullable MemberStatus statusOrNull(Endpoint endpoint) {
        return ask(endpoint).join().status();
    }

    /** Returns the members that are part of a quorum, the leader first. It fails if there is none. */
    public List<Member> serving() {
        return serving("");
    }

    /** @param alternative ends the message of the failure */
    public List<Member> serving(String alternative) {
        List<Member> serving = members().stream()
                .filter(member -> member.status().isServing())
                .sorted(Comparator.comparing(member -> member.status().role() != MemberStatus.Role.LEADER))
                .toList();
        if (serving.isEmpty()) {
            throw new CliException(ExitCode.UNREACHABLE, noQuorum() + alternative);
        }
        return serving;
    }

    /** Returns the problem of an ensemble without a quorum, and the next step. */
    public String noQuorum() {
        return Health.noQuorum(platform()).withNextStep();
    }

    /** Only the plugin knows all endpoints without discovering them. */
    public Platform platform() {
        return discover ? Platform.HOSTS : Platform.KUBERNETES;
    }

    /** Fails unless at least one member has responded. */
    public static void requireResponse(List<MemberReport> reports) {
        if (responding(reports).isEmpty()) {
            boolean given = reports.stream()
                    .anyMatch(
                            report -> Objects.requireNonNull(report.endpoint()).isAddress());
            // A member that misses a certificate may just reset the connection, so the error cannot tell.
            boolean usesTls = reports.stream()
                    .anyMatch(report -> "https"
                            .equals(Objects.requireNonNull(report.endpoint())
                                    .uri()
                                    .getScheme()));
            boolean needsTls = reports.stream()
                    .anyMatch(report -> String.valueOf(report.error()).contains("needs HTTPS"));
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "No member responds on its admin port: "
                            + reports.stream()
                                    .map(report -> Objects.requireNonNull(report.endpoint())
                                                    .name() + " (" + report.error() + ")")
                                    .collect(Collectors.joining(", "))
                            + (given && needsTls ? ". Name the members' CA with --cacert or --admin-cacert" : "")
                            + ". Check that the members run"
                            + (given ? ", and that --endpoints or QUORATE_ENDPOINTS names their admin ports" : "")
                            + (given && usesTls ? ". If they set admin.needClientAuth, check --cert and --key" : ""));
        }
    }

    /** Returns the members that have responded. */
    public static List<Member> responding(List<MemberReport> reports) {
        var members = new ArrayList<Member>();
        for (var report : reports) {
            if (report.endpoint() != null && report.status() != null) {
                members.add(new Member(report.endpoint(), report.status()));
            }
        }
        return members;
    }

    /**
     * Sends a request that changes nothing to all responding members at once, and returns the responses by member id.
     *
     * @param remarks receives a sentence for each member that is left out; if that is every member, the call fails
     */
    public static <T> SortedMap<Integer, T> readAll(
            List<MemberReport> reports, Function<Member, CompletableFuture<T>> request, List<String> remarks) {
        requireResponse(reports);
        reports.stream()
                .filter(report -> report.id() != null && report.status() == null)
                .forEach(report -> remarks.add("Member " + report.id() + " is not counted: " + report.error()));
        var pending = new LinkedHashMap<Member, CompletableFuture<T>>();
        responding(reports).forEach(member -> pending.put(member, request.apply(member)));
        var responses = new TreeMap<Integer, T>();
        var failures = new ArrayList<CliException>();
        pending.forEach((member, response) -> {
            try {
                responses.put(member.status().id(), read(member.endpoint(), response));
            } catch (CliException e) {
                failures.add(e);
                remarks.add("Member " + member.status().id() + " is not counted: " + e.getMessage());
            }
        });
        if (responses.isEmpty()) {
            throw failures.getFirst();
        }
        return responses;
    }

    /** Waits for the response to a request that changes nothing. */
    public static <T> T read(Endpoint endpoint, CompletableFuture<T> response) {
        return await(endpoint, response, false);
    }

    /** Waits for the response to a command, which may take effect even if no response arrives. */
    public static <T> T change(Endpoint endpoint, CompletableFuture<T> response) {
        return await(endpoint, response, true);
    }

    private static <T> T await(Endpoint endpoint, CompletableFuture<T> response, boolean changes) {
        try {
            return response.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RequestRefusedException refused) {
                if (refused.status() == 404) {
                    throw new CliException(
                            ExitCode.CONFLICT, endpoint.name() + " runs a release without this command: upgrade it", e);
                }
                if (refused.status() == 401) {
                    throw new CliException(
                            ExitCode.DENIED,
                            endpoint.name()
                                    + " got a wrong admin token. --token-file or QUORATE_TOKEN, or on Kubernetes"
                                    + " the Ensemble's Secret, must hold the token in the member's quorate.adminTokenFile",
                            e);
                }
                String code = refused.response().code();
                throw new CliException(
                        exitCode(refused.status()),
                        endpoint.name() + " responded: " + refused.response().error()
                                + (code == null ? "" : " (" + code + ")"),
                        e);
            }
            boolean sent = changes && !(e.getCause() instanceof ConnectException);
            throw new CliException(
                    sent ? ExitCode.OUTCOME_UNKNOWN : ExitCode.UNREACHABLE,
                    "No response from " + endpoint.name() + ": " + describe(e)
                            + (sent ? ". The command may still take effect" : ""),
                    e);
        }
    }

    /** Returns the exit code for an HTTP status other than 2xx. */
    public static ExitCode exitCode(int httpStatus) {
        return switch (httpStatus) {
            case 400 -> ExitCode.USAGE;
            case 401, 403 -> ExitCode.DENIED;
            case 409 -> ExitCode.CONFLICT;
            case 503 -> ExitCode.UNREACHABLE;
            case 504 -> ExitCode.OUTCOME_UNKNOWN;
            default -> ExitCode.FAILED;
        };
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof MalformedBodyException
                || (cause instanceof RequestRefusedException refused && refused.status() == 404)) {
            return "not the admin port of a Quorate member";
        }
        if (cause instanceof OldReleaseException old) {
            return old.getMessage();
        }
        if (failure instanceof TimeoutException || cause instanceof TimeoutException) {
            return "request timed out";
        }
        String untrusted = UntrustedServers.reason(failure);
        if (untrusted != null) {
            return untrusted;
        }
        String description = CliException.describe(failure);
        return description.contains("header parser received no bytes")
                ? "closed without a response; check the port, and whether it needs TLS"
                : description;
    }

    /**
     * Returns one report for each endpoint. Several addresses of one member count once. It fails if a member's release
     * is too old, so that no command takes that member for down.
     */
    private List<MemberReport> ask(List<Endpoint> targets) {
        var tooOld = new ConcurrentSkipListSet<String>();
        var seen = new HashSet<String>();
        List<MemberReport> reports =
                targets.stream()
                        .map(target -> ask(target, tooOld::add).thenCompose(this::askByOwnName))
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .filter(report -> report.status() == null
                                || seen.add(report.id() + "/" + report.status().incarnation()))
                        .toList();
        if (!tooOld.isEmpty()) {
            throw new CliException(ExitCode.CONFLICT, tooOld.first());
        }
        return reports;
    }

    /** A guessed endpoint may be of another ensemble, so an old release there is only that report's error. */
    private CompletableFuture<MemberReport> ask(Endpoint endpoint) {
        return ask(endpoint, refusal -> {});
    }

    private CompletableFuture<MemberReport> ask(Endpoint endpoint, Consumer<String> onOldRelease) {
        return client.status(endpoint.uri())
                .orTimeout(statusTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync(
                        (status, failure) -> {
                            if (failure == null) {
                                return new MemberReport(status.id(), endpoint, status, null);
                            }
                            if (failure.getCause() instanceof OldReleaseException old) {
                                onOldRelease.accept(old.getMessage());
                            }
                            return new MemberReport(
                                    lastResponders.get(endpoint), endpoint, null, diagnose(endpoint, failure));
                        },
                        Thread::startVirtualThread);
    }

    /** A headless Service, such as zk-members for zk-1.zk-members, may lead to another member with each connection. */
    private CompletableFuture<MemberReport> askByOwnName(MemberReport report) {
        MemberStatus status = report.status();
        Endpoint given = report.endpoint();
        if (!discover || status == null || given == null) {
            return CompletableFuture.completedFuture(report);
        }
        Pattern belowGiven =
                Pattern.compile("[^.]+\\." + Pattern.quote(given.uri().getHost()) + "[.:]");
        return status.members().stream()
                .filter(member -> member.id() == status.id()
                        && belowGiven.matcher(member.address()).lookingAt())
                .findFirst()
                .map(member -> guessEndpoint(member.address(), given.uri()))
                .map(own -> ask(own).thenApply(again ->
                        again.status() != null && again.status().incarnation().equals(status.incarnation())
                                ? again
                                : report))
                .orElseGet(() -> CompletableFuture.completedFuture(report));
    }

    /** Probes a port that has accepted the connection, but does not speak HTTP. */
    private String diagnose(Endpoint endpoint, Throwable failure) {
        Throwable cause = failure.getCause();
        boolean accepted = cause instanceof IOException
                && !(cause instanceof ConnectException || cause instanceof HttpTimeoutException);
        if (discover && accepted && UntrustedServers.reason(failure) == null) {
            URI uri = endpoint.uri();
            PortProbe.Kind kind =
                    PortProbe.of(uri.getHost(), uri.getPort(), null).kind();
            if (kind == PortProbe.Kind.CLIENT_PORT) {
                return "this is a client port; use the admin port, 8080 by default";
            } else if (kind == PortProbe.Kind.UNKNOWN) {
                return describe(failure) + "; is this the admin port, 8080 by default?";
            }
        }
        return describe(failure);
    }

    /** Adds a report for each member of the configuration that has not responded yet. */
    private void addMissing(Member source, List<MemberReport> reports) {
        var lookups = new ArrayList<CompletableFuture<MemberReport>>();
        for (var member : source.status().members().stream().limit(MAX_MEMBERS).toList()) {
            if (reports.stream().noneMatch(report -> Objects.equals(report.id(), member.id()))) {
                var listed = listedAddress(member, reports);
                lookups.add(lookUp(member, source, reports)
                        .thenCompose(report -> report.status() != null || listed == null
                                ? CompletableFuture.completedFuture(report)
                                : askAt(member.id(), listed, source).thenApply(found -> found.orElse(report))));
            }
        }
        lookups.forEach(lookup -> reports.add(lookup.join()));
    }

    /** A member that has moved, or has no address yet, may be where another member's config file lists it. */
    private static @Nullable String listedAddress(MemberStatus.Member member, List<MemberReport> reports) {
        return responding(reports).stream()
                .flatMap(other -> Stream.ofNullable(other.status().serverLines()))
                .filter(lines -> member.address().isEmpty() || lines.unapplied().contains(member.id()))
                .flatMap(lines -> lines.listed().stream())
                .filter(line -> line.id() == member.id())
                .map(MemberStatus.ServerLines.Line::address)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the report of a member if it responds on the host of this address.
     *
     * @param known supplies the cluster id and the admin port
     */
    public CompletableFuture<Optional<MemberReport>> askAt(int id, String address, Member known) {
        Endpoint guess = guessEndpoint(address, known.endpoint().uri());
        return guess == null || !discover
                ? CompletableFuture.completedFuture(Optional.empty())
                : ask(guess)
                        .thenApply(report -> report.status() != null
                                        && report.status().id() == id
                                        && report.status()
                                                .clusterId()
                                                .equals(known.status().clusterId())
                                ? Optional.of(report)
                                : Optional.empty());
    }

    /** If an endpoint on the member's host has already failed, its report is taken out of {@code reports}. */
    private CompletableFuture<MemberReport> lookUp(
            MemberStatus.Member member, Member source, List<MemberReport> reports) {
        var unknown = new MemberReport(
                member.id(), null, null, discover ? "no endpoint responds as this member" : "its Pod is not running");
        Endpoint guess = guessEndpoint(member.address(), source.endpoint().uri());
        if (guess == null) {
            return CompletableFuture.completedFuture(unknown);
        }
        for (var report : reports) {
            Endpoint tried = report.endpoint();
            boolean isPod = tried != null && !discover && guess.name().startsWith(tried.name() + ".");
            if (report.id() == null && (isPod || guess.equals(tried))) {
                reports.remove(report);
                return CompletableFuture.completedFuture(new MemberReport(member.id(), tried, null, report.error()));
            }
        }
        if (!discover) {
            return CompletableFuture.completedFuture(unknown);
        }
        return ask(guess).thenApply(report -> {
            MemberStatus status = report.status();
            if (status == null) {
                return new MemberReport(member.id(), guess, null, report.error());
            }
            boolean sameCluster = status.clusterId().isEmpty()
                    || status.clusterId().equals(source.status().clusterId());
            return status.id() == member.id() && sameCluster ? report : unknown;
        });
    }

    /** The configuration has no admin ports, so this assumes that all members use the same one. */
    private static @Nullable Endpoint guessEndpoint(String address, URI known) {
        Matcher host = Pattern.compile("(\\[[0-9a-fA-F:.]+]|[-A-Za-z0-9.]+):").matcher(address);
        Endpoint guess = host.lookingAt() ? Endpoint.of(known.getScheme(), host.group(1), known.getPort()) : null;
        return guess == null || guess.uri().getHost() == null ? null : guess;
    }

    @Override
    public void close() {
        client.close();
    }
}
