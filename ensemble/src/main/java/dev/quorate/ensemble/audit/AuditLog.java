package dev.quorate.ensemble.audit;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.AuditEvent;
import dev.quorate.ensemble.tree.model.Acl;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * Queues audit events and writes them on its own thread. Recording never blocks: if the output stalls or fails, events
 * are dropped and counted, and the next line that can be written says how many are missing. Any thread may record.
 */
public final class AuditLog implements AutoCloseable {
    static final long MAX_QUEUED_BYTES = 16 << 20;
    private static final int BYTES_PER_EVENT = 256;
    private static final int BYTES_PER_ACL_ENTRY = 100;
    private static final int BATCH_CHARS = 64 << 10;
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    /** Where the lines go. It may block. */
    public interface Output {
        void write(byte[] lines) throws IOException;

        /** The server's own log goes to standard error, so the two do not mix. */
        static Output standardOutput() {
            return new FileOutputStream(FileDescriptor.out)::write;
        }

        static Output file(Path file) {
            return new AuditFile(file);
        }
    }

    /** @param last true for the event after which the writer stops */
    private record Queued(long timeMs, AuditLine.Fields fields, long bytes, boolean last) {}

    private final int member;
    private final Output output;
    private final BlockingQueue<Queued> queue = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final RateLimitedLog log = new RateLimitedLog(LoggerFactory.getLogger(AuditLog.class));
    private final Thread writer = Thread.ofPlatform().name("audit").daemon().unstarted(this::writeUntilClosed);

    /** The number of dropped events that the audit log has reported. Owned by the writer. */
    private long reportedDrops;

    /** @param member the N of this member's {@code server.N} line */
    public AuditLog(int member, Output output) {
        this.member = member;
        this.output = output;
    }

    public void start() {
        add(AuditLine.ofServer("serverStart"), BYTES_PER_EVENT);
        writer.start();
    }

    public void onClientOperation(AuditEvent event) {
        long bytes = (long) BYTES_PER_EVENT + event.path().length();
        for (Acl entry : event.acl()) {
            bytes += BYTES_PER_ACL_ENTRY
                    + entry.identity().scheme().length()
                    + entry.identity().id().length();
        }
        add(AuditLine.ofClient(event), bytes);
    }

    /** @param tenant the one that the command changes, or empty */
    public void onAdminCommand(String route, String tenant, String from, int httpStatus) {
        add(
                AuditLine.ofAdminCommand(route, tenant, from, httpStatus),
                BYTES_PER_EVENT + route.length() + tenant.length());
    }

    /** Returns the number of events that were not written. */
    public long dropped() {
        return dropped.get();
    }

    /** Writes the queued events, unless the output is stalled. */
    @Override
    public void close() {
        queue.add(new Queued(System.currentTimeMillis(), AuditLine.ofServer("serverStop"), 0, true));
        try {
            writer.join(CLOSE_LIMIT);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void add(AuditLine.Fields fields, long bytes) {
        if (queuedBytes.get() >= MAX_QUEUED_BYTES) {
            dropped.incrementAndGet();
            return;
        }
        queuedBytes.addAndGet(bytes);
        queue.add(new Queued(System.currentTimeMillis(), fields, bytes, false));
    }

    private void writeUntilClosed() {
        try {
            boolean closed = false;
            while (!closed) {
                closed = writeBatch(queue.take());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns true if the batch held the last event. */
    private boolean writeBatch(Queued first) {
        var lines = new StringBuilder();
        long drops = dropped.get();
        if (drops > reportedDrops) {
            lines.append(AuditLine.format(first.timeMs(), member, AuditLine.ofGap(drops - reportedDrops)));
        }
        int events = 0;
        boolean last = false;
        for (Queued next = first; next != null; next = lines.length() < BATCH_CHARS ? queue.poll() : null) {
            lines.append(AuditLine.format(next.timeMs(), member, next.fields()));
            queuedBytes.addAndGet(-next.bytes());
            events++;
            last |= next.last();
        }
        try {
            output.write(lines.toString().getBytes(StandardCharsets.US_ASCII));
            if (drops > reportedDrops) {
                log.warn(nowMs(), "gap", "The audit log is missing {} events", drops - reportedDrops);
            }
            reportedDrops = drops;
        } catch (IOException failed) {
            dropped.addAndGet(events);
            log.warn(nowMs(), "failure", "Cannot write the audit log, so events are dropped: {}", failed.toString());
        }
        return last;
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
