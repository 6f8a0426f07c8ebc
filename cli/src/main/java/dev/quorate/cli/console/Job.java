package dev.quorate.cli.console;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One call of the API. Its response is a line of JSON for each report of {@code progress}, and then one with the
 * {@code result} or the {@code error}. A browser cancels the call by closing the connection: the next report then
 * fails, which interrupts the work.
 */
final class Job implements Feedback {
    static final ObjectMapper JSON = JsonMapper.builder()
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private static final long REPORT_INTERVAL_MS = 200;

    private final AtomicLong done = new AtomicLong();
    private volatile Task task = new Task("", Progress.UNKNOWN, Progress.Unit.ITEMS);
    private volatile boolean cancelled;
    private volatile boolean stopRequested;

    /** The work of a call. */
    interface Work {
        Object run(Job job) throws Exception;
    }

    private record Task(String name, long total, Progress.Unit unit) {}

    private record Report(String task, long done, long total, Progress.Unit unit) {}

    void run(Work work, HttpExchange exchange, ExecutorService threads) throws IOException {
        var outcome = threads.submit(() -> work.run(this));
        try {
            exchange.getResponseHeaders().set("Content-Type", "application/x-ndjson");
            exchange.sendResponseHeaders(200, 0);
            OutputStream out = exchange.getResponseBody();
            while (true) {
                try {
                    writeLine(out, "result", outcome.get(REPORT_INTERVAL_MS, TimeUnit.MILLISECONDS));
                    return;
                } catch (TimeoutException running) {
                    Task now = task;
                    writeLine(out, "progress", new Report(now.name(), done.get(), now.total(), now.unit()));
                } catch (ExecutionException failed) {
                    writeLine(out, "error", Failure.of(Objects.requireNonNull(failed.getCause())));
                    return;
                }
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            cancelled = true;
            outcome.cancel(true);
        }
    }

    private static void writeLine(OutputStream out, String kind, Object value) throws IOException {
        out.write(JSON.writeValueAsBytes(Map.of(kind, value)));
        out.write('\n');
        out.flush();
    }

    @Override
    public Progress progress(String name, long total, Progress.Unit unit) {
        stopIfCancelled();
        done.set(0);
        task = new Task(name, total, unit);
        return new Progress() {
            @Override
            public void advance(long amount) {
                done.addAndGet(amount);
            }

            @Override
            public void close() {}
        };
    }

    void requestStop() {
        stopRequested = true;
    }

    @Override
    public boolean isStopRequested() {
        return stopRequested;
    }

    /** A remark announces another attempt, whose progress shows it too. */
    @Override
    public void note(String line) {
        stopIfCancelled();
    }

    /** Work that takes the interruption for a member's failure would otherwise try the next member. */
    private void stopIfCancelled() {
        if (cancelled) {
            throw new CancellationException();
        }
    }
}
