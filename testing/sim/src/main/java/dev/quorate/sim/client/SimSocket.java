package dev.quorate.sim.client;

import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.member.client.admission.ClientSocket;
import dev.quorate.ensemble.member.client.admission.ConnectionFlow;
import dev.quorate.ensemble.member.client.admission.Pause;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.sim.check.FlowCheck;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.check.ProgressCheck;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The member's end of a simulated connection. It takes the place of Netty and the kernel, and carries out the decisions of
 * the production {@link ConnectionFlow}. Requests have sizes, but no bytes. It runs on the member's loop.
 */
final class SimSocket implements ClientSocket, FlowCheck.Holdings {
    /** The rest of the connection. */
    interface Link {
        void onAdmitted(List<ClientRequest> requests);

        /** Carries these bytes, which complete these messages. The client calls {@link #onConsumed} when it has read them. */
        void transmit(long bytes, List<Runnable> messages);

        void onEvicted();
    }

    /** A request in the receive buffer. */
    static final class Incoming {
        private final ClientRequest request;
        private final int bytes;
        private int arrivedBytes;
        private int readBytes;

        /** What had arrived when the member last read the socket, or asked the kernel about it. */
        private int noticedBytes;

        Incoming(ClientRequest request, int bytes) {
            this.request = request;
            this.bytes = bytes;
        }
    }

    private record Outgoing(long bytes, @Nullable WatchEvent event, Runnable delivery) {}

    private final SimContext context;
    private final SimProcess process;
    private final ClientConnection connection;
    private final Link link;
    private final ClientLimits.Sockets sizes;
    private final ConnectionFlow flow;
    private final Deque<Incoming> received = new ArrayDeque<>();
    private final Deque<Outgoing> outgoing = new ArrayDeque<>();
    private final ProgressCheck progress = new ProgressCheck();

    /** The events among {@link #outgoing} of which the socket has accepted nothing. */
    private final Deque<WatchEvent> events = new ArrayDeque<>();

    /** Output of the loop's current batch that the flow has not counted. */
    private long uncountedBytes;

    /** The size of the replies in {@link #outgoing}. */
    private long outgoingBytes;

    private long largestMessageBytes;

    /** The part of the first outgoing message that the socket has accepted. */
    private long acceptedBytes;

    /** Requests that were admitted at the end of a batch, and reach the loop with the next one. */
    private List<ClientRequest> inTransit = List.of();

    private long sendBufferBytes;
    private long reportedUnsentBytes;
    private long consumedBytes;
    /** The messages at the end of {@link #outgoing} that the loop has not flushed. */
    private int unflushed;

    private boolean isHeld;
    private boolean moved;
    private int backlog;
    private int unanswered;
    private int unansweredPings;
    private boolean closed;

    SimSocket(SimContext context, SimProcess process, ClientConnection connection, Link link) {
        this.context = context;
        this.process = process;
        this.connection = connection;
        this.link = link;
        this.sizes = process.flowOptions().limits().sockets();
        this.flow = process.admission().open(this, connection.remoteAddress());
        process.flowCheck().onOpened(this);
        flow.onConnectRequest();
    }

    ConnectionFlow flow() {
        return flow;
    }

    void onSessionEstablished(int timeoutMs) {
        int configuredMs = process.flowOptions().limits().connections().stallTimeoutMs();
        progress.onSessionEstablished(configuredMs > 0 ? configuredMs : timeoutMs);
        flow.onSessionEstablished(timeoutMs);
    }

    /** The first bytes of a request have arrived, or all of them. */
    void onArrived(Incoming request, int arrivedBytes) {
        if (request.arrivedBytes == 0) {
            received.add(request);
        }
        request.arrivedBytes = arrivedBytes;
    }

    /** Reads while the flow allows it, and passes on what it admits. */
    void read() {
        do {
            readOnce();
            pass(poll(0));
        } while (canRead());
    }

    private boolean canRead() {
        Incoming next = received.peek();
        return !closed && flow.mayRead() && next != null && next.readBytes < next.arrivedBytes;
    }

