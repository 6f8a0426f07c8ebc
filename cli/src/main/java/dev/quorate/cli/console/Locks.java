package dev.quorate.cli.console;

import dev.quorate.admin.SessionsResponse.Session;
import dev.quorate.cli.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the locks, semaphores and leader elections of Curator and kazoo among the ephemeral znodes. The server has
 * no notion of these, so this goes by the names that the recipes generate.
 *
 * <table>
 *   <caption>The znodes of a recipe at P. N is a sequence number.</caption>
 *   <tr><td>Curator's mutex, elections and read-write lock<td>{@code P/_c_ID-lock-N}, or with {@code latch-},
 *       {@code __READ__} or {@code __WRIT__}
 *   <tr><td>Curator's semaphore<td>{@code P/leases/_c_ID-lease-N}, and a mutex at {@code P/locks} for the waiters
 *   <tr><td>kazoo's locks and election<td>{@code P/ID__lock__N}, or with {@code __rlock__}
 *   <tr><td>kazoo's semaphore<td>{@code P/ID}, and a lock at {@code P-__lock__} for the waiters
 * </table>
 */
final class Locks {
    private static final String CURATOR_ID = "_c_(?:[-0-9a-f]{36}|[^-]+)-";
    private static final String SEQUENCE = "(?<sequence>\\d{10}|-\\d{9,10})";
    private static final Pattern CURATOR_LOCK =
            Pattern.compile("(?:" + CURATOR_ID + ")?(?:lock-|latch-|__WRIT__|(?<shared>__READ__))" + SEQUENCE);
    private static final Pattern CURATOR_LEASE = Pattern.compile(CURATOR_ID + "lease-" + SEQUENCE);
    private static final Pattern KAZOO_LOCK = Pattern.compile("\\w*(?:__lock__|(?<shared>__rlock__))" + SEQUENCE);
    private static final Pattern KAZOO_LEASE = Pattern.compile("[0-9a-f]{32}");
    private static final String KAZOO_WAITERS = "-__lock__";

    /** As the recipes sort. A reader has a writer's number if that writer also reads. */
    private static final Comparator<Contender> ORDER =
            Comparator.comparing(Contender::sequence).thenComparing(Contender::shared);

    /** Each of these is by the parent's path. */
    private final Map<String, List<Contender>> queues = new HashMap<>();

    private final Map<String, List<Contender>> curatorLeases = new HashMap<>();
    private final Map<String, List<Contender>> kazooLeases = new HashMap<>();

    /** @param waiters in the order in which they get the lock */
    record Lock(String path, List<Contender> holders, List<Contender> waiters) {}

    /** @param session null if no listed session owns the znode */
    record Contender(
            String path,
            String sequence,
            boolean shared,
            @Nullable Session session) {}

    Locks(Collection<Session> sessions) {
        for (Session session : sessions) {
            session.ephemeralPaths().forEach(path -> add(path, session));
        }
    }

    private void add(String path, Session session) {
        String name = ZnodePath.name(path);
        String parent = ZnodePath.parent(path);
        Matcher curator = CURATOR_LOCK.matcher(name);
        Matcher lock = curator.matches() ? curator : KAZOO_LOCK.matcher(name);
        Matcher lease = CURATOR_LEASE.matcher(name);
        if (lock.matches()) {
            at(queues, parent).add(contender(path, lock, session));
        } else if (lease.matches() && parent.endsWith("/leases")) {
            at(curatorLeases, parent).add(new Contender(path, lease.group("sequence"), false, session));
        } else if (KAZOO_LEASE.matcher(name).matches()) {
            at(kazooLeases, parent).add(new Contender(path, name, false, session));
        }
    }

    private static Contender contender(String path, Matcher lock, @Nullable Session session) {
        return new Contender(path, lock.group("sequence"), lock.group("shared") != null, session);
    }

    private static List<Contender> at(Map<String, List<Contender>> byParent, String parent) {
        return byParent.computeIfAbsent(parent, unused -> new ArrayList<>());
    }

