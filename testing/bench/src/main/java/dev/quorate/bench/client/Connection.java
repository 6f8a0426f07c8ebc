package dev.quorate.bench.client;

import java.io.Closeable;
import java.io.IOException;
import org.HdrHistogram.Histogram;

/** One non-blocking, pipelined connection of the {@link Generator}. It is the attachment of its selection key. */
interface Connection extends Closeable {
    /** Returns the number of unanswered requests. */
    int inFlight();

    /** Queues {@code count} requests, which {@link #flush} sends. */
    void send(int count, long nowNanos);

    /** Writes the queued requests. If the socket is full, the rest is written when it becomes writable. */
    void flush() throws IOException;

    /** Reads all available replies, records their latencies in ns, and returns their number. */
    int receive(Histogram latencies, long nowNanos) throws IOException;

    /** Deletes what the requests have created. All replies must have been read. */
    default void cleanUp() throws IOException {}
}
