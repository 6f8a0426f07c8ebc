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

/** Who this member is: what peers learn of it when a link comes up, and people at any time. */
final class LocalIdentity {
    private final MemberSettings settings;
    private final Storage storage;
    private final Clock clock;
    private final long startedMs;
    private String clusterId;
    private boolean founded;
    private String clientAddress;

    LocalIdentity(MemberSettings settings, Storage storage, Clock clock) {
        this.settings = settings;
        this.storage = storage;
        this.clock = clock;
        this.startedMs = clock.monotonicMs();
        this.clientAddress = settings.clientAddress();
        this.clusterId = storage.identity().clusterId();
        this.founded = !storage.identity().recovered().initialMembers().isEmpty();
    }

    String clusterId() {
        return clusterId;
    }

    /**
     * A peer belongs to this ensemble; tells whether that is news. What is not given to all is not derived either:
     * there is one id.
     */
    boolean adoptClusterId(String peerClusterId) {
        boolean adopted = clusterId.isEmpty() && !peerClusterId.isEmpty();
        clusterId = adopted ? peerClusterId : clusterId;
        return adopted;
    }

    /** Has the founding set saved, with the id that follows from it unless there is one. */
    void saveInitialMembers(List<InitialMember> initialMembers) {
        clusterId = clusterId.isEmpty() ? InitialConfiguration.clusterId(initialMembers) : clusterId;
        storage.saveInitialMembers(clusterId, initialMembers);
    }

    /** The founding set is durable. */
    void onInitialMembersSaved() {
        founded = true;
    }

    /** Clients are told of this member what the configuration in force says, and must find it there. */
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
        PeerInfo info = new PeerInfo(disk.incarnation(), disk.boot(), founded, settings.levels().highest());
        return new Transport.LocalInfo(settings.id(), clusterId, info);
    }

    Status.MemberInfo memberInfo() {
        Storage.DiskIdentity disk = storage.identity();
        return new Status.MemberInfo(settings.id(), clusterId, disk.incarnation(), disk.boot(), founded,
                clientAddress, clock.monotonicMs() - startedMs);
    }
}