    private void readOnce() {
        for (int left = sizes.sendBytes(); left > 0 && canRead(); ) {
            Incoming next = received.element();
            boolean isLarge = next.bytes >= sizes.largeBytes();
            int upTo = isLarge && next.readBytes == 0 ? 1 : next.arrivedBytes;
            left -= upTo - next.readBytes;
            next.readBytes = upTo;
            next.noticedBytes = next.arrivedBytes;
            moved |= upTo < next.bytes || flow.pause() != Pause.UNREAD_OUTPUT;
            if (upTo < next.bytes) {
                flow.onPartialRequest(next.bytes);
                return;
            }
            received.remove();
            backlog++;
            flow.onDecoded(next.request, next.bytes);
        }
    }

    private List<ClientRequest> poll(int replies) {
        unanswered -= replies;
        reportSendBuffer();
        List<ClientRequest> admitted = flow.poll(replies, writableMessages(), writableMessages() > 0);
        backlog -= admitted.size();
        unanswered += admitted.size();
        for (ClientRequest each : admitted) {
            unansweredPings += each.request() instanceof Request.Ping ? 1 : 0;
        }
        Incoming next = received.peek();
        boolean owesRest = next != null && next.readBytes > 0 && next.readBytes == next.noticedBytes;
        progress.onPolled(
                context.scheduler().nowNs(),
                moved,
                isBackedUp() || owesRest,
                isBackedUp() || (owesRest && flow.pause() == Pause.NONE));
        moved = false;
        return admitted;
    }

    /** Half of a full buffer is on its way to the client, and the other half is not sent. */
    private long unsentBytes() {
        return Math.max(0, sendBufferBytes - sizes.sendBytes() / 2);
    }

    private boolean isBackedUp() {
        return writableMessages() > 0 || reportedUnsentBytes > 0;
    }

    private void reportSendBuffer() {
        reportedUnsentBytes = unsentBytes();
        flow.onSendBuffer(reportedUnsentBytes, consumedBytes);
    }

    private void pass(List<ClientRequest> admitted) {
        List<ClientRequest> requests = concat(inTransit, admitted);
        inTransit = List.of();
        if (!requests.isEmpty()) {
            link.onAdmitted(requests);
        }
    }

