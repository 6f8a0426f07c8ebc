package dev.quorate.cli.report;

import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Collects the files of a report concurrently. A part that fails or is late costs only itself. */
final class Parts implements AutoCloseable {
    /** No file of a member comes near this, unless the member misbehaves. */
    static final int MAX_FILE_CHARS = 8 << 20;

    static final int MAX_TOTAL_CHARS = 64 << 20;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Queue<Pending> pending = new ConcurrentLinkedQueue<>();
    private final Duration limit;
    private final long startNs = System.nanoTime();
    private final SortedMap<String, String> files = new TreeMap<>();
    private final SortedSet<String> missing = new TreeSet<>();
    private int totalChars;

    /** Fetches something, and passes it to {@link #put}. It may start further parts. */
    interface Part {
        void collect() throws IOException;
    }

    private record Pending(String what, Future<?> done) {}

    /** @param missing a sentence for each thing that is not in the files */
    record Collected(SortedMap<String, String> files, List<String> missing) {}

    Parts(Duration limit) {
        this.limit = limit;
    }

    /** @param what names the part if it fails */
    void start(String what, Part part) {
        pending.add(new Pending(what, threads.submit(() -> {
            part.collect();
            return null;
        })));
    }

    /** A file that is too large is left out whole, because a cut could hide a secret's start from the redactor. */
    synchronized void put(String name, String content) {
        if (content.length() > Math.min(MAX_FILE_CHARS, MAX_TOTAL_CHARS - totalChars)) {
            miss(name, "its " + Units.bytes(content.length()) + " exceed the limit of a file or of the report");
        } else {
            totalChars += content.length();
            files.put(name, content);
        }
    }

    synchronized void miss(String what, String why) {
        missing.add(what + ": " + why);
    }

    /** Waits for all parts, up to the limit. */
    Collected await() throws InterruptedException {
        for (Pending next = pending.poll(); next != null; next = pending.poll()) {
            try {
                next.done().get(limit.toNanos() - (System.nanoTime() - startNs), TimeUnit.NANOSECONDS);
            } catch (TimeoutException late) {
                miss(next.what(), "no result after " + limit.toMillis() + " ms");
            } catch (ExecutionException failed) {
                miss(next.what(), describe(Objects.requireNonNull(failed.getCause())));
            }
        }
        synchronized (this) {
            return new Collected(new TreeMap<>(files), List.copyOf(missing));
        }
    }

    private static String describe(Throwable failure) {
        return switch (failure) {
            case CliException expected -> expected.getMessage();
            case KubernetesClientException refused ->
                KubernetesErrors.explain(refused).getMessage();
            default -> CliException.describe(failure);
        };
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
