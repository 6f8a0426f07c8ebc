package dev.quorate.ensemble.member.client.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.EventType;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.WatchEvent;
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
    private static final int SMALL_BYTES = 50;
    private static final int LARGE_BYTES = 100;
    private static final int TIMEOUT_MS = 10_000;
    private static final Request READ = new Request.Exists("/", false);
    private static final Request PING = new Request.Ping();

    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final List<Socket> sockets = new ArrayList<>();
    private long freeWatchBytes;
    private long freeTreeBytes;
    private AdmissionControl admission = newAdmission(0);

    private AdmissionControl newAdmission(int stallTimeoutMs) {
        return new AdmissionControl(
                new ClientLimits(
                        new ClientLimits.Connections(0, 0, 10_000, 15_000, stallTimeoutMs, 500, 50_000, UNREAD_BYTES),
                        new ClientLimits.Requests(1 << 20, 0, OWN_REQUESTS, REQUESTS, REQUEST_BYTES, 1_000),
                        new ClientLimits.Sockets(SOCKET_BYTES, SMALL_BYTES, LARGE_BYTES)),
                () -> freeWatchBytes,
                () -> freeTreeBytes,
                (delayMs, task) -> timers.add(task));
    }

    private final class Socket implements ClientSocket {
        final ConnectionFlow flow;
        final List<Request> passed = new ArrayList<>();
        final List<Cause> reports = new ArrayList<>();
        boolean full;
        boolean evicted;
        boolean hasInput;
        boolean threadStalled;
        boolean pollIsDue;
        int polls;
        int retries;
        int activity;
        long deliveredBytes;

        Socket(String address, @Nullable String tenant) {
            flow = admission.open(this, address);
            flow.onConnectRequest();
            flow.onSessionEstablished(TIMEOUT_MS);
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
            flow.onPartialRequest(bytes);
            return poll(0);
        }

        Socket stallWith(int bytes) {
            flow.onQueued(bytes, null);
            full = true;
            return readByte();
        }

        Socket readByte() {
            flow.onSendBuffer(SOCKET_BYTES, ++deliveredBytes);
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
        client.flow.onQueued(10_000, null);
        client.flow.onEncoded(10_000, 0);
        client.poll(OWN_REQUESTS - 1);
        assertThat(timers).isEmpty();
        assertThat(admission.usage()).isEqualTo(new AdmissionControl.Usage(0, 0, 0, 0, 0));
    }

    @Test
    void largeRequestKeepsItsChargeWhileOthersAreAnswered() {
        Socket client =
                open().send(8, READ, 10).send(1, READ, 50_000).send(8, PING, 8).send(1, READ, 10);

        client.poll(16);
        assertThat(admission.usage().requestBytes()).isBetween(50_000L, 50_100L);
        client.poll(1);
        assertThat(admission.usage().requestBytes()).isLessThan(100);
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
        client.hasInput = true;
        pass(60_000);
        assertThat(client.evicted).isFalse();
        assertThat(client.activity).as("reports that keep its session alive").isGreaterThan(200);
    }

    @Test
    void quietClientsPingIsReadWhileOthersHoldAllRequests() {
        freeTreeBytes = 100 * REQUEST_BYTES;
        while (admission.usage().requests() < 2 * REQUESTS) {
            open().send(OWN_REQUESTS, READ, 1_000);
        }
        assertPingIsAnsweredBehindARequest(Pause.SHARED_REQUESTS);
    }

    @Test
    void quietClientsPingIsReadWhileOthersBorrowMemoryForRequests() {
        freeTreeBytes = 100 * REQUEST_BYTES;
        open().send(2, READ, REQUEST_BYTES);
        assertPingIsAnsweredBehindARequest(Pause.SHARED_REQUEST_BYTES);
    }

    /** No request is answered meanwhile, as during a slow fsync. */
    private void assertPingIsAnsweredBehindARequest(Pause pause) {
        Socket quiet = open().send(1, READ, 1_000);
        assertThat(quiet.flow.pause()).isEqualTo(pause);
        pass(500);
        assertThat(sockets).filteredOn(each -> each.poll(0).flow.mayRead()).containsExactly(quiet);

        quiet.send(1, PING, 8);
        pass(250);
        assertThat(quiet.poll(0).passed).endsWith(PING);
        assertThat(quiet.poll(1).flow.mayRead()).as("for the next ping").isTrue();

        freeTreeBytes = 0;
        assertThat(quiet.poll(0).flow.mayRead()).as("without memory").isFalse();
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
    void oneReplyFarAboveTheLimitDelaysOnlyLargeReplies() {
        open().stallWith(5 * UNREAD_BYTES);
        assertThat(open().flow.tryReserveReply(LARGE_BYTES - 1)).isTrue();
        assertThat(open().flow.tryReserveReply(LARGE_BYTES)).isFalse();

        open().stallWith(UNREAD_BYTES / 2);
        assertThat(open().flow.tryReserveReply(LARGE_BYTES - 1)).isFalse();
    }

    @Test
    void fullSendBuffersShortenTheWritesButDelayNoReply() {
        Socket reader = open();
        assertThat(reader.flow.sendLimitBytes()).isZero();
        for (int i = 0; i < UNREAD_BYTES / SOCKET_BYTES; i++) {
            open().readByte();
        }
        assertThat(reader.flow.sendLimitBytes()).isBetween(SMALL_BYTES, SOCKET_BYTES / 2);
        assertThat(reader.flow.tryReserveReply(LARGE_BYTES)).isTrue();
        pass(TIMEOUT_MS);
        assertThat(sockets).noneMatch(each -> each.evicted);
        pass(250);
        assertThat(reader.flow.sendLimitBytes()).isZero();
    }

    @Test
    void stalledReadersOfOneZnodeHoldItOnce() {
        var data = new Bytes(new byte[UNREAD_BYTES / 2]);
        for (int i = 0; i < 1_000; i++) {
            open().stallWith(0).flow.onQueued(data.length(), data);
        }
        assertThat(open().flow.tryReserveReply(UNREAD_BYTES)).isTrue();
        sockets.getFirst().flow.onEncoded(data.length(), 1);
        pass(TIMEOUT_MS + 500);
        assertThat(admission.usage().outputBytes()).isZero();
    }

    @Test
    void stalledClientsBorrowTheFreeHeapAndStayConnected() {
        freeTreeBytes = 100 * UNREAD_BYTES;
        for (int i = 0; i < 20; i++) {
            open().stallWith(UNREAD_BYTES);
            open().sendPartOf(500);
        }
        assertThat(open().flow.tryReserveReply(UNREAD_BYTES)).isTrue();
        Socket writer = open().sendPartOf(500);
        assertThat(writer.flow.mayRead()).isTrue();
        assertThat(writer.flow.isPartialRequestOnLoan()).isTrue();
        assertThat(sockets.get(1).flow.isPartialRequestOnLoan()).isFalse();
        pass(TIMEOUT_MS);
        assertThat(sockets).noneMatch(each -> each.evicted);
    }

    @Test
    void quietClientIsReadBehindHugeRequestsWhileTheHeapIsFree() {
        freeTreeBytes = 100 * REQUEST_BYTES;
        assertThat(open().send(1, READ, 10 * REQUEST_BYTES).flow.mayRead()).isFalse();
        assertThat(open().poll(0).flow.mayRead()).isTrue();
    }

    @Test
    void growingTreeGetsItsHeapBackEvenFromClientsThatMakeProgress() {
        freeTreeBytes = 100 * UNREAD_BYTES;
        for (int i = 0; i < 20; i++) {
            open().stallWith(UNREAD_BYTES);
        }
        pass(250);
        freeTreeBytes = 0;
        sockets.forEach(Socket::readByte);
        pass(250);
        assertThat(sockets).filteredOn(each -> !each.evicted).hasSize(1);
    }

    @Test
    void lastResortClosesOnlyAsManyStalledClientsAsTheWaitingOneNeeds() {
        Socket smaller = open().stallWith(UNREAD_BYTES / 4);
        Socket larger = open().stallWith(UNREAD_BYTES / 3);
        Socket slow = open().stallWith(UNREAD_BYTES / 2);
        pass(TIMEOUT_MS / 2);
        assertThat(sockets).noneMatch(each -> each.evicted);
        Socket waiting = open();
        assertThat(waiting.flow.tryReserveReply(LARGE_BYTES)).isFalse();
        slow.readByte();
        pass(250);
        assertThat(waiting.retries).isOne();
        assertThat(larger.reports).containsExactly(Cause.MEMORY_NEEDED);
        assertThat(List.of(smaller, slow)).noneMatch(each -> each.evicted);
    }

    @Test
    void tenantAtItsOwnLimitClosesNoClientOfAnother() {
        Socket paused = open("b").stallWith(LARGE_BYTES);
        pass(3_000);
        open("a").stallWith(UNREAD_BYTES * 8 / 9 + 1);
        assertThat(open("a").flow.tryReserveReply(LARGE_BYTES)).isFalse();
        pass(1_000);
        assertThat(paused.evicted).isFalse();
    }

    @Test
    void requestsOfStalledReadersDoNotKeepOthersFromBeingRead() {
        freeTreeBytes = 1_000 * UNREAD_BYTES;
        for (int i = 0; i < 30; i++) {
            Socket reader = open().send(OWN_REQUESTS, READ, 1_000);
            assertThat(reader.passed).hasSize(OWN_REQUESTS);
            assertThat(reader.stallWith(UNREAD_BYTES).flow.hasTooMuchOutput(0)).isTrue();
        }
        assertThat(open().send(1, READ, 10).poll(1).flow.mayRead()).isTrue();
        assertThat(admission.usage().requests()).isEqualTo(30 * OWN_REQUESTS);
        sockets.getFirst().poll(OWN_REQUESTS / 2);
        pass(TIMEOUT_MS + 500);
        assertThat(admission.usage()).isEqualTo(new AdmissionControl.Usage(0, 0, 0, 0, 0));
    }

    @Test
    void neitherOutputNorAPauseRenewsASession() {
        Socket watcher = open().send(1, READ, 1).poll(1).stallWith(1);
        Socket paused = open().send(2 * OWN_REQUESTS, READ, 1);
        pass(250);
        paused.activity = 0;
        watcher.readByte();
        pass(TIMEOUT_MS / 2);
        assertThat(sockets).allMatch(each -> each.activity == 0);
    }

    @Test
    void smallerRepliesWaitLater() {
        open().stallWith(UNREAD_BYTES);
        assertThat(open().flow.tryReserveReply(LARGE_BYTES - 1)).isTrue();
        open().stallWith(UNREAD_BYTES / 2);
        assertThat(open().flow.tryReserveReply(LARGE_BYTES - 1)).isFalse();
        assertThat(open().flow.tryReserveReply(SMALL_BYTES - 1)).isTrue();
    }

    @Test
    void clientsThatWaitOrMoveAByteStayConnectedAndActive() {
        Socket reader = open().send(1, READ, 1).stallWith(10 * UNREAD_BYTES);
        Socket sender = open().sendPartOf(500);
        Stream.generate(() -> open().sendPartOf(500)).limit(300).forEach(each -> {});
        Stream.generate(() -> open().send(2 * OWN_REQUESTS, READ, 1_000))
                .limit(300)
                .forEach(each -> {});
        sockets.forEach(each -> each.hasInput = true);
        for (int round = 0; round < 5; round++) {
            sockets.forEach(each -> each.activity = 0);
            for (int ms = 0; ms < TIMEOUT_MS; ms += 1_000) {
                reader.readByte();
                sender.sendPartOf(500);
                pass(1_000);
            }
            assertThat(sockets).allMatch(each -> each.activity > 0 && !each.evicted);
        }
    }

    @Test
    void stalledClientsAreNotActiveAndAreClosedAfterTheirSessionTimeout() {
        open().stallWith(1).readByte();
        open().sendPartOf(500);
        pass(250);
        sockets.forEach(each -> each.activity = 0);
        pass(TIMEOUT_MS);
        assertThat(sockets).allMatch(each -> each.activity == 0 && !each.evicted);
        pass(250);
        assertThat(sockets).allMatch(each -> each.reports.equals(List.of(Cause.STALLED)));
        assertThat(admission.usage()).isEqualTo(new AdmissionControl.Usage(0, 0, 0, 0, 0));
    }

    @Test
    void clientsThatAreGoneTimeOutWhileTheyWaitForTheirTurn() {
        Socket holder = open().sendPartOf(500);
        Socket silent = open().sendPartOf(500);
        Socket unreachable = open().sendPartOf(500);
        Socket waiting = open().sendPartOf(500);
        silent.flow.onPausedSocket(true, false);
        unreachable.flow.onPausedSocket(false, true);
        waiting.flow.onPausedSocket(true, true);
        for (int ms = 0; ms <= TIMEOUT_MS; ms += 1_000) {
            holder.sendPartOf(500);
            pass(1_000);
        }
        assertThat(sockets).filteredOn(each -> each.evicted).containsExactly(silent, unreachable);
    }

    @Test
    void configuredTimeoutReplacesTheSessionTimeout() {
        admission = newAdmission(2 * TIMEOUT_MS);
        Socket stalled = open().stallWith(1);
        pass(2 * TIMEOUT_MS);
        assertThat(stalled.evicted).isFalse();
        pass(250);
        assertThat(stalled.evicted).isTrue();
    }

    @Test
    void clientThatPingsButReadsNothingGetsNoFurtherReplyAndIsClosed() {
        Socket client = open().stallWith(UNREAD_BYTES);
        assertThat(client.flow.mayRead())
                .as("kazoo reads nothing while it sends")
                .isTrue();
        for (int ms = 0; ms <= TIMEOUT_MS; ms += 1_000) {
            client.send(1, PING, 1);
            pass(1_000);
        }
        assertThat(client.passed).isEmpty();
        assertThat(client.evicted).isTrue();
    }

    /** kazoo reads nothing while it sends. */
    @Test
    void clientWithTooMuchOutputMayFinishARequestBehindOthers() {
        freeTreeBytes = 100 * UNREAD_BYTES;
        Socket client = open().stallWith(UNREAD_BYTES).send(10, READ, REQUEST_BYTES);
        assertThat(client.sendPartOf(500).flow.mayRead()).isTrue();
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
        assertThat(client.reports).noneMatch(Cause::isRefusal);
        assertThat(client.flow.pause()).isEqualTo(Pause.UNREAD_OUTPUT);

        client.poll(0);
        assertThat(client.passed).hasSize(queued + OWN_REQUESTS);
    }

    @Test
    void sharedEventCountsOnce() {
        List<Socket> watchers = Stream.generate(this::open).limit(100).toList();
        for (int zxid = 1; zxid <= 10; zxid++) {
            WatchEvent event = event(zxid);
            watchers.forEach(each -> each.flow.onEvent(event));
        }
        assertThat(admission.usage().eventBytes()).isBetween(10L * 5_000, 13L * 5_000);
        for (Socket watcher : watchers) {
            for (int zxid = 1; zxid <= 10; zxid++) {
                assertThat(watcher.flow.takeEvent()).isEqualTo(event(zxid));
            }
        }
        assertThat(admission.usage().eventBytes()).isZero();
    }

    @Test
    void watcherThatIsFurthestBehindIsClosedWhenEventsNoLongerFit() {
        freeWatchBytes = UNREAD_BYTES;
        Socket healthy = open();
        Socket behind = open();
        int zxid = 0;
        while (!behind.evicted) {
            zxid++;
            healthy.flow.onEvent(event(zxid));
            behind.flow.onEvent(event(zxid));
            assertThat(healthy.flow.takeEvent()).isEqualTo(event(zxid));
        }
        assertThat(zxid).isEqualTo(2 * UNREAD_BYTES / 5_000);
        assertThat(behind.reports).containsExactly(Cause.UNSENT_EVENTS);
        assertThat(admission.usage().eventBytes()).isZero();
    }

    @Test
    void stalledWatchersOfOneTenantAreClosedBeforeAnothersBurst() {
        List<Socket> stalled = Stream.generate(() -> open("a")).limit(4).toList();
        for (int zxid = 1; zxid <= 12; zxid++) {
            stalled.get(zxid % 4).flow.onEvent(event(zxid));
        }
        Socket healthy = open("b");
        for (int zxid = 13; zxid <= 19; zxid++) {
            healthy.flow.onEvent(event(zxid));
        }
        assertThat(stalled).anyMatch(each -> each.evicted);
        assertThat(healthy.evicted).isFalse();
    }

    /** Otherwise it could set one-time watches again and again. */
    @Test
    void unsentEventsDelayTheReadsOfTheirClient() {
        Socket client = open();
        for (int zxid = 1; zxid <= 11; zxid++) {
            client.flow.onEvent(event(zxid));
        }
        assertThat(client.flow.hasTooMuchOutput(0)).isTrue();
        assertThat(client.flow.takeEvent()).isNotNull();
        assertThat(client.poll(0).retries).isOne();
    }

    private static WatchEvent event(long zxid) {
        return new WatchEvent(1, EventType.DELETED, "/" + "x".repeat(4_903), zxid);
    }

    @Test
    void stalledTenantsThatExceedEveryLimitDoNotStopAnother() {
        for (String tenant : List.of("a", "b", "c")) {
            open(tenant).stallWith(2 * UNREAD_BYTES);
            open(tenant).sendPartOf(5_000);
            Stream.generate(() -> open(tenant).send(OWN_REQUESTS, READ, REQUEST_BYTES / OWN_REQUESTS))
                    .limit(100)
                    .forEach(each -> {});
        }
        Socket other = open("d");
        assertThat(other.send(1, READ, 10).passed).hasSize(1);
        assertThat(other.flow.tryReserveReply(LARGE_BYTES)).isTrue();
        assertThat(other.poll(1).sendPartOf(LARGE_BYTES).flow.pause()).isEqualTo(Pause.NONE);
    }

    @Test
    void tenantLeavesOutputForOthers() {
        Socket greedy = open("a").stallWith(UNREAD_BYTES * 8 / 9 + 1);
        assertThat(greedy.flow.hasTooMuchOutput(0)).isTrue();
        assertThat(open("a").flow.tryReserveReply(LARGE_BYTES)).isFalse();
        Socket slow = open("b").stallWith(LARGE_BYTES);
        assertThat(slow.flow.hasTooMuchOutput(0)).isFalse();
        assertThat(slow.flow.tryReserveReply(LARGE_BYTES)).isTrue();
    }

    @Test
    void soleTenantMayUseAllOutput() {
        open().stallWith(UNREAD_BYTES * 8 / 9 + 1);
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
        pass(2 * TIMEOUT_MS);
        assertThat(sockets).noneMatch(each -> each.evicted);
    }

    @Test
    void waitMovesWithItsConnectionToAnotherTenant() {
        open("a").stallWith(UNREAD_BYTES * 8 / 9 + 1);
        Socket waiting = open("a");
        assertThat(waiting.flow.tryReserveReply(LARGE_BYTES)).isFalse();
        waiting.flow.setTenant("b");
        assertThat(waiting.retries).isOne();
    }

    @Test
    void oneAddressGetsHalfOfTheMemoryForLargeRequests() {
        Socket first = open().sendPartOf(500);
        Socket second = open().sendPartOf(300);
        assertThat(second.flow.pause()).isEqualTo(Pause.PARTIAL_REQUEST);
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

    @Test
    void mediumRequestsHaveMemoryOfTheirOwn() {
        open().sendPartOf(5_000);
        List<Socket> medium =
                Stream.generate(() -> open().sendPartOf(SMALL_BYTES)).limit(10).toList();
        assertThat(medium).filteredOn(each -> each.flow.mayRead()).hasSize(5);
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
        pass(TIMEOUT_MS + 500);
        assertThat(clients).allMatch(each -> each.evicted);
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
                    if (socket.hasInput) {
                        socket.flow.onPausedSocket(true, true);
                    }
                    socket.poll(0);
                }
            }
        }
    }
}
