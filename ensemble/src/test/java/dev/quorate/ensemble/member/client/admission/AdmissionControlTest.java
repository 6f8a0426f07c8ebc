package dev.quorate.ensemble.member.client.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the decisions of the client port without sockets. */
class AdmissionControlTest {
    private static final int OWN_REQUESTS = 20;
    private static final int REQUESTS = 100;
    private static final int REQUEST_BYTES = 80_000;
    private static final int UNREAD_BYTES = 90_000;
    private static final int SOCKET_BYTES = 1_000;
    private static final int LARGE_BYTES = 100;
    private static final Request READ = new Request.Exists("/", false);
    private static final Request PING = new Request.Ping();

    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final AdmissionControl admission = new AdmissionControl(
            new ClientLimits(
                    new ClientLimits.Connections(0, 0, 10_000, 15_000, 1_000, 50_000, UNREAD_BYTES),
                    new ClientLimits.Requests(1 << 20, OWN_REQUESTS, REQUESTS, REQUEST_BYTES, 1_000),
                    new ClientLimits.Sockets(SOCKET_BYTES, SOCKET_BYTES, LARGE_BYTES)),
            (delayMs, task) -> timers.add(task));

    private final class Socket implements ClientSocket {
        final ConnectionFlow flow;
        final List<Request> passed = new ArrayList<>();
        final List<Cause> reports = new ArrayList<>();
        boolean full;
        boolean evicted;
        boolean threadStalled;
        boolean pollIsDue;
        int polls;
        int retries;
        int activity;

        Socket(String address, @Nullable String tenant) {
            flow = admission.open(this, address);
            flow.onConnectRequest();
            flow.onSessionEstablished();
            flow.setTenant(tenant);
            sockets.add(this);
        }

        Socket poll(int replies) {
            flow.poll(replies, 0, full).forEach(each -> passed.add(each.request()));
            return this;
        }

        Socket send(int count, Request request, int bytesEach) {
            for (int i = 0; i < count; i++) {
                flow.onDecoded(new ClientRequest(1, request), bytesEach);
            }
            return poll(0);
        }

        Socket sendPartOf(int bytes) {
            flow.onPartialRequest(bytes, 1);
            return poll(0);
        }

        Socket stallWith(int bytes) {
            flow.onQueued(bytes);
            full = true;
            return poll(0);
        }

        @Override
        public void pollLater() {
            polls++;
            pollIsDue = true;
        }

        @Override
        public void retryReadsLater() {
            retries++;
        }

        @Override
        public void reportActivityLater() {
            activity++;
        }

        @Override
        public void evictLater() {
            evicted = true;
        }

        @Override
        public void report(Cause cause, String reason) {
            reports.add(cause);
        }
    }

    @Test
    void clientWithinItsLimitsNeedsNoTimer() {
        Socket client = open().send(OWN_REQUESTS - 1, READ, 10);
        client.flow.onQueued(10_000);
        client.flow.onSent(10_000);
        client.poll(OWN_REQUESTS - 1);
        assertThat(timers).isEmpty();
        assertThat(admission.usage()).isEqualTo(new AdmissionControl.Usage(0, 0, 0, 0));
    }

    @Test
    void timerStopsWhenNoClientIsPaused() {
        Socket client = open().send(OWN_REQUESTS, READ, 10);
        pass(1_000);
        assertThat(timers).hasSize(1);
        client.poll(OWN_REQUESTS);
        pass(250);
        assertThat(timers).isEmpty();
    }

    @Test
    void throttledClientIsReadAheadForItsPingsUpToAnEighthOfTheLimit() {
        Socket client = open().send(2 * OWN_REQUESTS, READ, 1);
        assertThat(client.flow.pause()).isEqualTo(Pause.OWN_REQUESTS);
        assertThat(client.flow.mayRead()).isFalse();
        pass(500);
        assertThat(client.poll(0).flow.mayRead()).isTrue();
        client.send(2, PING, 8);
        pass(250);
        assertThat(client.poll(0).poll(0).passed).hasSize(OWN_REQUESTS + 1).endsWith(PING);

        client.send(REQUEST_BYTES / 8 / 10, READ, 10);
        assertThat(client.flow.mayRead()).isFalse();
        pass(60_000);
        assertThat(client.evicted).isFalse();
        assertThat(client.activity).as("reports that keep its session alive").isGreaterThan(200);
    }

    @Test
    void pingOvertakesNoLoginAndNoClose() {
        for (Request first : List.of(
                new Request.Auth(0, "digest", null), new Request.Sasl(Bytes.EMPTY), new Request.CloseSession())) {
            Socket client = open().send(OWN_REQUESTS, READ, 1).send(1, first, 1).send(1, PING, 1);
            pass(500);
            assertThat(client.poll(0).passed).hasSize(OWN_REQUESTS);
        }
    }

