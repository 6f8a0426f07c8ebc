package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.migrate.files.Transactions;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.Jute;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.apache.zookeeper.server.util.SerializeUtils;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.ErrorTxn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which transactions {@link SourceFollower} copies. The test acts as ZooKeeper's leader, to send packets in
 * orders that a real one produces only rarely.
 */
@Tag("integration")
class SourceFollowerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int LEADERINFO = 17;
    private static final long EPOCH_START = Zxid.of(1, 0);
    /** The marker that ends the synchronization. */
    private static final long START = EPOCH_START + 2;

    private Socket leader;
    private SourceFollower follower;
    private ZooKeeperState state;

    @BeforeEach
    void synchronize() throws Exception {
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var socket = new Socket(port.getInetAddress(), port.getLocalPort());
            leader = port.accept();
            leader.setSoTimeout((int) LIMIT.toMillis());
            send(LEADERINFO, EPOCH_START, null);
            send(LearnerLink.SNAP, EPOCH_START, null);
            var archive = BinaryOutputArchive.getArchive(leader.getOutputStream());
            SerializeUtils.serializeSnapshot(new DataTree(), archive, Map.of());
            archive.writeString("BenWasHere", "signature");
            send(LearnerLink.NEWLEADER, EPOCH_START, null);
            var server = new SourceServer(1, "localhost", port.getLocalPort(), 1, 0, true);
            follower = new SourceFollower(LearnerLink.open(server, socket, LearnerLink.FOLLOWERINFO, 99));
        }
        var synchronizing = new FutureTask<>(follower::synchronize);
        Thread.ofPlatform().daemon().start(synchronizing);
        receive();
        receive();
        assertThat(receive().getZxid()).isEqualTo(EPOCH_START);
        // As in ZooKeeper 3.4, a transaction that ran during the snapshot follows NEWLEADER.
        propose(
                new TxnHeader(7, 0, EPOCH_START + 1, 0, ZooDefs.OpCode.create),
                new CreateTxn("/late", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, 1));
        send(LearnerLink.COMMIT, EPOCH_START + 1, null);
        proposeMarker(START);
        send(LearnerLink.COMMIT, START, null);
        state = synchronizing.get();
        receive();
        assertThat(receive().getZxid()).isEqualTo(START);
    }

    @AfterEach
    void close() throws IOException {
        follower.close();
        leader.close();
    }

    @Test
    void stateIncludesTransactionsThatFollowNewLeader() {
        assertThat(state.tree().getNode("/late")).isNotNull();
        assertThat(follower.synchronizedZxid()).isEqualTo(START);
    }

    @Test
    void writesStallFromAProposalUntilItsCommit() throws Exception {
        proposeCreate(1);
        await().atMost(LIMIT).until(() -> follower.stall().isPositive());

        send(LearnerLink.COMMIT, START + 1, null);
        receive();

        assertThat(follower.stall()).isZero();
    }

    @Test
    void proposalIsNeitherAcknowledgedNorCopiedBeforeItsCommit() throws Exception {
        proposeCreate(1);
        send(LearnerLink.PING, START + 1, null);

        assertThat(receive().getType()).isEqualTo(LearnerLink.PING);
        assertThat(follower.poll(Duration.ZERO)).isNull();

        send(LearnerLink.COMMIT, START + 1, null);

        assertThat(receive().getType()).isEqualTo(LearnerLink.ACK);
        assertThat(nextZxid()).isEqualTo(START + 1);
    }

    @Test
    void sealTakesTheUncommittedProposalsBeforeItAndNoneAfter() throws Exception {
        proposeCreate(1);
        proposeSeal(2);
        proposeCreate(3);
        send(LearnerLink.COMMIT, START + 1, null);
        leader.shutdownOutput();
        await().atMost(LIMIT).until(follower::hasEnded);

        follower.check();
        assertThat(List.of(nextZxid(), nextZxid())).containsExactly(START + 1, START + 2);
        assertThat(follower.poll(Duration.ZERO)).isNull();
    }

    @Test
    void commitOfTheSealShowsThatZooKeeperStillHasAQuorum() throws Exception {
        proposeSeal(1);
        send(LearnerLink.COMMIT, START + 1, null);
        receive();

        assertThatThrownBy(follower::check).hasMessageContaining("still has a quorum");
    }

    @Test
    void leavingWaitsForACommitOfTheSeal() throws Exception {
        proposeSeal(1);
        var leaving = new FutureTask<>(() -> catchThrowable(() -> follower.leave(LIMIT)));
        Thread thread = Thread.ofPlatform().start(leaving);
        await().atMost(LIMIT).until(() -> thread.getState() == Thread.State.TIMED_WAITING);

        send(LearnerLink.COMMIT, START + 1, null);

        assertThat(leaving.get()).hasMessageContaining("still has a quorum");
    }

    @Test
    void gapEndsTheCopy() throws Exception {
        proposeCreate(1);
        proposeCreate(3);
        await().atMost(LIMIT).until(follower::hasEnded);

        assertThatThrownBy(follower::check).hasMessageContaining("gap before 0x100000005");
    }

    @Test
    void treeThatDiffersFromTheLeadersDigestIsNoticed() throws Exception {
        var mirror = new TreeMirror(state);
        proposeCreate(1);
        send(LearnerLink.COMMIT, START + 1, null);

        mirror.apply(Objects.requireNonNull(follower.poll(LIMIT)), change -> {});

        assertThat(mirror.wrongDigestZxid()).isEqualTo(START + 1);
    }

    private long nextZxid() throws InterruptedException {
        return Objects.requireNonNull(follower.poll(LIMIT)).getHeader().getZxid();
    }

    private void proposeCreate(int counter) throws IOException {
        propose(
                new TxnHeader(7, counter, START + counter, 0, ZooDefs.OpCode.create),
                new CreateTxn("/" + counter, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, counter));
    }

    private void proposeSeal(int counter) throws IOException {
        follower.seal();
        proposeMarker(START + counter);
    }

    private void proposeMarker(long zxid) throws IOException {
        var request = ByteBuffer.wrap(receive().getData());
        propose(new TxnHeader(request.getLong(), request.getInt(), zxid, 0, ZooDefs.OpCode.error), new ErrorTxn(-112));
    }

    /** The digest is that of no real tree. */
    private void propose(TxnHeader header, Record txn) throws IOException {
        byte[] proposal = Jute.encode(header, txn, new TxnDigest(Transactions.DIGEST_VERSION, 1));
        send(LearnerLink.PROPOSAL, header.getZxid(), proposal);
    }

    private void send(int type, long zxid, byte @Nullable [] data) throws IOException {
        new QuorumPacket(type, zxid, data, null)
                .serialize(BinaryOutputArchive.getArchive(leader.getOutputStream()), "");
    }

    private QuorumPacket receive() throws IOException {
        var packet = new QuorumPacket();
        packet.deserialize(BinaryInputArchive.getArchive(leader.getInputStream()), "");
        return packet;
    }
}
