package dev.quorate.ensemble.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.Relay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Peer links over real sockets: handshake, authentication, reconnects and queue limits. */
@Tag("integration")
class PeerTransportTest {
    private static final byte[] KEY = "a key that all members share".getBytes(UTF_8);

    private final List<TestPeer> peers = new ArrayList<>();
    private List<InetSocketAddress> addresses = List.of();

    @AfterEach
    void closeAll() {
        peers.forEach(TestPeer::close);
    }

    @Test
    void allMembersLinkToEachOther() throws IOException {
        start(3, KEY);
        for (var member : peers) {
            for (var other : peers) {
                if (other != member) {
                    member.awaitLink(other.id);
                }
            }
        }
        assertThat(peers.get(0).events).contains("up 2 1002 7 c");
    }

    @Test
    void messagesOfAnySizeArriveInOrder() throws IOException {
        startPair(KEY);
        var sent = new ArrayList<Message>();
        for (int i = 0; i < 500; i++) {
            sent.add(i % 100 == 50 ? propose(i, 3, 300_000) : propose(i, 5, 100));
        }
        peers.get(0).send(2, sent);
        await().untilAsserted(() -> assertThat(peers.get(1).messages).isEqualTo(sent));
    }

    @Test
    void oversizedMessageIsSplit() throws IOException {
        startPair(null);
        var large = propose(1, 60, 900_000);
        peers.get(1).send(1, large);
        await().untilAsserted(() -> assertThat(entries(peers.get(0).messages)).isEqualTo(large.entries()));
        assertThat(peers.get(0).messages).hasSizeGreaterThan(10);
    }

    @Test
    void drainedQueueIsReported() throws IOException {
        startPair(null);
        peers.get(0).send(2, propose(1, 40, 100_000));
        await().untilAsserted(() -> assertThat(peers.get(0).events).contains("drained 2"));
        assertThat(peers.get(0)
                        .onLoop(() -> peers.get(0)
                                .transport
                                .queuedBytes(2, peers.get(0).link(2))))
                .isLessThan(1 << 20);
    }

    @Test
    void brokenLinkIsReportedAndReestablished() throws IOException {
        startPair(KEY);
        long before = peers.get(0).link(2);
        peers.get(0).onLoop(() -> {
            peers.get(0).transport.disconnect(2, before, "test");
            return 0;
        });
        await().untilAsserted(() -> assertThat(peers.get(0).link(2)).isGreaterThan(before));
        await().untilAsserted(() -> assertThat(peers.get(1).events).contains("down 1"));
        awaitPair();
        assertThat(peers.get(0).events).containsSubsequence("down 2", "up 2 1002 7 c");
    }

    @Test
    void restartedMemberIsLinkedAgain() throws IOException {
        startPair(KEY);
        for (int id : new int[] {1, 2}) {
            var other = peers.get(2 - id);
            peers.get(id - 1).close();
            await().untilAsserted(() -> assertThat(other.links).doesNotContainKey(id));
            peers.set(id - 1, new TestPeer(id, addresses, KEY).start("c"));
            awaitPair();
        }
    }

