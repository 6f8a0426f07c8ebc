package dev.quorate.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Sends one write at a time to several ensembles, and changes between them so often that the machine's noise falls on
 * all alike. The first target sets the durations.
 */
public final class PairedWrites {
    /** The rate that means no pause between writes. */
    public static final int UNPACED = 0;

    /** Without pauses, an ensemble gets this many writes in a row, so that most of them find its caches warm. */
    static final int WRITES_PER_TURN = 10;

    private final List<Writer> writers = new ArrayList<>();
    private final int writesPerSecond;

    private PairedWrites(int writesPerSecond) {
        this.writesPerSecond = writesPerSecond;
    }

    /**
     * Returns a measurement for each target. All have the same number of writes.
     *
     * @param writesPerSecond the rate that each ensemble gets, or {@link #UNPACED}
     * @throws IOException if a connection breaks, a write fails, or no reply arrives for 20 s
     */
    public static List<Measurement> run(List<Target> targets, int dataBytes, int writesPerSecond) throws IOException {
        var paired = new PairedWrites(writesPerSecond);
        try {
            for (Target target : targets) {
                paired.writers.add(new Writer(target));
                paired.writers.getLast().connect(Load.oneInFlight(Load.Mix.WRITES, dataBytes));
            }
            return paired.measure(targets.getFirst());
        } finally {
            for (Writer writer : paired.writers) {
                writer.close();
            }
        }
    }

    private List<Measurement> measure(Target timing) throws IOException {
        write(timing.warmUp());
        var windows = new ArrayList<Window>();
        for (Writer writer : writers) {
            writer.latencies.reset();
            windows.add(Window.open(writer.target));
        }
        write(timing.window());
        var measurements = new ArrayList<Measurement>();
        for (int i = 0; i < writers.size(); i++) {
            measurements.add(windows.get(i).close(writers.get(i).latencies));
        }
        for (Writer writer : writers) {
            for (Connection connection : writer.connections) {
                connection.cleanUp();
            }
        }
        return measurements;
    }

    /** Gives each ensemble this much time, in whole rounds. At a fixed rate they share it, and their writes alternate. */
    private void write(Duration duration) throws IOException {
        boolean paced = writesPerSecond != UNPACED;
        long slotNanos = paced ? TimeUnit.SECONDS.toNanos(1) / writesPerSecond / writers.size() : 0;
        long endNanos = System.nanoTime() + duration.toNanos() * (paced ? 1 : writers.size());
        long dueNanos = System.nanoTime();
        while (System.nanoTime() < endNanos) {
            for (Writer writer : writers) {
                for (int i = 0; i < (paced ? 1 : WRITES_PER_TURN); i++) {
                    writer.write();
                }
                // A late write causes no burst: the next one is due when it returns.
                dueNanos = Math.max(dueNanos + slotNanos, System.nanoTime());
                while (System.nanoTime() < dueNanos) {
                    LockSupport.parkNanos(dueNanos - System.nanoTime());
                }
            }
        }
    }

    /** The client of one ensemble. It has a connection to each member of its target, and uses them in turn. */
    private static final class Writer implements Closeable {
        private final Target target;
        private final Selector selector = Selector.open();
        private final List<Connection> connections = new ArrayList<>();
        private final Histogram latencies = Generator.newHistogram();
        private int writes;

        Writer(Target target) throws IOException {
            this.target = target;
        }

        void connect(Load load) throws IOException {
            for (int i = 0; i < target.members().size(); i++) {
                connections.add(Generator.connect(load, target, selector, i));
            }
        }

        void write() throws IOException {
            Connection connection = connections.get(writes++ % connections.size());
            long sentNanos = System.nanoTime();
            connection.send(1, sentNanos);
            connection.flush();
            while (connection.inFlight() > 0) {
                if (System.nanoTime() - sentNanos > Generator.SILENCE_LIMIT_NANOS) {
                    throw new IOException("The members at " + target.members() + " have not answered for 20 s.");
                }
                Polling.once(selector, key -> {
                    var ready = (Connection) key.attachment();
                    ready.receive(latencies, System.nanoTime());
                    ready.flush();
                });
            }
        }

        @Override
        public void close() throws IOException {
            for (Connection connection : connections) {
                connection.close();
            }
            selector.close();
        }
    }
}
