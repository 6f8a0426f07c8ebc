package dev.quorate.sim.network;

import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.member.rollback.ReplicationState;
import dev.quorate.ensemble.member.rollback.WatermarkStore;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.peer.Dial;
import dev.quorate.ensemble.zab.PeerInfo;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A second process with a member's id, which dials one other member. It runs the handshake, and nothing after it. */
public final class SimTwin implements NetworkHost {
    private final SimNetwork network;
    private final int id;
    private final PeerAddress target;
    private final SimTransport transport;
    private final Consumer<TwinDetector> onAdmitted;
    private @Nullable MemberConnection connection;

    private record FixedWatermarks(List<DiskWatermark> read) implements WatermarkStore {
        @Override
        public void write(List<DiskWatermark> watermarks) {}
    }

    /**
     * @param remembered what it knows of other disks
     * @param onAdmitted receives the target's detector when the target has admitted the twin or believed its evidence
     */
    public SimTwin(
            SimNetwork network,
            DiskWatermark process,
            String clusterId,
            List<DiskWatermark> remembered,
            int target,
            Consumer<TwinDetector> onAdmitted) {
        this.network = network;
        this.id = process.id();
        this.target = new PeerAddress(target, "m" + target, 2888);
        this.onAdmitted = onAdmitted;
        var noReplica = ReplicationState.of(() -> {
            throw new IllegalStateException("A twin has no replica");
        });
        var rollbackDetector = new DiskRollbackDetector(process, new FixedWatermarks(remembered), noReplica, _ -> {});
        this.transport = new SimTransport(network, this, rollbackDetector, new TwinDetector(() -> 0, 1));
        transport.twins().setAddresses(List.of(this.target));
        transport.updateLocalInfo(
                new LocalInfo(id, clusterId, new PeerInfo(process.incarnation(), process.boot(), true, 1)));
    }

    /** Does nothing while its last connection is open. */
    public void dial() {
        if (connection == null || !connection.isOpen()) {
            connection = network.connect(transport, new Dial.ForLink(target));
        }
    }

    void onAdmittedBy(SimTransport member) {
        onAdmitted.accept(member.twins());
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public boolean isRunning() {
        return true;
    }

    @Override
    public boolean isAccepting() {
        return true;
    }

    @Override
    public void post(String what, long number, @Nullable Object detail, Runnable input) {
        network.scheduler().after(0, input);
    }
}
