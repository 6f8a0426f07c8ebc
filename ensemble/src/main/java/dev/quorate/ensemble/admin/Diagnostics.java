package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.member.MemberInspector;
import dev.quorate.ensemble.member.history.SnapshotTaker;
import dev.quorate.ensemble.member.replica.DigestLog;
import dev.quorate.ensemble.metrics.ConnectionStats;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.TreeListings;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the member's connections, watches, settings and statistics, which {@link FourLetterWords} reports as text
 * and {@link CommandPages} as JSON. It runs each answer on its own thread, so that the answer may wait for the event
 * loop.
 */
public final class Diagnostics {
    static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";
    /** How ZooKeeper reports that {@code clientPortListenBacklog} is left to the server. */
    static final int DEFAULT_BACKLOG = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Diagnostics.class);
    private static final long DEFAULT_TRACE_MASK = 306;

    final ZooKeeperMetrics metrics;
    final ServerStats stats;
    final Listings listings;
    final String version;
    /** Only stored and reported: ZooKeeper's trace log does not exist here. */
    volatile long traceMask = DEFAULT_TRACE_MASK;

    private final LoopGateway loop;
    private final MemberInspector member;
    private final Supplier<SettingValues> settings;
    private final Supplier<Map<String, String>> conf;
    /** Long answers are built one at a time, which bounds their memory and their share of the loop. */
    private final ReentrantLock longAnswer = new ReentrantLock(true);

    /**
     * @param conf the current settings, in the order in which {@code conf} lists them
     * @param version the release in ZooKeeper's format: {@code 3.9.5-..., built on MM/dd/yyyy HH:mm UTC}
     */
    public Diagnostics(
            LoopGateway loop,
            MemberInspector member,
            ZooKeeperMetrics metrics,
            Supplier<SettingValues> settings,
            Supplier<Map<String, String>> conf,
            String version,
            MemoryBudget budget) {
        this.loop = loop;
        this.member = member;
        this.metrics = metrics;
        this.stats = new ServerStats(metrics);
        this.listings = new Listings(loop, member, budget.listingBytes());
        this.settings = settings;
        this.conf = conf;
        this.version = version;
    }

    /**
     * Builds an answer on a thread of its own, which may block. Exactly one of the consumers is called.
     *
     * @param isLong whether the answer grows with the number of clients or znodes
     * @param onError receives the reason why there is no answer
     */
    void answer(
            boolean isLong, Function<MemberView, String> render, Consumer<String> onAnswer, Consumer<String> onError) {
        Thread.ofVirtual().name("admin-answer").start(() -> {
            if (isLong) {
                longAnswer.lock();
            }
            try {
                onAnswer.accept(render.apply(loop.awaitView()));
            } catch (LoopGateway.NoResponseException stalled) {
                onError.accept(NOT_SERVING);
            } catch (Listings.TooLongException tooLong) {
                onError.accept(String.valueOf(tooLong.getMessage()));
            } catch (RuntimeException failure) {
                LOG.error("Failed to build an admin response", failure);
                onError.accept("The answer could not be built. The member's log has the cause.");
            } finally {
                if (isLong) {
                    longAnswer.unlock();
                }
            }
        });
    }

    SettingValues settings() {
        return settings.get();
    }

    Map<String, String> conf() {
        return conf.get();
    }

    Map<String, Object> monitor(MemberView view) {
        return MonitorValues.of(view, version, stats.read(view), metrics);
    }

    /** Returns the open client connections, oldest first. */
    List<ConnectionStats.Snapshot> connections() {
        return ConnectionStats.snapshots(metrics.clients().connections).stream()
                .sorted(Comparator.comparingLong(ConnectionStats.Snapshot::establishedMs))
                .toList();
    }

    /** With tenants each watch counts as a path, or a client could test whether another one watches a guessed path. */
    TreeListings.WatchSummary watchSummary() {
        return loop.await(() -> {
            TreeListings.WatchSummary all = member.tree().watchSummary();
            return member.tenants().isEmpty()
                    ? all
                    : new TreeListings.WatchSummary(all.sessions(), all.watches(), all.watches());
        });
    }

    List<DigestLog.Digest> digests() {
        return loop.await(member::digests);
    }

    SnapshotTaker.Latest latestSnapshot() {
        return loop.await(member::latestSnapshot);
    }

    long dataDirBytes() {
        return directoryBytes(settings().get(Settings.DATA_DIR));
    }

    long logDirBytes() {
        return directoryBytes(settings().get(Settings.DATA_LOG_DIR));
    }

    /** Groups elements by the time at which they expire, rounded up to a whole second. */
    static <T> Map<Long, List<T>> byExpiry(List<T> elements, ToLongFunction<T> expiresMs) {
        long secondMs = TimeUnit.SECONDS.toMillis(1);
        var bySecond = new HashMap<Long, List<T>>();
        for (T element : elements) {
            bySecond.computeIfAbsent(
                            Math.ceilDiv(expiresMs.applyAsLong(element), secondMs) * secondMs, _ -> new ArrayList<>())
                    .add(element);
        }
        return new TreeMap<>(bySecond);
    }

    /** Returns the members' server lines by id. A standalone server has none. */
    static Map<Integer, ServerLine> serverLines(MemberView view) {
        var lines = new LinkedHashMap<Integer, ServerLine>();
        for (var member : view.status().membership().configuration().members()) {
            if (!member.address().isEmpty()) {
                try {
                    lines.put(member.id(), ServerLine.parse(member.id(), member.address()));
                } catch (InvalidServerLineException invalid) {
                    throw new IllegalStateException("The configuration has an invalid address", invalid);
                }
            }
        }
        return lines;
    }

    private static long directoryBytes(Path directory) {
        var total = new SimpleFileVisitor<Path>() {
            long bytes;

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                bytes += attributes.size();
                return FileVisitResult.CONTINUE;
            }

            // Skips files that were purged meanwhile, and unreadable directories such as lost+found.
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException cause) {
                return FileVisitResult.CONTINUE;
            }
        };
        try {
            Files.walkFileTree(directory.toRealPath(), total);
        } catch (NoSuchFileException throwawayMember) {
            return 0;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return total.bytes;
    }
}