    /**
     * Returns the paths whose existence decides what is a lock. The leases of kazoo's semaphore have the same names as
     * the parties of its double barrier.
     */
    Set<String> questions() {
        var paths = new HashSet<String>();
        kazooLeases.keySet().forEach(parent -> paths.add(parent + KAZOO_WAITERS));
        paths.removeAll(queues.keySet());
        return paths;
    }

    /**
     * Returns the locks, those with the most waiters first.
     *
     * @param existing those of the {@link #questions} that are known to exist
     */
    List<Lock> find(Set<String> existing) {
        var open = new HashMap<String, List<Contender>>();
        queues.forEach((parent, queue) -> open.put(parent, sorted(queue)));

        var locks = new ArrayList<Lock>();
        curatorLeases.forEach((parent, leases) -> {
            String path = ZnodePath.parent(parent);
            List<Contender> waiters = open.remove(ZnodePath.child(path, "locks"));
            locks.add(curatorSemaphore(path, sorted(leases), waiters == null ? List.of() : waiters));
        });
        kazooLeases.keySet().stream()
                .map(parent -> parent + KAZOO_WAITERS)
                .filter(existing::contains)
                .forEach(waiters -> open.putIfAbsent(waiters, List.of()));
        open.forEach((parent, queue) ->
                locks.add(parent.endsWith(KAZOO_WAITERS) ? kazooSemaphore(parent, queue) : lock(parent, queue)));
        locks.sort(
                Comparator.comparingInt((Lock lock) -> -lock.waiters().size()).thenComparing(Lock::path));
        return locks;
    }

    /** A lock of kazoo need not be ephemeral, so only the children of its path show who holds it. */
    static boolean mayHaveUnlistedHolder(Lock lock) {
        return lock.holders().stream()
                .anyMatch(holder -> ZnodePath.parent(holder.path()).equals(lock.path())
                        && KAZOO_LOCK.matcher(ZnodePath.name(holder.path())).matches());
    }

    /**
     * Adds the contenders that no listed session owns. Those behind the listed ones may just be newer than the list.
     */
    static Lock withChildren(Lock lock, List<String> children) {
        var queue = new ArrayList<>(lock.holders());
        queue.addAll(lock.waiters());
        Contender last = queue.getLast();
        Set<String> listed = queue.stream().map(Contender::path).collect(Collectors.toSet());
        for (String name : children) {
            String path = ZnodePath.child(lock.path(), name);
            Matcher kazoo = KAZOO_LOCK.matcher(name);
            if (!listed.contains(path) && kazoo.matches() && ORDER.compare(contender(path, kazoo, null), last) < 0) {
                queue.add(contender(path, kazoo, null));
            }
        }
        return lock(lock.path(), sorted(queue));
    }

    private static List<Contender> sorted(List<Contender> contenders) {
        return contenders.stream().sorted(ORDER).toList();
    }

    /** The lowest sequence number holds the lock. Readers share it with the readers right behind them. */
    private static Lock lock(String path, List<Contender> queue) {
        Contender first = queue.getFirst();
        int holders = (int) queue.stream()
                .takeWhile(
                        each -> first.shared() ? each.shared() : each.sequence().equals(first.sequence()))
                .count();
        return new Lock(path, queue.subList(0, first.shared() ? holders : 1), queue.subList(holders, queue.size()));
    }

    /** The first waiter has already created the last lease. It keeps the mutex until few enough leases remain. */
    private static Lock curatorSemaphore(String path, List<Contender> leases, List<Contender> waiters) {
        boolean pending = !waiters.isEmpty()
                && Objects.equals(waiters.getFirst().session(), leases.getLast().session());
        return new Lock(path, pending ? leases.subList(0, leases.size() - 1) : leases, waiters);
    }

    private Lock kazooSemaphore(String waitersPath, List<Contender> waiters) {
        String path = waitersPath.substring(0, waitersPath.length() - KAZOO_WAITERS.length());
        return new Lock(path, sorted(kazooLeases.getOrDefault(path, List.of())), waiters);
    }
}
