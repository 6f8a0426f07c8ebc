package dev.quorate.ensemble.member.client.admission;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The memory that the clients of one member share, and their connections. Its monitor guards this whole package, so any
 * thread may call the public methods.
 *
 * <p>Time passes only through {@link #check}, which runs only while a connection is paused or slow.
 */
public final class AdmissionControl {
    private static final int CHECK_INTERVAL_MS = 250;

    /** Runs a task later, on any thread. */
    public interface Timer {
        void after(int delayMs, Runnable task);
    }

    final ClientLimits limits;

    /** The number and the size of unanswered requests. Each pool holds twice its limit: see {@link RequestIntake}. */
    final Pool requests;

    final Pool requestBytes;

    /** The whole length of the large requests that have arrived in part. */
    final Pool largeRequests;

    /** Unread replies and events, in this process and in the kernel. */
    final Pool output;

    /** What paused clients have sent to the kernel. Nothing can wait for this memory, so only evictions bound it. */
    final Pool receiveBuffers = new Pool(Long.MAX_VALUE);

    /** The connections that have unanswered requests. */
    int busyConnections;

    private final Set<ConnectionFlow> connections = new LinkedHashSet<>();
    private final EvictionRules evictions;
    private final Timer timer;
    private final int checkIntervalMs;
    private boolean checkScheduled;

    public AdmissionControl(ClientLimits limits, Timer timer) {
        this.limits = limits;
        this.timer = timer;
        this.checkIntervalMs = Math.min(CHECK_INTERVAL_MS, limits.connections().slowTimeoutMs());
        this.requests = new Pool(2L * limits.requests().total());
        this.requestBytes = new Pool(2 * limits.requests().totalBytes());
        this.largeRequests = new Pool(limits.requests().partialBytes());
        this.output = new Pool(limits.connections().maxTotalUnreadBytes());
        this.evictions = new EvictionRules(this);
    }

    /** @param address the client's IP address */
    public synchronized ConnectionFlow open(ClientSocket socket, String address) {
        var connection = new ConnectionFlow(this, socket, address);
        connections.add(connection);
        return connection;
    }

    /** What all connections hold of each limit. */
    public record Usage(long requests, long requestBytes, long largeRequestBytes, long bufferBytes) {}

    public synchronized Usage usage() {
        return new Usage(requests.total(), requestBytes.total(), largeRequests.total(), bufferBytes());
    }

    long bufferBytes() {
        return output.total() + receiveBuffers.total();
    }

    Set<ConnectionFlow> connections() {
        return connections;
    }

    void remove(ConnectionFlow connection) {
        connections.remove(connection);
    }

    void afterPoll(ConnectionFlow connection, int queuedMessages) {
        if (!checkScheduled && connection.needsChecks()) {
            scheduleCheck();
        }
        evictions.afterPoll(connection, queuedMessages);
    }

    private void scheduleCheck() {
        checkScheduled = true;
        timer.after(checkIntervalMs, this::check);
    }

    /** Counts one interval however late it runs, so that a pause of this process is not blamed on the clients. */
    private synchronized void check() {
        checkScheduled = false;
        List<ConnectionFlow> checked =
                connections.stream().filter(ConnectionFlow::needsChecks).toList();
        checked.forEach(connection -> connection.advance(checkIntervalMs));
        evictions.check(checked, checkIntervalMs);
        if (!checked.isEmpty()) {
            scheduleCheck();
        }
    }
}