    @Test
    void handshakeToleratesABlockedLoop() throws Exception {
        addresses = TestPeer.addresses(2);
        var late = new TestPeer(2, addresses, KEY);
        peers.add(new TestPeer(1, addresses, KEY).start("c"));
        peers.add(late.start("c"));
        var released = new CountDownLatch(1);
        var blocked = CompletableFuture.runAsync(() -> late.onLoop(() -> released.await(5, TimeUnit.SECONDS)));
        // Long enough for keepalives, but shorter than the handshake timeout.
        await().during(2 * TestPeer.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .until(() -> peers.get(0).transport.counters().refused() == 0);
        released.countDown();
        blocked.get(10, TimeUnit.SECONDS);
        awaitPair();
        assertThat(peers.get(0).transport.counters().refused()).isZero();
    }

    @Test
    void dialDelayedByDnsDoesNotReplaceTheLink() throws IOException {
        startPair(KEY);
        var caller = peers.get(0);
        long before = caller.link(2);
        // A recent link is never replaced, so keep dialing until the link is older.
        await().during(3 * TestPeer.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .until(() -> caller.onLoop(() -> {
                    caller.transport.connector().dial(caller.members.get(1), () -> {});
                    return caller.link(2) == before;
                }));
    }

    @Test
    void messagesForAStaleLinkAreDropped() throws IOException {
        startPair(null);
        peers.get(0).onLoop(() -> {
            peers.get(0).transport.send(2, peers.get(0).link(2) + 1, new MemberMessage.SyncRequest(1));
            return 0;
        });
        peers.get(0).send(2, new MemberMessage.SyncRequest(2));
        await().untilAsserted(
                        () -> assertThat(peers.get(1).messages).containsExactly(new MemberMessage.SyncRequest(2)));
    }

    @Test
    void peerWithADifferentKeyIsRefused() throws IOException {
        startPair(KEY, "another key, as long as it must be".getBytes(UTF_8), "c", "c");
        await().untilAsserted(() -> assertThat(peers.get(0).transport.counters().authFailures()
                        + peers.get(1).transport.counters().authFailures())
                .isPositive());
        await().untilAsserted(() -> assertThat(peers)
                .allSatisfy(peer -> assertThat(peer.transport.dialFailures())
                        .singleElement()
                        .extracting(DialFailure::message)
                        .asString()
                        .contains("the peer keys differ")));
        assertNeverLinked();
    }

    @Test
    void peerWithoutAKeyIsRefused() throws IOException {
        startPair(KEY, null, "c", "c");
        awaitRefusal();
        assertNeverLinked();
    }

    @Test
    void peerOfAnotherEnsembleIsRefused() throws IOException {
        startPair(KEY, KEY, "c", "d");
        await().untilAsserted(() ->
                assertThat(peers).allMatch(member -> member.transport.counters().refused() > 0));
        assertNeverLinked();
    }

    @Test
    void peerWithoutAClusterIdIsAccepted() throws IOException {
        startPair(KEY, KEY, "c", "");
        awaitPair();
    }

    @Test
    void peerWithARolledBackDiskIsRefusedAndNotified() throws IOException {
        startPair(KEY);
        peers.get(1).rollbackPorts.durableCommittedZxid = 0x50;
        peers.get(1)
                .onLoop(Executors.callable(() -> peers.get(1).rollbackDetector.announce(peers.get(1).transport)));
        await().untilAsserted(() -> {
            peers.get(0).rollbackDetector.persist();
            assertThat(peers.get(0).rollbackPorts.stored)
                    .containsExactly(TestPeer.defaultWatermark(2).at(0x50));
        });
        peers.removeLast().close();
        var older = start(new DiskWatermark(2, 1002, 8, 80, 0x4f), List.of(), KEY);
        await().untilAsserted(() ->
                assertThat(older.rollbackReports).first().asString().contains("member 1 ", "0x50", "0x4f"));
        awaitRefusal();
        assertThat(older.events).isEmpty();
        peers.removeLast().close();
        start(new DiskWatermark(2, 1002, 8, 81, 0x50), List.of(), KEY);
        awaitPair();
    }

    @Test
    void mutualRollbackEvidenceReachesBothMembers() throws IOException {
        startWithMutualRollbackEvidence(KEY);
        await().untilAsserted(() -> assertThat(peers).noneMatch(member -> member.rollbackReports.isEmpty()));
        assertNeverLinked();
    }

    @Test
    void twinGetsNoLinkAndExchangesNoRollbackEvidence() throws IOException {
        startPair(KEY);
        var member = peers.get(0);
        long link = member.link(2);
        var twin = startElsewhere(List.of(new DiskWatermark(1, 1001, 9, 90, 0)));

        await().untilAsserted(() -> assertThat(member.log.lines()).anyMatch(line -> line.contains("twin of member 2")));
        assertThat(member.link(2)).isEqualTo(link);
        assertThat(twin.events).isEmpty();
        assertThat(peers).allMatch(each -> each.rollbackReports.isEmpty());
    }

    @Test
    void memberAtItsAddressTakesTheLinkBackFromATwin() throws IOException {
        addresses = TestPeer.addresses(2);
        var member = start(TestPeer.defaultWatermark(1), List.of(), KEY);
        startElsewhere(List.of());
        member.awaitLink(2);

        start(new DiskWatermark(2, 2002, 1, 10, 0), List.of(), KEY).awaitLink(1);
        await().until(() -> !member.onLoop(member.twins::twins).isEmpty());
        assertThat(member.events).endsWith("down 2", "up 2 2002 1 c");
    }

    @Test
    void laterGenerationFromAnotherAddressDoesNotReachAMemberInSync() throws IOException {
        addresses = TestPeer.addresses(2);
        var member = start(TestPeer.defaultWatermark(1), List.of(), KEY);
        member.onLoop(Executors.callable(() -> member.twins.onRoleChanged(true, 1)));
        var twin = startElsewhere(List.of());
        twin.awaitLink(1);
        var lead = new Message.Lead(1 << 24, true, 1 << 24, 0);

        twin.send(1, List.of(lead, new MemberMessage.SyncRequest(1)));
        await().until(() -> !member.onLoop(member.twins::twins).isEmpty());
        assertThat(member.messages).isEmpty();

        var recovered = start(new DiskWatermark(2, 1002, 8, 80, 0), List.of(), KEY);
        await().untilAsserted(() -> {
            recovered.send(1, lead);
            assertThat(member.messages).containsOnly(lead);
        });
    }

    @Test
    void proofCoversTheEvidence() {
        var proof = new PeerProof(List.of(KEY));
        byte[] hello = {1};
        assertThat(proof.compute(true, new byte[] {1}, hello, hello))
                .isNotEqualTo(proof.compute(true, new byte[] {2}, hello, hello));
    }

    @Test
    void rollbackEvidenceFromAnUnauthenticatedPeerIsIgnored() throws IOException {
        startWithMutualRollbackEvidence("another key".getBytes(UTF_8));
        awaitRefusal();
        assertThat(peers).allMatch(member -> member.rollbackReports.isEmpty());
    }

    @Test
    void peerWithAnUnexpectedIdIsRefused() throws IOException {
        addresses = TestPeer.addresses(2);
        peers.add(new TestPeer(1, addresses, KEY).start("c"));
        peers.add(new TestPeer(2, addresses, KEY).startWithoutDialing(9, "c"));
        awaitRefusal();
        assertNeverLinked();
    }

    @Test
    void membersWithStaleDnsFindEachOtherThroughAThird() throws IOException {
        addresses = new ArrayList<>(TestPeer.addresses(3));
        for (int id = 1; id <= 3; id++) {
            addresses.set(
                    id - 1,
                    new InetSocketAddress("127.0.0." + id, addresses.get(id - 1).getPort()));
        }
        for (int id = 1; id <= 3; id++) {
            peers.add(new TestPeer(id, addresses, KEY).startWithoutDialing(id, "c"));
        }
        var members = peers.get(0).members;
        var staleAddresses = members.stream()
                .map(it -> new PeerAddress(it.id(), "gone.invalid", it.port()))
                .toList();
        peers.get(0).setPeers(5, staleAddresses);
        peers.get(1).setPeers(5, staleAddresses);
        assertThat(peers.get(0).links).isEmpty();
        peers.get(2).setPeers(5, members);
        peers.get(0).awaitLink(2);
        peers.get(1).awaitLink(1);
    }

    @Test
    void joiningMemberDialsFirstAndIsDialedOnceConfigured() throws IOException {
        addresses = TestPeer.addresses(3);
        var initialMembers = addresses.subList(0, 2);
        peers.add(new TestPeer(1, initialMembers, KEY).start("c"));
        peers.add(new TestPeer(2, initialMembers, KEY).start("c"));
        var joiner = new TestPeer(3, initialMembers, KEY);
        peers.add(joiner);
        joiner.start("");
        peers.get(0).awaitLink(3);
        peers.get(1).awaitLink(3);
        var members = new ArrayList<>(joiner.members);
        members.add(new PeerAddress(3, "127.0.0.1", addresses.get(2).getPort()));
        peers.forEach(member -> member.setPeers(9, members));
        await().untilAsserted(() -> assertThat(peers.get(1).directories.get(3)).isEqualTo(new Directory(9, members)));
        joiner.setPeers(9, List.of(members.get(2)));
        for (int id = 1; id <= 2; id++) {
            long link = joiner.link(id);
            int other = id;
            joiner.onLoop(() -> {
                joiner.transport.disconnect(other, link, "test");
                return 0;
            });
        }
        await().untilAsserted(() -> assertThat(joiner.events).contains("down 1", "down 2"));
        joiner.awaitLink(1);
        joiner.awaitLink(2);
    }

    @Test
    void movedMemberIsDialedAtItsNewAddressAndRemovedMemberIsNotDialed() throws IOException {
        startPair(KEY);
        peers.get(1).close();
        await().untilAsserted(() -> assertThat(peers.get(0).links).doesNotContainKey(2));
        var elsewhere = TestPeer.addresses(1).getFirst();
        peers.set(1, new TestPeer(2, List.of(addresses.get(0), elsewhere), KEY));
        var moved = List.of(peers.get(0).members.get(0), peers.get(1).members.get(1));
        peers.get(0).setPeers(5, moved);
        peers.get(1).startWithoutDialing(2, "c");
        peers.get(0).awaitLink(2);
        peers.get(0).setPeers(6, List.of(moved.get(0)));
        long link = peers.get(0).link(2);
        peers.get(0).onLoop(() -> {
            peers.get(0).transport.disconnect(2, link, "test");
            return 0;
        });
        await().untilAsserted(() -> assertThat(peers.get(0).links).doesNotContainKey(2));
        await().during(Duration.ofMillis(3 * TestPeer.TIMEOUT_MS))
                .atMost(Duration.ofSeconds(10))
                .until(() -> !peers.get(0).links.containsKey(2));
        peers.get(1).setPeers(6, moved);
        peers.get(0).awaitLink(2);
    }

    @Test
    void garbageOnThePeerPortDoesNotAffectLinks() throws IOException {
        startPair(KEY);
        var random = new Random(5);
        for (int i = 0; i < 50; i++) {
            try (var socket =
                    new Socket(addresses.get(0).getAddress(), addresses.get(0).getPort())) {
                byte[] bytes = new byte[1 + random.nextInt(200)];
                random.nextBytes(bytes);
                socket.getOutputStream().write(bytes);
            }
        }
        peers.get(1).send(1, new MemberMessage.SyncRequest(3));
        await().untilAsserted(
                        () -> assertThat(peers.get(0).messages).containsExactly(new MemberMessage.SyncRequest(3)));
        assertThat(peers.get(0).events).doesNotContain("down 2");
    }

    @Test
    void unauthenticatedConnectionsAreLimited() throws IOException {
        startPair(KEY);
        var sockets = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 100; i++) {
                sockets.add(new Socket(
                        addresses.get(0).getAddress(), addresses.get(0).getPort()));
            }
            await().untilAsserted(() ->
                    assertThat(peers.get(0).transport.counters().refused()).isGreaterThan(30));
            assertThat(peers.get(0).events).doesNotContain("down 2");
            peers.get(0).onLoop(() -> {
                peers.get(0).transport.disconnect(2, peers.get(0).link(2), "test");
                return 0;
            });
            await().untilAsserted(() -> assertThat(peers.get(0).events).contains("down 2"));
            peers.get(0).awaitLink(2);
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void peerWithAFullSendQueueIsDisconnected() throws IOException {
        addresses = TestPeer.addresses(2);
        peers.add(new TestPeer(1, addresses, null, 8 << 20).start("c"));
        peers.add(new TestPeer(2, addresses, null).start("c"));
        awaitPair();
        peers.get(0).send(2, propose(1, 100, 900_000));
        await().untilAsserted(() -> assertThat(peers.get(0).events).contains("down 2"));
    }

    /** Heartbeats queue behind a long message, so a leader would otherwise time out whenever it sends one. */
    @Test
    void partialMessageCountsAsActivity() throws IOException {
        addresses = TestPeer.addresses(2);
        var pieces = new Semaphore(Integer.MAX_VALUE);
        try (var slow = Relay.throttling(addresses.get(1).getPort(), pieces)) {
            var called = new TestPeer(2, addresses, KEY).startWithoutDialing(2, "c");
            peers.add(new TestPeer(1, List.of(addresses.get(0), slow.socketAddress()), KEY).start("c"));
            peers.add(called);
            awaitPair();
            pieces.drainPermits();
            var large = propose(1, 1, 3 << 20);
            peers.get(0).send(2, large);
            await().untilAsserted(() -> {
                pieces.release(1);
                assertThat(peers.get(1).events).contains("activity 1");
            });
            assertThat(peers.get(1).messages).isEmpty();
            pieces.release(1000);
            await().untilAsserted(() -> assertThat(peers.get(1).messages).containsExactly(large));
        }
    }

    @Test
    void peerPausedByAFullDiskQueueCountsAsActive() throws IOException {
        startPair(KEY);
        peers.get(1).diskIsFull = true;
        peers.get(0).send(2, propose(1, 1, 100));
        await().untilAsserted(() -> assertThat(peers.get(1).messages).hasSize(1));
        peers.get(1).send(1, List.of()); // runs after the first message was processed, so reading is paused
        assertThat(peers.get(1).events).contains("activity 1");
        peers.get(0).send(2, propose(2, 1, 100));
        peers.get(1).send(1, propose(1, 1, 100));
        await().untilAsserted(() -> assertThat(peers.get(0).messages).hasSize(1));
        assertThat(peers.get(1).messages).hasSize(1);
        peers.get(1).diskIsFull = false;
        peers.get(1).send(1, List.of());
        await().untilAsserted(() -> assertThat(peers.get(1).messages).hasSize(2));
    }

    @Test
    void unencodableMessageClosesTheLinkAndIsCounted() throws IOException {
        addresses = TestPeer.addresses(2);
        peers.add(new TestPeer(1, addresses, null, 2L * PeerFrames.MAX_BODY_BYTES).start("c"));
        peers.add(new TestPeer(2, addresses, null).start("c"));
        awaitPair();
        peers.get(0).send(2, List.of(propose(1, 1, 100), propose(2, 1, PeerFrames.MAX_BODY_BYTES), propose(3, 1, 100)));
        await().untilAsserted(() -> assertThat(peers.get(0).events).containsSubsequence("down 2", "up 2 1002 7 c"));
        awaitPair();
        assertThat(peers.get(0).transport.counters().unwritable()).isOne();
        assertThat(peers.get(1).messages).as("messages after the lost one").doesNotContain(propose(3, 1, 100));
    }

    @Test
    void unreachablePeerIsLoggedAsWarning() throws IOException {
        addresses = TestPeer.addresses(2);
        peers.add(new TestPeer(1, addresses, KEY).start("c"));
        await().untilAsserted(() -> assertThat(peers.get(0).log.lines())
                .singleElement()
                .asString()
                .startsWith("WARN Cannot connect to member 2 at \"127.0.0.1:"
                        + addresses.get(1).getPort()));
        assertThat(peers.get(0).transport.dialFailures())
                .extracting(DialFailure::kind)
                .containsExactly(DialFailure.Kind.UNREACHABLE);

        peers.add(new TestPeer(2, addresses, KEY).start("c"));
        awaitPair();
        assertThat(peers.get(0).transport.dialFailures()).isEmpty();
    }

    @Test
    void unresolvablePeerIsLoggedAsWarning() throws IOException {
        addresses = TestPeer.addresses(1);
        peers.add(new TestPeer(1, addresses, KEY).start("c"));
        // A malformed IPv6 literal fails to resolve without a DNS query.
        peers.get(0).setPeers(2, List.of(new PeerAddress(2, "[x]", 2888)));
        await().untilAsserted(() -> assertThat(peers.get(0).log.lines())
                .containsExactly("WARN Cannot connect to member 2 at \"[x]:2888\": the host name cannot be resolved"));
        assertThat(peers.get(0).transport.dialFailures())
                .containsExactly(new DialFailure(
                        2, DialFailure.Kind.UNRESOLVED, "the host name cannot be resolved (\"[x]:2888\")"));
    }

    @Test
    void clusterIdOfAPeerCannotForgeALogLine() throws IOException {
        startPair(KEY, KEY, "c", "d\nERROR forged");
        await().untilAsserted(() -> assertThat(peers.get(0).log.lines()).anyMatch(line -> line.contains("forged")));
        assertThat(peers.get(0).log.lines()).noneMatch(line -> line.contains("\n"));
    }

    private void start(int count, byte @Nullable [] key) throws IOException {
        addresses = TestPeer.addresses(count);
        for (int id = 1; id <= count; id++) {
            peers.add(new TestPeer(id, addresses, key).start("c"));
        }
    }

    private void startPair(byte @Nullable [] key) throws IOException {
        start(2, key);
        awaitPair();
    }

    private void startPair(byte @Nullable [] key1, byte @Nullable [] key2, String cluster1, String cluster2)
            throws IOException {
        addresses = TestPeer.addresses(2);
        peers.add(new TestPeer(1, addresses, key1).start(cluster1));
        peers.add(new TestPeer(2, addresses, key2).start(cluster2));
    }

    private void startWithMutualRollbackEvidence(byte[] secondKey) throws IOException {
        addresses = TestPeer.addresses(2);
        start(TestPeer.defaultWatermark(1), List.of(new DiskWatermark(2, 1002, 9, 90, 0)), KEY);
        start(TestPeer.defaultWatermark(2), List.of(new DiskWatermark(1, 1001, 9, 90, 0)), secondKey);
    }

    private TestPeer start(DiskWatermark watermark, List<DiskWatermark> remembered, byte[] key) throws IOException {
        peers.add(new TestPeer(watermark, remembered, addresses, key, 1 << 20).start("c"));
        return peers.getLast();
    }

    /** Starts another process on the disk of member 2, at an address that member 1 does not know. */
    private TestPeer startElsewhere(List<DiskWatermark> remembered) throws IOException {
        var own = List.of(addresses.getFirst(), TestPeer.addresses(1).getFirst());
        peers.add(new TestPeer(new DiskWatermark(2, 1002, 7, 71, 0), remembered, own, KEY, 1 << 20).start("c"));
        return peers.getLast();
    }

    private void awaitPair() {
        peers.get(0).awaitLink(2);
        peers.get(1).awaitLink(1);
    }

    private void awaitRefusal() {
        await().untilAsserted(() -> assertThat(peers.get(0).transport.counters().refused()
                        + peers.get(1).transport.counters().refused())
                .isGreaterThan(2));
    }

    private void assertNeverLinked() {
        peers.forEach(member -> assertThat(member.events).isEmpty());
    }

    static Message.Propose propose(long firstCounter, int entries, int bytes) {
        return new Message.Propose(
                1,
                IntStream.range(0, entries)
                        .mapToObj(i -> new Entry(Zxid.of(1, firstCounter * 1000 + i), 5, new Payload(new byte[bytes])))
                        .toList());
    }

    private static List<Entry> entries(List<Message> messages) {
        return messages.stream()
                .flatMap(message -> ((Message.Propose) message).entries().stream())
                .toList();
    }
}
