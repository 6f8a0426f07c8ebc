package dev.quorate.cli.console;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.SessionsRequest;
import dev.quorate.admin.SessionsResponse;
import dev.quorate.admin.TopRequest;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.operate.LoadSample;
import dev.quorate.cli.operate.SlowRequests;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls of the Clients page. Each one merges the responses of the members that the {@link Monitor} last reached. */
final class ClientCalls {
    static final int PAGE_SIZE = 50;
    private static final int MAX_LOCKS = 100;
    private static final int MAX_UNCHECKED = 3;
    private static final int MAX_SLOW_REQUESTS = 200;
    private static final int BUSIEST = 8;
    private static final String TENANT = "tenant:";
    private static final Duration SAMPLE = Duration.ofSeconds(1);

    /** In the rankings, writing this much counts as one more operation. */
    private static final int BYTES_PER_OPERATION = 1024;

    /** A member may take this long to list very many sessions. */
    private static final Duration LISTING = Duration.ofSeconds(2);

    /** The interval at which the page asks again. */
    private static final Duration POLL = Duration.ofSeconds(3);

    private final Connections connections;
    private final Monitor monitor;
    private final Recent<Selection, Listing> lastListing = new Recent<>(POLL);

    /** The console's own reads wait for the samples, so that they do not lead the rankings. */
    private final ReadWriteLock sampling = new ReentrantReadWriteLock(true);

    private record Selection(String filter, Order order) {}

    /** @param fetchedFor the offset that was asked for */
    private record Listing(
            int fetchedFor,
            int total,
            List<SessionsResponse.Session> matches,
            List<Lock> locks,
            List<String> denied,
            List<String> unanswered,
            boolean partial,
            List<String> remarks) {}

    /**
     * @param filter keeps the sessions whose id, address, tenant, identity or ephemeral paths contain it, and the locks
     *     whose path does. {@code tenant:NAME} keeps only those of that tenant
     */
    record SessionQuery(String filter, Order order, int offset) {}

    /** The columns by which the sessions can be sorted, the largest first. */
    enum Order {
        NEWEST,
        EPHEMERALS,
        WATCHES,
        QUEUED
    }

    /** A session as other tables name it. The address is null if no responding member has its connection. */
    record Client(String sessionId, @Nullable String address, List<String> identities, String tenant, boolean own) {}

    record Row(
            Client client,
            int member,
            int timeoutMs,
            int ephemerals,
            int watches,
            int queuedRequests,
            List<String> ephemeralPaths,
            List<String> watchedPaths) {}

    /** @param client null if no listed session owns the znode */
    record Contender(String path, @Nullable Client client) {}

    /**
     * @param holders the first of {@code holding}
     * @param confirmed false if a holder that is not ephemeral may precede them, because the lock could not be read
     * @param waiters the first of {@code waiting}, in their order
     */
    record Lock(
            String path,
            List<Contender> holders,
            int holding,
            boolean confirmed,
            List<Contender> waiters,
            int waiting) {}

    /**
     * @param denied some of the znodes that the console had to read to be sure of the locks, and may not
     * @param unanswered some of those for which its session got no answer
     * @param partial whether a member's connections are left out, so that a session without one may have one
     */
    record Sessions(
            int total,
            int matches,
            int offset,
            int pageSize,
            List<Row> rows,
            List<Lock> locks,
            List<String> denied,
            List<String> unanswered,
            boolean partial,
            List<String> remarks) {}

    /**
     * @param clients those of the sample, by session id, unless their login is not known
     * @param disconnected the ids of those that their member no longer lists
     * @param partial whether a member is left out, or is not part of a quorum
     */
    record Load(
            LoadSample sample,
            Map<String, Client> clients,
            Set<String> disconnected,
            boolean partial,
            List<String> remarks) {}

    private record Fetched(Map<Long, SessionsResponse.Session> sessions, boolean partial) {}

    record Slow(SlowRequests slow, List<String> remarks) {}

    ClientCalls(Connections connections, Monitor monitor) {
        this.connections = connections;
        this.monitor = monitor;
    }

