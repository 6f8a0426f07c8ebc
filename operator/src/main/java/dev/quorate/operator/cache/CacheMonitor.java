package dev.quorate.operator.cache;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.Operator;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the operator if a cache no longer follows the API server although its connection is alive. It acts only on a
 * successful read that contradicts a cache, never on a call that is late or fails. No reconciliation waits for it.
 *
 * <ol>
 *   <li>Every 20 s it reads etcd's revision, with one call for each kind. A healthy watch soon reports that revision in
 *       an event or a bookmark. Bookmarks are not guaranteed, so a cache that does not is only compared with a list.
 *   <li>If that list, or the response to any other call, differs from a cache that then stays unchanged for 25 s, the
 *       object is read again. If it still differs, that cache is stale.
 *   <li>A cache that is ahead of etcd shows that etcd was restored. All that the operator remembers is then wrong.
 * </ol>
 */
public final class CacheMonitor implements AutoCloseable {
    /** With {@link #CONFIRM_PERIOD_MS}, it leaves 15 of 45 seconds for the restart. */
    static final long MAX_LAG_MS = 25_000;

    /**
     * A watch gets a bookmark every minute, which starts again when fabric8 reopens it. With the other times, this stays
     * below three minutes.
     */
    static final long BOOKMARK_WAIT_MS = 120_000;

    static final long REVISION_PERIOD_MS = 20_000;

    private static final long CONFIRM_PERIOD_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger(CacheMonitor.class);

    /** A revision that a cache has yet to reach. */
    private record Target(long revision, long sinceMs) {}

    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    /** One thread for each of the two checks, so that slow lists delay no confirmation. */
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(
            2, Thread.ofPlatform().daemon().name("cache-monitor-", 1).factory());

    private final Operator framework;
    private final Collection<SharedIndexInformer<?>> informers;
    private final MetadataReader reader;
    private final Discrepancies discrepancies;
    private final Consumer<String> onStale;
    private final Consumer<Throwable> onRestartNeeded;
    private final Map<WatchedCache, Target> targets = new HashMap<>();
    private final Map<WatchedCache, Long> previousRevisions = new HashMap<>();
    private int round;

    /**
     * @param informers the running informers of the framework; thread-safe
     * @param discrepancies must see the responses of the operator's client
     * @param onStale gets the kind of a stale cache
     */
    public CacheMonitor(
            Operator framework,
            Collection<SharedIndexInformer<?>> informers,
            KubernetesClient client,
            Discrepancies discrepancies,
            Consumer<String> onStale,
            Consumer<Throwable> onRestartNeeded) {
        this.framework = framework;
        this.informers = informers;
        this.reader = new MetadataReader(client);
        this.discrepancies = discrepancies;
        this.onStale = onStale;
        this.onRestartNeeded = onRestartNeeded;
    }

    /** The framework must have started. */
    public CacheMonitor start() {
        schedule(this::checkRevisions, REVISION_PERIOD_MS);
        schedule(this::confirmDiscrepancies, CONFIRM_PERIOD_MS);
        return this;
    }

    private void schedule(Check check, long periodMs) {
        var unused = timer.scheduleWithFixedDelay(() -> attempt(check), 0, periodMs, TimeUnit.MILLISECONDS);
    }

    private void attempt(Check check) {
        try {
            check.run();
        } catch (IOException e) {
            LOG.debug("Failed to check a cache, trying again later", e);
        } catch (RuntimeException e) {
            if (!timer.isShutdown()) {
                LOG.warn("Failed to check a cache, trying again later", e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void checkRevisions() {
        round++;
        WatchedCache.of(framework, informers).stream()
                .collect(Collectors.groupingBy(WatchedCache::kind, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(sameKind -> attempt(() -> checkRevision(sameKind)));
    }

    /** Kinds may be stored in different etcd clusters. The namespaces take turns, because one may deny access. */
    private void checkRevision(List<WatchedCache> sameKind) throws IOException, InterruptedException {
        long stored = reader.revision(sameKind.get(round % sameKind.size()));
        for (WatchedCache cache : sameKind) {
            long revision = cache.revision();
            // The current revision alone may be ahead only because a change has followed the read.
            Long previous = previousRevisions.put(cache, revision);
            if (previous != null && Math.min(previous, revision) > stored) {
                onRestartNeeded.accept(new IllegalStateException("etcd was probably restored: it is at revision "
                        + stored + ", but the cache of " + cache + " is at " + revision));
                return;
            }
            Target target = targets.get(cache);
            boolean reached = target == null || revision >= target.revision();
            boolean overdue = target != null && discrepancies.nowMs() - target.sinceMs() >= BOOKMARK_WAIT_MS;
            if (reached || overdue) {
                targets.put(cache, new Target(stored, discrepancies.nowMs()));
            }
            if (overdue && !reached) {
                attempt(() -> compareWithList(cache));
            }
        }
    }

    private void compareWithList(WatchedCache cache) throws IOException, InterruptedException {
        LOG.debug("Comparing the cache of {} with a list, because its watch has not reported etcd's revision", cache);
        Map<String, String> expected = reader.expectedVersions(cache);
        cache.keys().forEach(key -> expected.putIfAbsent(key, WatchedCache.ABSENT));
        expected.forEach((key, version) -> discrepancies.compare(cache, key, version));
    }

    void confirmDiscrepancies() {
        discrepancies.setCaches(WatchedCache.of(framework, informers));
        discrepancies.olderThan(MAX_LAG_MS).stream()
                .collect(Collectors.groupingBy(Discrepancies.Entry::cache))
                .forEach((cache, entries) -> attempt(() -> confirm(cache, entries)));
    }

    private void confirm(WatchedCache cache, List<Discrepancies.Entry> entries)
            throws IOException, InterruptedException {
        for (Discrepancies.Entry entry : entries) {
            String expected = reader.expectedVersion(cache, entry.key());
            boolean unchanged = discrepancies.persists(entry);
            discrepancies.compare(cache, entry.key(), expected);
            if (unchanged && discrepancies.persists(entry)) {
                onStale.accept(HasMetadata.getKind(cache.kind()));
                onRestartNeeded.accept(
                        new IllegalStateException("The cache of " + cache + " has missed a change of " + entry.key()));
                return;
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
