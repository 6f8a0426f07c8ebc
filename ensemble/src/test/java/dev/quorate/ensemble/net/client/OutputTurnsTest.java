package dev.quorate.ensemble.net.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.tls.TestTls;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Stat;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a TLS port that shares its thread with the loop, as on a member with few CPUs. */
@Tag("integration")
class OutputTurnsTest {
    private static final int EXISTS = 3;
    private static final int READERS = 60;
    private static final int REPLY_BYTES = 300_000;
    private static final int LATER_XID = 2;

    private final TestCa ca = new TestCa("ca");
    private final Network network = new Network(1);
    private final FakeClients clients = new FakeClients();
    private final List<RawClient> sessions = new ArrayList<>();
    private final CompletableFuture<Long> repliesBegunBeforeLaterRequest = new CompletableFuture<>();
    private volatile LongSupplier packetsSent = () -> 0;

    @AfterEach
    void closeAll() throws IOException {
        network.close();
        for (RawClient session : sessions) {
            session.close();
        }
    }

    @Test
    void requestIsReadBeforeACrowdsLargeRepliesAreEncrypted(@TempDir Path folder) throws Exception {
        clients.hold = true;
        clients.response =
                new Response.Data(new Bytes(new byte[REPLY_BYTES]), new Stat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0));
        try (var server = newServer(folder)) {
            InetSocketAddress address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            RawClient other = session(address);
            List<RawClient> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                readers.add(session(address));
                readers.getLast().send(RawClient.request(1, EXISTS));
            }
            await().until(() -> clients.xids.size() == READERS);
            long sentBefore = server.traffic().packetsSent();
            packetsSent = () -> server.traffic().packetsSent() - sentBefore;

            network.loop()
                    .submit(() -> {
                        other.send(RawClient.request(LATER_XID, EXISTS));
                        clients.answerAll();
                        return null;
                    })
                    .get();

            assertThat(repliesBegunBeforeLaterRequest.get(60, TimeUnit.SECONDS)).isLessThan(READERS);
            for (RawClient reader : readers) {
                assertThat(reader.requireReply().body()).hasSizeGreaterThan(REPLY_BYTES);
            }
        }
    }

    @Test
    void repliesWithManyPartsAreEncodedOnAnotherThreadAndKeepTheirOrder(@TempDir Path folder) throws Exception {
        int count = 20_000;
        Set<Thread> encoders = ConcurrentHashMap.newKeySet();
        var parts = new AbstractList<Response.Part>() {
            @Override
            public Response.Part get(int index) {
                encoders.add(Thread.currentThread());
                return new Response.Part(Response.Kind.CHECK, Response.Done.DONE);
            }

            @Override
            public int size() {
                return count;
            }
        };
        clients.response = new Response.Multi(parts);
        try (var server = newServer(folder)) {
            RawClient client = session(server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
            for (int xid = 1; xid <= 3; xid++) {
                client.send(RawClient.request(xid, EXISTS));
            }
            for (int xid = 1; xid <= 3; xid++) {
                RawClient.Reply reply = client.requireReply();
                assertThat(reply.xid()).isEqualTo(xid);
                assertThat(reply.body()).hasSize(9 * (count + 1));
            }
            assertThat(encoders)
                    .doesNotContain(network.loop().submit(Thread::currentThread).get());
        }
    }

    private ClientServer newServer(Path folder) throws Exception {
        var limits = new ClientLimits(
                new ClientLimits.Connections(100, 100, 60_000, 60_000, 60_000, 2000, 16 << 20, 64 << 20),
                new ClientLimits.Requests(1_048_575, 0, 10, 100, 1 << 20, 1 << 20));
        return new ClientServer(
                network,
                limits,
                TestTls.port(ca, folder),
                this::onLoop,
                clients,
                (_, _) -> {},
                new Histogram(),
                new ClientMetrics());
    }

    private void onLoop(Runnable task) {
        network.loop().execute(() -> {
            task.run();
            if (clients.xids.contains(LATER_XID)) {
                repliesBegunBeforeLaterRequest.complete(packetsSent.getAsLong());
            }
        });
    }

    private RawClient session(InetSocketAddress address) throws IOException {
        var session = new RawClient(ca.anonymousContext().getSocketFactory().createSocket(), address, 60_000);
        sessions.add(session);
        assertThat(session.handshake()).isPositive();
        return session;
    }
}