    /** Another page comes from the listing of the last poll. A repeated query is a poll, and fetches. */
    Sessions sessions(SessionQuery query) throws InterruptedException {
        var selection = new Selection(query.filter(), query.order());
        Listing listing = lastListing.get(selection);
        if (listing == null || listing.fetchedFor() == query.offset()) {
            listing = list(query);
            lastListing.put(selection, listing);
        }
        List<SessionsResponse.Session> matches = listing.matches();
        int wanted = Math.clamp(query.offset(), 0, Math.max(0, matches.size() - 1));
        int offset = wanted - wanted % PAGE_SIZE;
        return new Sessions(
                listing.total(),
                matches.size(),
                offset,
                PAGE_SIZE,
                matches.stream().skip(offset).limit(PAGE_SIZE).map(this::row).toList(),
                listing.locks(),
                listing.denied(),
                listing.unanswered(),
                listing.partial(),
                listing.remarks());
    }

    private Listing list(SessionQuery query) throws InterruptedException {
        var remarks = new ArrayList<String>();
        Fetched fetched = fetchAll(remarks);
        Map<Long, SessionsResponse.Session> sessions = fetched.sessions();
        String filter = query.filter().strip().toLowerCase(Locale.ROOT);
        List<SessionsResponse.Session> matches = sessions.values().stream()
                .filter(session -> matches(session, filter))
                .sorted(Comparator.comparingLong((SessionsResponse.Session session) -> rank(session, query.order()))
                        .reversed())
                .toList();
        if (sessions.values().stream()
                .anyMatch(each -> each.ephemerals() > each.ephemeralPaths().size())) {
            remarks.add(
                    "A session has more than " + Units.count(SessionsResponse.MAX_EPHEMERAL_PATHS, "ephemeral znode")
                            + ", so locks or their holders may be missing");
        }
        var recipes = new Locks(sessions.values());
        ChildNames semaphores = read(recipes.questions());
        List<Locks.Lock> locks = recipes.find(semaphores.byParent().keySet()).stream()
                .filter(lock -> lock.path().toLowerCase(Locale.ROOT).contains(filter)
                        || Stream.concat(lock.holders().stream(), lock.waiters().stream())
                                .anyMatch(each -> each.session() != null && isNamed(each.session(), filter)))
                .toList();
        if (locks.size() > MAX_LOCKS) {
            remarks.add("Of " + Units.count(locks.size(), "lock") + ", the " + MAX_LOCKS
                    + " with the most waiters are listed");
        }
        Set<String> doubtful = locks.stream()
                .limit(MAX_LOCKS)
                .filter(Locks::mayHaveUnlistedHolder)
                .map(Locks.Lock::path)
                .collect(Collectors.toSet());
        ChildNames queues = read(doubtful);
        return new Listing(
                query.offset(),
                sessions.size(),
                matches,
                locks.stream()
                        .limit(MAX_LOCKS)
                        .map(lock -> {
                            List<String> children = queues.byParent().get(lock.path());
                            return children == null
                                    ? lock(lock, !doubtful.contains(lock.path()))
                                    : lock(Locks.withChildren(lock, children), true);
                        })
                        .toList(),
                firstOf(semaphores.denied(), queues.denied()),
                firstOf(semaphores.unanswered(), queues.unanswered()),
                fetched.partial(),
                remarks);
    }

    private Lock lock(Locks.Lock lock, boolean confirmed) {
        return new Lock(
                lock.path(),
                contenders(lock.holders()),
                lock.holders().size(),
                confirmed,
                contenders(lock.waiters()),
                lock.waiters().size());
    }

    private static List<String> firstOf(Set<String> paths, Set<String> more) {
        return Stream.concat(paths.stream(), more.stream())
                .sorted()
                .limit(MAX_UNCHECKED)
                .toList();
    }

    private ChildNames read(Set<String> paths) throws InterruptedException {
        if (paths.isEmpty()) {
            return ChildNames.of(paths, null);
        }
        sampling.writeLock().lockInterruptibly();
        try {
            return ChildNames.of(paths, connections.zooKeeperIfOpen());
        } finally {
            sampling.writeLock().unlock();
        }
    }

