package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.Listener;
import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.member.rollback.FakeRollbackPorts;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A peer transport with its own loop and a listener that records every event. */
public final class TestPeer implements Listener, AutoCloseable {
    static final int TIMEOUT_MS = 1000;

    final int id;
    final PeerTransport transport;
    final Map<Integer, Long> links = new ConcurrentHashMap<>();
    final List<String> events = new CopyOnWriteArrayList<>();
    final List<PeerAddress> members;
    final Map<Integer, Directory> directories = new ConcurrentHashMap<>();
    final List<Message> messages = new CopyOnWriteArrayList<>();
    final RecordingLogger log = new RecordingLogger();
    volatile boolean diskIsFull;
    volatile boolean catchesUp;
    final FakeRollbackPorts rollbackPorts = new FakeRollbackPorts();
    final DiskRollbackDetector rollbackDetector;
    final TwinDetector twins = new TwinDetector(() -> System.nanoTime() / 1_000_000, TIMEOUT_MS);
    /** The rollback reports against this member's disk, as "reporter: evidence". */
    final List<String> rollbackReports = rollbackPorts.rollbacks;

    private final Network network = new Network(1);
    /** The network's first thread, as in a real member. */
    private final ExecutorService loop = network.loop();

    /** The default disk watermark of a member. */
    static DiskWatermark defaultWatermark(int id) {
        return new DiskWatermark(id, 1000 + id, 7, 70, 0);
    }

    /** Returns loopback addresses with free ports for members 1 to count. */
    public static List<InetSocketAddress> addresses(int count) {
        return Stream.generate(FreePorts::nextAddress).limit(count).toList();
    }

    TestPeer(int id, List<InetSocketAddress> addresses, byte @Nullable [] key, long maxQueuedBytes) throws IOException {
        this(defaultWatermark(id), List.of(), addresses, key, maxQueuedBytes);
    }

    TestPeer(
            DiskWatermark start,
            List<DiskWatermark> remembered,
            List<InetSocketAddress> addresses,
            byte @Nullable [] key,
            long maxQueuedBytes)
            throws IOException {
        this(start, remembered, addresses, key, maxQueuedBytes, 2 * TIMEOUT_MS);
    }

    TestPeer(
            DiskWatermark start,
            List<DiskWatermark> remembered,
            List<InetSocketAddress> addresses,
            byte @Nullable [] key,
            long maxQueuedBytes,
            int linkTimeoutMs)
            throws IOException {
        this(start, remembered, addresses, key, maxQueuedBytes, linkTimeoutMs, PeerTls.NONE);
    }

    TestPeer(
            DiskWatermark start,
            List<DiskWatermark> remembered,
            List<InetSocketAddress> addresses,
            byte @Nullable [] key,
            long maxQueuedBytes,
            int linkTimeoutMs,
            PeerTls tls)
            throws IOException {
        this.id = start.id();
        this.rollbackDetector = rollbackPorts.newDetector(start, remembered);
        this.members = new ArrayList<>();
        for (int member = 1; member <= addresses.size(); member++) {
            var address = addresses.get(member - 1);
            members.add(new PeerAddress(member, address.getAddress().getHostAddress(), address.getPort()));
        }
        this.transport = new PeerTransport(
                network,
                new TransportSettings(
                        id <= addresses.size() ? addresses.get(id - 1) : null,
                        null,
                        key,
                        TIMEOUT_MS,
                        linkTimeoutMs,
                        maxQueuedBytes,
                        16 << 20),
                tls,
                rollbackDetector,
                twins,
                loop,
                () -> diskIsFull,
                log);
        transport.listen();
    }

    TestPeer(int id, List<InetSocketAddress> addresses, byte @Nullable [] key) throws IOException {
        this(id, addresses, key, 64 << 20);
    }

    TestPeer start(String clusterId) {
        startWithoutDialing(id, clusterId);
        setPeers(id, members);
        return this;
    }

    TestPeer startWithoutDialing(int claimedId, String clusterId) {
        onLoop(() -> {
            transport.start(this, self(claimedId, clusterId));
            return 0;
        });
        return this;
    }

    private LocalInfo self(int claimedId, String clusterId) {
        return new LocalInfo(
                claimedId,
                clusterId,
                new PeerInfo(
                        rollbackDetector.startWatermark().incarnation(),
                        rollbackDetector.startWatermark().boot(),
                        true,
                        1));
    }

    /** Replaces the ensemble configuration. */
    void setPeers(long version, List<PeerAddress> now) {
        onLoop(() -> {
            transport.setPeers(new Directory(version, now), now);
            return 0;
        });
    }

    void send(int peer, Message message) {
        send(peer, List.of(message));
    }

    void send(int peer, List<? extends Message> batch) {
        onLoop(() -> {
            for (var message : batch) {
                transport.send(peer, link(peer), message);
            }
            transport.flush();
            return 0;
        });
    }

    /** Returns the number of the link to the peer, or 0 if there is none. */
    long link(int peer) {
        return links.getOrDefault(peer, 0L);
    }

    <T> T onLoop(Callable<T> task) {
        try {
            return loop.submit(task).get(10, TimeUnit.SECONDS);
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    void awaitLink(int peer) {
        Awaitility.await().untilAsserted(() -> assertThat(links).containsKey(peer));
    }

    @Override
    public void onLinkUp(int peer, long link, PeerInfo info, String clusterId) {
        links.put(peer, link);
        events.add("up " + peer + " " + info.incarnation() + " " + info.boot() + " " + clusterId);
    }

    @Override
    public void onLinkDown(int peer, long link) {
        assertThat(links.remove(peer)).isEqualTo(link);
        events.add("down " + peer);
    }

    @Override
    public void onMessage(int peer, long link, Message message) {
        assertThat(links.get(peer)).isEqualTo(link);
        messages.add(message);
    }

    @Override
    public void onPartialMessage(int peer, long link) {
        events.add("activity " + peer);
    }

    @Override
    public boolean carriesCatchUp(int peer) {
        return catchesUp;
    }

    @Override
    public void onDirectory(int peer, Directory directory) {
        directories.put(peer, directory);
    }

    @Override
    public void onDrained(int peer, long link) {
        events.add("drained " + peer);
    }

    @Override
    public void close() {
        transport.close();
        network.close();
    }
}