    @Test
    void fullSendBuffersCountAsUnreadOutput() {
        Socket reader = open();
        for (int i = 0; i < UNREAD_BYTES / SOCKET_BYTES; i++) {
            assertThat(reader.flow.tryReserveReply(LARGE_BYTES)).isTrue();
            open().stallWith(1);
        }
        assertThat(reader.flow.tryReserveReply(LARGE_BYTES)).isFalse();
        assertThat(reader.flow.tryReserveReply(LARGE_BYTES - 1)).isTrue();
        pass(2_250);
        assertThat(reader.retries).isOne();
        assertThat(reader.flow.tryReserveReply(LARGE_BYTES)).isTrue();
    }

    @Test
    void fullReceiveBuffersAreBoundedAtTwiceTheLimit() {
        int fitting = 2 * UNREAD_BYTES / SOCKET_BYTES;
        open().sendPartOf(500);
        List<Socket> waiting = Stream.generate(() -> open().sendPartOf(2 * SOCKET_BYTES))
                .limit(fitting + 10)
                .toList();
        pass(750);
        assertThat(waiting).noneMatch(each -> each.evicted);
        pass(250);
        assertThat(waiting).filteredOn(each -> each.evicted).hasSize(10);
    }

    @Test
    void waitingRequestCountsOnlyItsOwnSizeAsReceiveBuffer() {
        open().sendPartOf(500);
        List<Socket> waiting = Stream.generate(() -> open().sendPartOf(LARGE_BYTES))
                .limit(4 * UNREAD_BYTES / SOCKET_BYTES)
                .toList();
        pass(1_500);
        assertThat(waiting).noneMatch(each -> each.evicted);
    }

    @Test
    void receiveBufferCountsAsFullOnlyIfTheClientSendsWithoutWaitingForReplies() {
        Socket single = open().send(1, READ, REQUEST_BYTES);
        assertThat(single.flow.pause()).isEqualTo(Pause.SHARED_REQUEST_BYTES);
        assertThat(admission.usage().bufferBytes()).isZero();

        single.sendPartOf(LARGE_BYTES);
        assertThat(admission.usage().bufferBytes()).isEqualTo(SOCKET_BYTES);
        open().send(2, READ, REQUEST_BYTES / 4);
        assertThat(admission.usage().bufferBytes()).isEqualTo(2 * SOCKET_BYTES);
    }

    @Test
    void backlogWaitsWhileItsRepliesAreNotRead() {
        int requests = 2_000;
        Socket client = open().send(requests, READ, 1);
        int queued = 0;
        while (queued < client.passed.size()) {
            int replies = client.passed.size() - queued;
            queued += replies;
            client.flow.poll(replies, queued, true).forEach(each -> client.passed.add(each.request()));
        }
        assertThat(client.reports).doesNotContain(Cause.QUEUED_OUTPUT);
        assertThat(client.flow.pause()).isEqualTo(Pause.UNREAD_OUTPUT);

        client.poll(0);
        assertThat(client.passed).hasSize(queued + OWN_REQUESTS);
    }

    @Test
    void buffersNeverExceedThreeTimesTheLimit() {
        Socket small = open().stallWith(UNREAD_BYTES);
        Socket large = open().stallWith(2 * UNREAD_BYTES);
        assertThat(large.reports).containsExactly(Cause.MOST_UNREAD_BYTES);
        assertThat(small.evicted).isFalse();
    }

    @Test
    void tenantLeavesOutputForOthers() {
        Socket greedy = open("a").stallWith(UNREAD_BYTES * 8 / 9);
        assertThat(greedy.flow.hasTooMuchOutput(0)).isTrue();
        assertThat(open("a").flow.tryReserveReply(LARGE_BYTES)).isFalse();
        Socket slow = open("b").stallWith(1_000);
        assertThat(slow.flow.hasTooMuchOutput(0)).isFalse();
        assertThat(slow.flow.tryReserveReply(LARGE_BYTES)).isTrue();
        pass(2_250);
        assertThat(greedy.evicted).isTrue();
        assertThat(slow.evicted).isFalse();
    }

    @Test
    void soleTenantMayUseAllOutput() {
        open().stallWith(UNREAD_BYTES * 8 / 9);
        assertThat(open().flow.tryReserveReply(LARGE_BYTES)).isTrue();
    }

