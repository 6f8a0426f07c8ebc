package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.leader.InitialConfiguration;
import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;

/**
 * This member's place in the ensemble. It adopts or derives the cluster id, saves the initial members, and supplies the
 * first transaction of a new ensemble. When the configuration changes, it updates the peers to dial and the client port.
 */
public final class LocalMembership {
    private final MemberContext context;
    private final PeerAddressBook addressBook;
    private final BootstrapLog bootstrapLog;
    private final BootstrapLevel bootstrapLevel;

    private String clusterId;
    private boolean bootstrapped;
    private String clientAddress;
    /** The client port that the configuration last had for this member; 0 if none. */
    private int publishedPort;

    private boolean hasBeenInSync;
    /** Whether the next configuration may come from another member's file, by a bootstrap or a first growth. */
    private boolean awaitsLinesOfAPeer = true;

    /** @param initial the members in the config file */
    public LocalMembership(MemberContext context, Configuration initial) {
        this.context = context;
        MemberSettings settings = context.settings();
        Storage.DiskIdentity disk = context.storage().identity();
        addressBook = new PeerAddressBook(settings.id(), context.transport(), settings.seeds());
        bootstrapLog = new BootstrapLog(
                settings.id(), initial.voters(), disk.recovered().dataLoss() != null, context.log());
        bootstrapLevel = new BootstrapLevel(settings.id(), settings.levels().highest(), initial.members());
        clientAddress = settings.clientAddress();
        clusterId = disk.clusterId();
        bootstrapped = !disk.recovered().initialMembers().isEmpty();
    }

    public void onLinkUp(int peer, long link, PeerInfo info, String peerClusterId) {
        bootstrapLog.onLinkUp(peer, link);
        bootstrapLevel.onLinkUp(peer, info.level());
        // If the id is configured on only some members, the others must use it instead of deriving a different one.
        if (clusterId.isEmpty() && !peerClusterId.isEmpty()) {
            clusterId = peerClusterId;
            context.transport().updateLocalInfo(localInfo());
        }
    }

    public void onLinkDown(int peer, long link) {
        bootstrapLog.onLinkDown(peer, link);
    }

    public void onDirectory(Transport.Directory directory) {
        addressBook.onDirectory(directory);
    }

    public void setInSync(boolean inSync) {
        hasBeenInSync |= inSync;
        addressBook.setInSync(inSync);
    }

    public void tick(RoleName role, long nowMs) {
        bootstrapLog.tick(role, nowMs);
    }

    /** Saves the initial members and the cluster id, which is derived from them unless it is already known. */
    public void saveInitialMembers(List<InitialMember> initialMembers) {
        clusterId = clusterId.isEmpty() ? InitialConfiguration.clusterId(initialMembers) : clusterId;
        context.storage().saveInitialMembers(clusterId, initialMembers);
    }

    public void onInitialMembersSaved() {
        bootstrapped = true;
        context.transport().updateLocalInfo(localInfo());
    }

    /** Has the ensemble's first leader order the bootstrap transaction. */
    public void bootstrap(Leadership leadership, Configuration initial) {
        byte[] clusterKey = new byte[32];
        context.random().nextBytes(clusterKey);
        leadership.bootstrap(
                bootstrapLevel.choose(), clusterId, clusterKey, addressBook.initialMembers(initial.members()));
    }

    public void onConfigurationChanged(Configuration configuration) {
        ConfigMember self = configuration.member(context.settings().id());
        boolean followsLoneVoter = self == null && mayHaveStayedAlone(configuration);
        addressBook.inForce(PeerAddressBook.directory(configuration), followsLoneVoter);
        // Only a reconfig while this member runs closes the port of its own file.
        boolean isReconfig = hasBeenInSync && !awaitsLinesOfAPeer;
        awaitsLinesOfAPeer = configuration.version() == 0 || followsLoneVoter;
        if (self == null || self.address().isEmpty()) {
            return;
        }
        ServerLine line = InitialConfiguration.parseLine(self.id(), self.address());
        if (line.clientPort() > 0) {
            clientAddress = line.clientAddress();
            if (line.clientPort() != publishedPort) {
                publishedPort = line.clientPort();
                context.settings().clientPort().onPublished(publishedPort, isReconfig);
            }
        }
    }

    /**
     * Returns whether this member started alone and has added no higher id since. Unlike {@link
     * Configuration#hasAlwaysBeenAlone}, that survives a restore and a raise of the feature level. It says nothing about
     * lower ids.
     */
    boolean neverGrew(Configuration configuration) {
        int initialVoters =
                context.storage().identity().recovered().initialMembers().size();
        return configuration.hasAlwaysBeenAlone()
                || (initialVoters == 1
                        && mayHaveStayedAlone(configuration)
                        && configuration.member(context.settings().id()) != null);
    }

    /** Whether there is one member, and no higher id was ever assigned. */
    private static boolean mayHaveStayedAlone(Configuration configuration) {
        return configuration.version() != 0
                && !configuration.isJoint()
                && configuration.members().size() == 1
                && configuration.highestId()
                        == MemberIds.number(configuration.members().getFirst().id());
    }

    PeerAddressBook addressBook() {
        return addressBook;
    }

    /** Returns the client address that the configuration advertises for this member. */
    public String clientAddress() {
        return clientAddress;
    }

    /** Returns what this member sends in a link handshake. */
    public Transport.LocalInfo localInfo() {
        Storage.DiskIdentity disk = context.storage().identity();
        var info = new PeerInfo(
                disk.incarnation(),
                disk.boot(),
                bootstrapped,
                context.settings().levels().highest(),
                context.settings().release());
        return new Transport.LocalInfo(context.settings().id(), clusterId, info);
    }
}