    /**
     * Includes the sessions without a connection, and the ephemeral znodes. The newest member that responds lists those.
     * It fails if none does, because an empty list would say that no lock is held.
     */
    private Fetched fetchAll(List<String> remarks) throws InterruptedException {
        List<MemberReport> reports = monitor.reports();
        MemberStatus lister = newest(reports);
        Map<Integer, SessionsResponse> responses = fetch(reports, lister.id(), remarks);
        if (!responses.containsKey(lister.id())) {
            lister = newest(only(reports, responses.keySet()));
            responses.putAll(fetch(only(reports, Set.of(lister.id())), lister.id(), remarks));
        }
        if (!lister.isServing()) {
            remarks.add(
                    "Member " + lister.id() + " is not part of a quorum, so its sessions and locks may be outdated");
        }
        boolean partial =
                reports.stream().anyMatch(report -> report.id() != null && !responses.containsKey(report.id()))
                        || responses.values().stream().anyMatch(SessionsResponse::truncated);
        return new Fetched(merge(responses, remarks), partial);
    }

    private static MemberStatus newest(List<MemberReport> reports) {
        return Admin.responding(reports).stream()
                .map(Admin.Member::status)
                .max(Comparator.comparing(MemberStatus::isServing).thenComparingLong(MemberStatus::appliedZxid))
                .orElseThrow();
    }

    private static List<MemberReport> only(List<MemberReport> reports, Set<Integer> ids) {
        return reports.stream()
                .filter(report -> report.id() != null && ids.contains(report.id()))
                .toList();
    }

    /** @param lister the id of the member that lists all sessions, or null */
    private Map<Integer, SessionsResponse> fetch(
            List<MemberReport> reports, @Nullable Integer lister, List<String> remarks) {
        Admin admin = connections.admin();
        String token = admin.token();
        return Admin.readAll(
                reports,
                member -> {
                    var request = new SessionsRequest(
                            Objects.equals(lister, member.status().id()));
                    return admin.limited(
                            admin.client().sessions(member.endpoint().uri(), token, request), LISTING);
                },
                remarks);
    }

    private static Map<Long, SessionsResponse.Session> merge(
            Map<Integer, SessionsResponse> responses, List<String> remarks) {
        var sessions = new HashMap<Long, SessionsResponse.Session>();
        responses.forEach((id, response) -> {
            response.sessions().forEach(session -> sessions.merge(session.sessionId(), session, ClientCalls::join));
            if (response.truncated()) {
                remarks.add("Member " + id + " has listed only "
                        + Units.count(response.sessions().size(), "session"));
            }
        });
        return sessions;
    }

    private static SessionsResponse.Session join(SessionsResponse.Session a, SessionsResponse.Session b) {
        SessionsResponse.Session connected = a.connection() == null ? b : a;
        SessionsResponse.Session listed = a.ephemeralPaths().isEmpty() ? b : a;
        return new SessionsResponse.Session(
                a.sessionId(),
                connected.member(),
                a.timeoutMs(),
                listed.ephemeralPaths().isEmpty() ? 0 : listed.ephemerals(),
                listed.ephemeralPaths(),
                connected.connection());
    }

    private static boolean matches(SessionsResponse.Session session, String filter) {
        return isNamed(session, filter) || contains(session.ephemeralPaths().stream(), filter);
    }

    private static boolean isNamed(SessionsResponse.Session session, String filter) {
        SessionsResponse.Connection connection = session.connection();
        if (filter.startsWith(TENANT)) {
            return connection != null && connection.tenant().equalsIgnoreCase(filter.substring(TENANT.length()));
        }
        return Units.hex(session.sessionId()).contains(filter)
                || (connection != null
                        && contains(
                                Stream.concat(
                                        Stream.of(connection.address(), connection.tenant()),
                                        connection.identities().stream()),
                                filter));
    }

