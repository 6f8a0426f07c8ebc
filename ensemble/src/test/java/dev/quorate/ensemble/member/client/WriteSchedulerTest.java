package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.RecordedConnection.Reply;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.zab.Payload;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how clients share the writes of an ensemble, in virtual time. The ensemble commits in order, after a fixed
 * latency, and at most {@link #WRITES_PER_MS}.
 */
class WriteSchedulerTest extends ClientRig {
    private static final int WRITES_PER_MS = 40;

    private record InFlight(long dueMs, Payload payload) {}

    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private final List<Writer> writers = new ArrayList<>();
    private int latencyMs = 2;

    /** A client that keeps a number of writes in flight, and checks the order of their replies. */
    private final class Writer {
        private final RecordedConnection connection = connect();
        private final ArrayDeque<Long> sentMs = new ArrayDeque<>();
        private int depth;
        private final Request write;
        private int lastXid;
        private long lastZxid;
        private int answered;
        private long slowestMs;

        Writer(int depth, int dataBytes) {
            this(
                    depth,
                    new Request.Write(
                            new Command.SetData("/", new Bytes(new byte[dataBytes]), -1), Request.ReplyShape.PLAIN));
        }

        Writer(int depth, Request write) {
            this.depth = depth;
            this.write = write;
            writers.add(this);
        }

        void step() {
            for (Object sent : connection.sent) {
                Reply reply = (Reply) sent;
                if (reply.xid() != lastXid - sentMs.size() + 1 || reply.zxid() <= lastZxid) {
                    throw new AssertionError("Out of order: " + reply);
                }
                lastZxid = reply.zxid();
                slowestMs = Math.max(slowestMs, clock.nowMs - sentMs.remove());
                answered++;
            }
            connection.sent.clear();
            List<ClientRequest> requests = new ArrayList<>();
            while (sentMs.size() < depth) {
                sentMs.add(clock.nowMs);
                requests.add(new ClientRequest(++lastXid, write));
            }
            clients.onRequests(connection, requests);
        }
    }

    @Test
    void quietClientsDoNotWaitBehindAFlood() {
        List<Writer> flood = flood(10, 1_000);
        Writer single = new Writer(1, 100);
        Writer pipelining = new Writer(10, 100);
        run(500);
        run(500);
        assertThat(single.slowestMs).isLessThanOrEqualTo(5L * latencyMs);
        assertThat(pipelining.slowestMs).isLessThanOrEqualTo(15L * latencyMs);
        assertThat(answered(writers)).isGreaterThan(500 * WRITES_PER_MS * 99 / 100);
        assertThat(flood).allSatisfy(each -> assertThat(each.answered).isBetween(1_500, 2_000));
    }

    @Test
    void moderateLoadIsNotHeld() {
        latencyMs = 1;
        flood(10, 20);
        run(500);
        assertThat(forwarder.size()).isEqualTo(200);
    }

    @Test
    void clientsShareBytesAndNotRequests() {
        Writer small = new Writer(1_000, 100);
        Writer large = new Writer(20, 60_000);
        run(200);
        run(1_000);
        assertThat(small.answered).isBetween(70 * large.answered, 120 * large.answered);
    }

    @Test
    void clientsShareOperationsAndNotOnlyBytes() {
        int operations = 500;
        Writer single = new Writer(1_000, 100);
        Writer multis = new Writer(
                4,
                new Request.WriteMulti(
                        new Command.Multi(Collections.nCopies(operations, new Command.Check("/", -1))),
                        Collections.nCopies(operations, Request.ReplyShape.PLAIN)));
        run(200);
        run(1_000);
        assertThat(single.answered).isBetween(multis.answered * operations / 2, multis.answered * operations * 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 50})
    void windowGrowsWithTheLatencyOfDisksAndLinks(int slowMs) {
        latencyMs = slowMs;
        flood(10, 1_000);
        run(200 + 10 * slowMs);
        run(500);
        assertThat(answered(writers)).isGreaterThan(500 * WRITES_PER_MS * 99 / 100);
    }

    @Test
    void windowFollowsADiskThatSlowsDownAndRecovers() {
        flood(10, 1_000);
        Writer single = new Writer(1, 100);
        run(200);
        latencyMs = 30;
        runThroughTwoProbes();
        run(300);
        assertThat(answered(writers)).isGreaterThan(300 * WRITES_PER_MS * 99 / 100);
        latencyMs = 2;
        runThroughTwoProbes();
        run(200);
        assertThat(single.slowestMs).isLessThanOrEqualTo(5L * latencyMs);
    }

    @Test
    void soleWriterHasAllItsWritesInFlight() {
        flood(1, 1_000);
        Writer other = new Writer(0, 100);
        run(1_200);
        assertThat(forwarder.size()).isEqualTo(1_000);
        other.depth = 1;
        run(200);
        assertThat(forwarder.size()).isLessThan(400);
    }

    @Test
    void manyLightClientsDoNotStopABusyOne() {
        List<Writer> light = flood(300, 4);
        Writer busy = new Writer(100, 100);
        run(300);
        run(300);
        assertThat(busy.answered).isGreaterThanOrEqualTo(light.getFirst().answered);
    }

    @Test
    void handshakesAndPingsPassHeldWrites() {
        Writer flooding = flood(10, 1_000).getLast();
        run(300);
        int before = forwarder.size();
        clients.onConnect(new RecordedConnection(), 0, TIMEOUT_MS, 0, new byte[16]);
        assertThat(forwarder.size()).isEqualTo(before + 1).isLessThan(400);
        send(flooding.connection, new Request.Ping());
        assertThat(flooding.connection.replies()).extracting(Reply::xid).containsExactly(-2);
    }

    /** The first probe is skipped if its interval had a calm round. */
    private void runThroughTwoProbes() {
        for (int probes = 0; probes < 2; probes++) {
            leaderClockOffsetMs += 10_000;
            run(500);
        }
    }

    private List<Writer> flood(int connections, int depth) {
        List<Writer> added = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            added.add(new Writer(depth, 100));
        }
        return added;
    }

    private static int answered(List<Writer> some) {
        return some.stream().mapToInt(each -> each.answered).sum();
    }

    /** Runs one batch in each millisecond. The writers' figures cover only the last run. */
    private void run(int durationMs) {
        for (Writer writer : writers) {
            writer.answered = 0;
            writer.slowestMs = 0;
        }
        for (int ms = 0; ms < durationMs; ms++) {
            clock.nowMs++;
            if (ms % 10 == 0) {
                reporter.lease().renew(clock.nowMs);
                clients.tick();
            }
            for (int i = 0;
                    i < WRITES_PER_MS
                            && !inFlight.isEmpty()
                            && inFlight.element().dueMs() <= clock.nowMs;
                    i++) {
                commit(inFlight.remove().payload());
            }
            writers.forEach(Writer::step);
            endBatch();
            forwarder.takeUnsent((firstSeq, payloads) ->
                    payloads.forEach(payload -> inFlight.add(new InFlight(clock.nowMs + latencyMs, payload))));
        }
    }
}
