package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.leader.InitialConfiguration;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.PeerInfo;
import java.util.List;

/**
 * Holds this member's identity, which it sends to peers in the link handshake and reports in its status. It adopts or
 * derives the cluster id, saves the initial members, and moves the client port when a reconfig changes its address.
 */
final class LocalIdentity {
    private final MemberSettings settings;
    private final Storage storage;
    private final Clock clock;
    private final long startedMs;
    private String clusterId;
    private boolean bootstrapped;
    private String clientAddress;

    LocalIdentity(MemberSettings settings, Storage storage, Clock clock) {
        this.settings = settings;
        this.storage = storage;
        this.clock = clock;
        this.startedMs = clock.monotonicMs();
        this.clientAddress = settings.clientAddress();
        this.clusterId = storage.identity().clusterId();
        this.bootstrapped = !storage.identity().recovered().initialMembers().isEmpty();
    }

    String clusterId() {
        return clusterId;
    }

    /**
     * Adopts a peer's cluster id if this member has none, and returns whether it did. If the id is configured on only
     * some members, the others must use it instead of deriving a different one.
     */
    boolean adoptClusterId(String peerClusterId) {
        boolean adopted = clusterId.isEmpty() && !peerClusterId.isEmpty();
        clusterId = adopted ? peerClusterId : clusterId;
        return adopted;
    }

    /** Saves the initial members and the cluster id, which is derived from them unless it is already known. */
    void saveInitialMembers(List<InitialMember> initialMembers) {
        clusterId = clusterId.isEmpty() ? InitialConfiguration.clusterId(initialMembers) : clusterId;
        storage.saveInitialMembers(clusterId, initialMembers);
    }

    void onInitialMembersSaved() {
        bootstrapped = true;
    }

    /** Adopts the client address that the configuration advertises for this member, and listens on its port. */
    void onConfigurationChanged(Configuration configuration) {
        ConfigMember self = configuration.member(settings.id());
        if (self == null || self.address().isEmpty()) {
            return;
        }
        ServerLine line = InitialConfiguration.parseLine(self.id(), self.address());
        if (line.clientPort() > 0) {
            clientAddress = line.clientAddress();
            settings.clientPort().accept(line.clientPort());
        }
    }

    Transport.LocalInfo localInfo() {
        Storage.DiskIdentity disk = storage.identity();
        PeerInfo info = new PeerInfo(
                disk.incarnation(), disk.boot(), bootstrapped, settings.levels().highest());
        return new Transport.LocalInfo(settings.id(), clusterId, info);
    }

    Status.MemberInfo memberInfo() {
        Storage.DiskIdentity disk = storage.identity();
        return new Status.MemberInfo(
                settings.id(),
                clusterId,
                disk.incarnation(),
                disk.boot(),
                bootstrapped,
                clientAddress,
                clock.monotonicMs() - startedMs);
    }
}