    private static boolean contains(Stream<String> texts, String filter) {
        return texts.anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(filter));
    }

    private static long rank(SessionsResponse.Session session, Order order) {
        SessionsResponse.Connection connection = session.connection();
        return switch (order) {
            case NEWEST -> session.sessionId();
            case EPHEMERALS -> session.ephemerals();
            case WATCHES -> connection == null ? 0 : connection.watches();
            case QUEUED -> connection == null ? 0 : connection.queuedRequests();
        };
    }

    private Row row(SessionsResponse.Session session) {
        SessionsResponse.Connection connection = Objects.requireNonNullElseGet(
                session.connection(), () -> new SessionsResponse.Connection("", List.of(), "", 0, 0, List.of()));
        return new Row(
                client(session),
                session.member(),
                session.timeoutMs(),
                session.ephemerals(),
                connection.watches(),
                connection.queuedRequests(),
                session.ephemeralPaths().stream()
                        .limit(SessionsResponse.MAX_WATCHED_PATHS)
                        .toList(),
                connection.watchedPaths());
    }

    private List<Contender> contenders(List<Locks.Contender> contenders) {
        return contenders.stream()
                .limit(PAGE_SIZE)
                .map(each -> new Contender(each.path(), each.session() == null ? null : client(each.session())))
                .toList();
    }

    private Client client(SessionsResponse.Session session) {
        SessionsResponse.Connection connection = session.connection();
        return new Client(
                Units.hex(session.sessionId()),
                connection == null ? null : connection.address(),
                connection == null ? List.of() : connection.identities(),
                connection == null ? "" : connection.tenant(),
                session.sessionId() == connections.sessionId());
    }

    Load load() throws InterruptedException {
        Admin admin = connections.admin();
        List<MemberReport> reports = monitor.reports();
        var remarks = new ArrayList<String>();
        LoadSample sample;
        sampling.readLock().lockInterruptibly();
        try {
            sample = heaviest(LoadSample.take(admin, admin.token(), reports, SAMPLE, TopRequest.MAX_LIMIT, remarks));
        } finally {
            sampling.readLock().unlock();
        }
        boolean partial = !remarks.isEmpty();
        Set<Integer> members =
                sample.clients().stream().map(LoadSample.ClientLoad::member).collect(Collectors.toSet());
        Map<Integer, SessionsResponse> listings = Map.of();
        try {
            if (!members.isEmpty()) {
                listings = fetch(only(reports, members), null, new ArrayList<>());
            }
        } catch (CliException e) {
            remarks.add("The busiest sessions could not be looked up: " + e.getMessage());
        }
        Map<Long, SessionsResponse.Session> connected = merge(listings, new ArrayList<>());
        var clients = new HashMap<String, Client>();
        var disconnected = new HashSet<String>();
        for (LoadSample.ClientLoad each : sample.clients()) {
            long id = Api.sessionId(each.sessionId());
            SessionsResponse.Session session = connected.get(id);
            SessionsResponse listing = listings.get(each.member());
            if (session != null) {
                clients.put(each.sessionId(), client(session));
            } else if (each.identities() != null) {
                String tenant = Objects.requireNonNullElse(each.tenant(), "");
                clients.put(
                        each.sessionId(),
                        new Client(each.sessionId(), each.address(), each.identities(), tenant, false));
            }
            if (session == null && listing != null && !listing.truncated()) {
                disconnected.add(each.sessionId());
            }
        }
        return new Load(sample, clients, disconnected, partial, remarks);
    }

    private static LoadSample heaviest(LoadSample all) {
        return new LoadSample(
                all.durationMs(),
                all.reads(),
                all.writes(),
                all.approximate(),
                heaviest(all.clients(), each -> weight(each.reads() + each.writes(), each.writtenBytes())),
                heaviest(all.paths(), each -> weight(each.reads() + each.writes(), each.writtenBytes())),
                List.of());
    }

    private static <T> List<T> heaviest(List<T> all, ToLongFunction<T> weight) {
        return all.stream()
                .sorted(Comparator.comparingLong(weight).reversed())
                .limit(BUSIEST)
                .toList();
    }

    private static long weight(long operations, long writtenBytes) {
        return operations + writtenBytes / BYTES_PER_OPERATION;
    }

    Slow slow() throws InterruptedException {
        Admin admin = connections.admin();
        List<MemberReport> reports = monitor.reports();
        var remarks = new ArrayList<String>();
        return new Slow(SlowRequests.fetch(admin, admin.token(), reports, MAX_SLOW_REQUESTS, remarks), remarks);
    }
}
