package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.wire.history.HistoryPiece;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.wire.history.HistorySource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets other threads export the snapshot and log of a running member, for example for a backup. An export is read in
 * chunks, each as one task of the log thread, between the appends. A failed read fails only its export, because the
 * member itself may not need those files.
 */
public final class HistoryExports {
    private static final int DISK_TIMEOUT_SECONDS = 60;

    private final WorkQueue work;
    private final HistoryReader reader;
    private final Supplier<StoredHistory> current;

    HistoryExports(WorkQueue work, HistoryReader reader, Supplier<StoredHistory> current) {
        this.work = work;
        this.reader = reader;
        this.current = current;
    }

    /**
     * Opens a range, whose log is not purged until the result is closed. Blocks, so it must not run on the loop.
     *
     * @param range must end at a committed zxid
     */
    public HistorySource open(HistoryRange range) throws IOException {
        var source = new Source();
        try {
            source.open(range);
        } catch (IOException failure) {
            source.close();
            throw failure;
        }
        return source;
    }

    private final class Source implements HistorySource {
        /** Confined to the log thread. */
        private @Nullable HistoryExport export;

        void open(HistoryRange range) throws IOException {
            HistoryExport begun = call(() -> export = reader.beginExport(current, range));
            boolean ready = false;
            while (!ready) {
                ready = call(begun::prepare);
            }
        }

        @Override
        public HistoryPiece next() throws IOException {
            return call(() -> {
                if (export == null) {
                    throw new IOException("The export is closed");
                }
                return export.next();
            });
        }

        @Override
        public void close() {
            submit(new FutureTask<>(() -> {
                if (export != null) {
                    reader.endExport(export);
                    export = null;
                }
                return true;
            }));
        }
    }

    private void submit(FutureTask<?> task) {
        work.add(new WorkQueue.Work.Task("export the history", 0, task::run));
    }

    private <T> T call(Callable<T> action) throws IOException {
        var task = new FutureTask<>(action);
        submit(task);
        try {
            return task.get(DISK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException cause ? cause : new IOException(failure.getCause());
        } catch (TimeoutException stalled) {
            throw new IOException("The member's disk has not responded for " + DISK_TIMEOUT_SECONDS + " s", stalled);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while reading the history");
        }
    }
}