    private static List<ClientRequest> concat(List<ClientRequest> first, List<ClientRequest> second) {
        return first.isEmpty()
                ? second
                : Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Queues a reply until {@link #flush}. */
    void queue(long bytes, boolean answersPing, Runnable delivery) {
        unansweredPings -= answersPing ? 1 : 0;
        unflushed++;
        outgoing.add(new Outgoing(bytes, null, delivery));
        largestMessageBytes = Math.max(largestMessageBytes, bytes);
        outgoingBytes += bytes;
        uncountedBytes += bytes;
        if (bytes >= sizes.smallBytes()) {
            countQueued();
        }
    }

    void queue(WatchEvent event, Runnable delivery) {
        int bytes = ConnectionFlow.sizeOf(event);
        unflushed++;
        outgoing.add(new Outgoing(bytes, event, delivery));
        events.add(event);
        largestMessageBytes = Math.max(largestMessageBytes, bytes);
        flow.onEvent(event);
    }

    boolean hasTooMuchOutput() {
        return flow.hasTooMuchOutput(uncountedBytes);
    }

    /** Ends the loop's batch. */
    void flush(int replies) {
        isHeld = false;
        writeAndPoll(replies);
    }

    void hold() {
        isHeld = true;
        countQueued();
    }

    /** The client gets none of the messages that are not flushed. */
    void discard() {
        Deque<Outgoing> dropped = new ArrayDeque<>();
        while (dropped.size() < unflushed) {
            dropped.push(outgoing.removeLast());
        }
        dropped.forEach(each -> outgoing.add(new Outgoing(each.bytes, each.event, () -> {})));
    }

    private int writableMessages() {
        return outgoing.size() - (isHeld ? unflushed : 0);
    }

    private void writeAndPoll(int replies) {
        unflushed = isHeld ? unflushed : 0;
        countQueued();
        write();
        inTransit = concat(inTransit, poll(replies));
        if (!inTransit.isEmpty() || canRead()) {
            pollLater();
        }
    }

    private void countQueued() {
        if (uncountedBytes > 0) {
            flow.onQueued(uncountedBytes, null);
            uncountedBytes = 0;
        }
    }

    /** The client has read these bytes. The process learns of it only if output waits. */
    void onConsumed(long bytes) {
        sendBufferBytes -= bytes;
        consumedBytes += bytes;
        if (isBackedUp()) {
            moved |= bytes > 0;
            process.post("writable", bytes, null, () -> writeAndPoll(0));
        }
    }

    private void write() {
        long before = sendBufferBytes;
        List<Runnable> complete = new ArrayList<>();
        while (!closed && writableMessages() > 0 && sendBufferBytes < sizes.sendBytes()) {
            Outgoing next = outgoing.element();
            if (acceptedBytes == 0 && flow.sendLimitBytes() > 0 && unsentBytes() > 0) {
                break;
            }
            if (acceptedBytes == 0 && next.event != null) {
                takeEvent();
            }
            long bytes = Math.min(next.bytes - acceptedBytes, sizes.sendBytes() - sendBufferBytes);
            sendBufferBytes += bytes;
            acceptedBytes += bytes;
            if (acceptedBytes == next.bytes) {
                acceptedBytes = 0;
                long replyBytes = next.event == null ? next.bytes : 0;
                outgoingBytes -= replyBytes;
                complete.add(outgoing.remove().delivery);
                flow.onEncoded(replyBytes, 0);
            }
        }
        if (sendBufferBytes > before || !complete.isEmpty()) {
            link.transmit(sendBufferBytes - before, complete);
        }
    }

    private void takeEvent() {
        WatchEvent expected = events.remove();
        WatchEvent kept = flow.takeEvent();
        InvariantViolation.unless(
                kept != null
                        && expected.equals(new WatchEvent(expected.sessionId(), kept.type(), kept.path(), kept.zxid())),
                () -> "Member %d sends %s instead of %s".formatted(process.id(), kept, expected));
    }

    void close() {
        closed = true;
        process.flowCheck().onClosed(this);
        pass(flow.onClosed());
        process.clients().onDisconnected(connection);
    }

    @Override
    public void pollLater() {
        process.post("poll", 0, null, () -> {
            Incoming next = received.peek();
            if (next != null) {
                next.noticedBytes = next.arrivedBytes;
            }
            flow.onPausedSocket(
                    true, flow.pause() == Pause.NONE || (next != null && next.readBytes < next.arrivedBytes));
            read();
        });
    }

    @Override
    public void retryReadsLater() {
        process.post("drained", 0, null, () -> process.clients().onDrained(connection));
    }

    @Override
    public void reportActivityLater() {
        process.post("still active", 0, null, () -> process.clients().onStillActive(connection));
    }

    @Override
    public void evictLater() {
        closed = true;
        process.flowCheck().onClosed(this);
        link.onEvicted();
        process.post("evict", 0, null, this::close);
    }

    @Override
    public void report(Cause cause, String reason) {
        context.trace().event(context.scheduler().nowNs(), process.id(), "flow control", 0, cause + ": " + reason);
        if (cause == Cause.UNSENT_EVENTS) {
            process.flowCheck().onEvictedForEvents(this);
        } else if (cause.isRefusal()) {
            progress.onEvicted(context.scheduler().nowNs(), cause == Cause.MEMORY_NEEDED);
        }
    }

    @Override
    public int unanswered() {
        return unanswered;
    }

    @Override
    public int unansweredPings() {
        return unansweredPings;
    }

    @Override
    public boolean hasBacklog() {
        return backlog > 0;
    }

    @Override
    public int largeRequestBytes() {
        Incoming next = received.peek();
        return next != null && next.readBytes > 1 ? next.bytes : 0;
    }

    @Override
    public long unreadBytes() {
        return outgoingBytes + reportedUnsentBytes;
    }

    @Override
    public long largestMessageBytes() {
        return largestMessageBytes;
    }

    @Override
    public List<WatchEvent> events() {
        return events.isEmpty() ? List.of() : List.copyOf(events);
    }

    @Override
    public ProgressCheck progress() {
        return progress;
    }
}