    @Test
    void tenantWithManyConnectionsLeavesRequestsForOthers() {
        List<Socket> greedy = Stream.generate(() -> open("a").send(1, READ, 10))
                .limit(3 * REQUESTS)
                .toList();
        assertThat(greedy.getLast().flow.pause()).isEqualTo(Pause.SHARED_REQUESTS);
        Socket other = open("b").send(10, READ, 10);
        assertThat(other.passed).hasSize(10);
        pass(2_000);
        assertThat(greedy).filteredOn(each -> each.evicted).hasSize(1);
        assertThat(other.evicted).isFalse();
    }

    @Test
    void waitMovesWithItsConnectionToAnotherTenant() {
        open("a").stallWith(UNREAD_BYTES * 8 / 9);
        Socket waiting = open("a");
        assertThat(waiting.flow.tryReserveReply(LARGE_BYTES)).isFalse();
        waiting.flow.setTenant("b");
        assertThat(waiting.retries).isOne();
    }

    @Test
    void oneAddressGetsHalfOfTheMemoryForLargeRequests() {
        Socket first = open().sendPartOf(500);
        Socket second = open().sendPartOf(300);
        assertThat(second.flow.pause()).isEqualTo(Pause.LARGE_REQUEST);
        assertThat(new Socket("other", null).sendPartOf(300).flow.mayRead()).isTrue();
        first.send(1, READ, 500);
        assertThat(second.polls).isOne();
        assertThat(second.poll(0).flow.mayRead()).isTrue();
    }

    @Test
    void requestAboveTheLimitIsAdmittedAndThenHoldsTheOthers() {
        Socket huge = open().sendPartOf(5_000);
        Socket next = new Socket("other", null).sendPartOf(200);
        assertThat(huge.flow.mayRead()).isTrue();
        assertThat(next.flow.mayRead()).isFalse();
        huge.flow.onClosed();
        assertThat(next.poll(0).flow.mayRead()).isTrue();
    }

    /** TCP backs off while a request waits, so the rest of it may arrive long after its turn. */
    @Test
    void lateSenderStaysIfItsMemoryWouldLetNoOtherClientIn() {
        Socket first = open().sendPartOf(600);
        Socket late = open().sendPartOf(LARGE_BYTES);
        List<Socket> stalled =
                Stream.generate(() -> open().sendPartOf(600)).limit(4).toList();
        pass(2_250);
        assertThat(first.evicted).isTrue();
        assertThat(late.flow.mayRead()).isTrue();

        pass(3 * 2_250);
        assertThat(stalled).filteredOn(each -> each.evicted).hasSize(3);
        assertThat(late.evicted).isFalse();
    }

    @Test
    void smallStalledRequestsAreEvictedIfTogetherTheyKeepOthersWaiting() {
        List<Socket> stalled =
                Stream.generate(() -> open().sendPartOf(LARGE_BYTES)).limit(4).toList();
        pass(1_000);
        open().sendPartOf(450);
        Socket waiting = open().sendPartOf(450);
        pass(1_250);
        assertThat(stalled).allMatch(each -> each.evicted);
        assertThat(waiting.flow.mayRead()).isTrue();
    }

    @Test
    void clientIsNotSlowWhileTheThreadOfItsSocketIsStalled() {
        List<Socket> clients = List.of(open().sendPartOf(500), open().stallWith(UNREAD_BYTES));
        open().sendPartOf(500);
        assertThat(open().flow.tryReserveReply(LARGE_BYTES)).isFalse();
        clients.forEach(each -> each.threadStalled = true);
        pass(60_000);
        assertThat(clients).noneMatch(each -> each.evicted);

        clients.forEach(each -> each.threadStalled = false);
        pass(2_250);
        assertThat(clients).allMatch(each -> each.evicted);
    }

    @Test
    void waitingRequestIsNotEvictedForABurstOfOutputToOthers() {
        open().sendPartOf(500);
        Socket waiting = open().sendPartOf(LARGE_BYTES);
        open().flow.onQueued(3 * UNREAD_BYTES);
        waiting.poll(0);
        pass(1_500);
        assertThat(waiting.evicted).isFalse();
    }

    @Test
    void fullSocketIsNotEvictedForABurstOfOutputToOthers() {
        Socket greedy = open();
        greedy.flow.onQueued(3 * UNREAD_BYTES);
        Socket modest = open().stallWith(100);
        greedy.stallWith(0);
        assertThat(modest.evicted).isFalse();
        assertThat(greedy.evicted).isTrue();
    }

    private Socket open() {
        return new Socket("address", null);
    }

    private Socket open(String tenant) {
        return new Socket("address", tenant);
    }

    private void pass(int durationMs) {
        for (int ms = 0; ms < durationMs && !timers.isEmpty(); ms += 250) {
            timers.remove().run();
            for (Socket socket : sockets) {
                if (socket.pollIsDue && !socket.threadStalled) {
                    socket.pollIsDue = false;
                    socket.poll(0);
                }
            }
        }
    }
}
