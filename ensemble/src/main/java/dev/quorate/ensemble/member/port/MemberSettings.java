package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.TxnFlags;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;

/** The identity of a member and the settings that it runs with. Use {@link #get} to read any of the {@link Settings}. */
public final class MemberSettings {
    /** For tests and the simulator, which must not depend on the heap of their process. */
    private static final MemoryBudget DEFAULT_BUDGET = MemoryBudget.ofHeap(4L << 30);

    private static final int MIN_HEARTBEATS_PER_SESSION = 40;
    private static final int MAX_DOUBLED_HEARTBEAT_MS = 100;
    private static final int HEARTBEATS_PER_PEER_TIMEOUT = 10;
    /** Connected clients can have twice the outstanding limit in flight. Any more is from closed connections. */
    private static final int UNAPPLIED_PER_OUTSTANDING = 3;

    private final int id;
    private final String clientAddress;
    private final Supplier<SettingValues> values;
    private final List<ServerLine> servers;
    private final String clusterId;
    private final int heartbeatMs;
    private final long maxUnappliedBytes;
    private final long snapshotBufferBytes;
    private final long logQueueBytes;
    private final IntToLongFunction treeBytes;
    private final long treeHeapBytes;
    private final ClientPortListener clientPortListener;
    private final FeatureLevels levels;
    private final String release;
    private final ClientSecurity security;
    private final TurnLimits turns;
    private final boolean noQuorumLimitIsSet;
    private final UnlistedServers unlistedServers;

    private MemberSettings(Builder builder) {
        id = builder.id;
        clientAddress = builder.clientAddress;
        values = builder.values;
        servers = builder.servers;
        clusterId = builder.clusterId;
        heartbeatMs = builder.heartbeatMs;
        maxUnappliedBytes = builder.maxUnappliedBytes;
        snapshotBufferBytes = builder.snapshotBufferBytes;
        logQueueBytes = builder.logQueueBytes;
        treeBytes = builder.treeBytes;
        long givenBytes = treeBytes.applyAsLong(FeatureLevel.THREE);
        treeHeapBytes = givenBytes == 0 ? builder.treeHeapBytes : Math.min(givenBytes, builder.treeHeapBytes);
        clientPortListener = builder.clientPortListener;
        levels = builder.levels;
        release = builder.release;
        security = builder.security;
        turns = builder.turns;
        noQuorumLimitIsSet = builder.noQuorumLimitIsSet;
        unlistedServers = builder.unlistedServers;
    }

    /**
     * @param clientAddress the {@code host:port} at which clients reach this member
     * @param values returns the current values, with the session timeout bounds resolved; called for every lookup
     */
    public static Builder builder(int id, String clientAddress, Supplier<SettingValues> values) {
        return new Builder(id, clientAddress, values);
    }

    /**
     * One member as {@code /zookeeper/config} shows it.
     *
     * @param text {@code host:peerPort:electionPort:role}, without the client address; empty for a standalone member
     * @param clientAddress {@code host:port} for clients; empty if only that member knows it
     */
    public record ServerLine(int id, boolean voter, String text, String clientAddress) {
        private ConfigMember member() {
            return new ConfigMember(id, 0, voter, clientAddress.isEmpty() ? text : text + ';' + clientAddress);
        }

        private Transport.PeerAddress peerAddress() {
            try {
                var line = dev.quorate.ensemble.tree.model.ServerLine.parse(id, text);
                return new Transport.PeerAddress(id, line.host(), line.peerPort());
            } catch (InvalidServerLineException invalid) {
                throw new IllegalArgumentException("Invalid server line for member " + id + ": " + text, invalid);
            }
        }
    }

    /** Returns the current value of a setting. */
    public <T> T get(Setting<T> setting) {
        return values.get().get(setting);
    }

    public int id() {
        return id;
    }

    public String clientAddress() {
        return clientAddress;
    }

    /**
     * Returns the {@code server.N} lines in the order of their ids. They name the initial members, or where to find
     * the ensemble. Once a configuration is committed, it takes precedence.
     */
    public List<ServerLine> servers() {
        return servers;
    }

    /** Returns the server lines as members of a configuration. */
    public List<ConfigMember> initialMembers() {
        return servers.stream().map(ServerLine::member).toList();
    }

    /** Returns the peer addresses in the server lines. */
    public List<Transport.PeerAddress> seeds() {
        return servers.stream()
                .filter(line -> !line.text().isEmpty())
                .map(ServerLine::peerAddress)
                .toList();
    }

    /** Returns the configured id of the ensemble, or an empty string if it is derived from the initial members. */
    public String clusterId() {
        return clusterId;
    }

    /** Returns the interval at which members report their sessions to the leader. */
    public int heartbeatMs() {
        return heartbeatMs;
    }

    /**
     * Whether an idle ensemble saves wake-ups: it sends half as many heartbeats, and reports without sessions and their
     * acknowledgments wait for those. A learner's lease then gets over six heartbeats old, and must not count as late,
     * which it does after a sixth of a session timeout. Long intervals stay as they are: they cost little, and a peer may
     * have a shorter timeout during a rolling restart.
     */
    public boolean savesWakeUps() {
        return heartbeatMs <= MAX_DOUBLED_HEARTBEAT_MS
                && heartbeatMs <= minSessionTimeoutMs() / MIN_HEARTBEATS_PER_SESSION;
    }

    public int idleHeartbeatMs() {
        return savesWakeUps() ? 2 * heartbeatMs : heartbeatMs;
    }

    /**
     * Returns the limit on the size of this member's writes that wait for the quorum. Above it, new sessions are
     * refused and clients that write are disconnected.
     */
    public long maxUnappliedBytes() {
        return maxUnappliedBytes;
    }

    /** Returns the size of a snapshot's unwritten records at which the snapshot is abandoned. */
    public long snapshotBufferBytes() {
        return snapshotBufferBytes;
    }

    /** Returns the size of the log's write queue at which a leader stops proposing. */
    public long logQueueBytes() {
        return logQueueBytes;
    }

    /** Returns the largest tree that this member holds at a feature level, or 0 for no limit. */
    public long treeBytes(int featureLevel) {
        return treeBytes.applyAsLong(featureLevel);
    }

    /** Returns the heap that is reserved for the tree, and that a tree of this size does not use. */
    public long freeTreeBytes(long usedBytes) {
        return Math.max(0, treeHeapBytes - usedBytes);
    }

    public ClientPortListener clientPort() {
        return clientPortListener;
    }

    /** Returns the feature levels that this build supports. */
    public FeatureLevels levels() {
        return levels;
    }

    /** Returns what identifies this build to its peers. */
    public String release() {
        return release;
    }

    public ClientSecurity security() {
        return security;
    }

    public TurnLimits turns() {
        return turns;
    }

    /** Returns the {@link TxnFlags} of this member's client writes. */
    public int txnFlags() {
        return (get(Settings.ENFORCE_QUOTA) ? TxnFlags.ENFORCE_QUOTA : TxnFlags.NONE)
                | (get(Settings.DIGEST_ENABLED) ? TxnFlags.NONE : TxnFlags.DIGEST_DISABLED);
    }

    public ReadLimits reads() {
        return new ReadLimits(get(Settings.REPLY_BYTES), get(Settings.WATCH_BYTES), get(Settings.MEMBER_WATCH_BYTES));
    }

    /** Returns the session timeout that a client is granted when it requests {@code requestedMs}. */
    public int negotiate(int requestedMs) {
        return Math.clamp(requestedMs, get(Settings.MIN_SESSION_TIMEOUT_MS), get(Settings.MAX_SESSION_TIMEOUT_MS));
    }

    /** Returns this member's availability zone, or an empty string. It can change at run time. */
    public String zone() {
        return get(Settings.ZONE);
    }

    public int minSessionTimeoutMs() {
        return get(Settings.MIN_SESSION_TIMEOUT_MS);
    }

    public int peerTimeoutMs() {
        return get(Settings.PEER_TIMEOUT_MS);
    }

    public int noQuorumLimitMs() {
        return get(Settings.NO_QUORUM_LIMIT_MS);
    }

    public int linkTimeoutMs() {
        return values.get().linkTimeoutMs();
    }

    public boolean noQuorumLimitIsSet() {
        return noQuorumLimitIsSet;
    }

    public UnlistedServers unlistedServers() {
        return unlistedServers;
    }

    public IntSupplier snapCount() {
        return () -> get(Settings.SNAP_COUNT);
    }

    public int containerCheckMs() {
        int overrideMs = get(Settings.CONTAINER_CHECK_MS);
        return overrideMs > 0 ? overrideMs : get(Settings.CONTAINER_CHECK_INTERVAL_MS);
    }

    public int maxUnapplied() {
        return get(Settings.UNAPPLIED_LIMIT);
    }

    public boolean reconfigEnabled() {
        return get(Settings.RECONFIG_ENABLED);
    }

    public boolean extendedTypesEnabled() {
        return get(Settings.EXTENDED_TYPES_ENABLED);
    }

    public String superDigest() {
        return get(Settings.SUPER_DIGEST);
    }

    /** Collects the parts that are not keys of zoo.cfg. Each has a default. */
    public static final class Builder {
        private final int id;
        private final String clientAddress;
        private final Supplier<SettingValues> values;
        private List<ServerLine> servers = List.of();
        private String clusterId = "";
        private final int heartbeatMs;
        private long maxUnappliedBytes;
        private long snapshotBufferBytes;
        private long logQueueBytes;
        private IntToLongFunction treeBytes;
        private long treeHeapBytes;
        private ClientPortListener clientPortListener = (_, _) -> {};
        private FeatureLevels levels = FeatureLevels.SUPPORTED;
        private String release = "";
        private ClientSecurity security = ClientSecurity.NONE;
        private TurnLimits turns = TurnLimits.DEFAULT;
        private boolean noQuorumLimitIsSet;
        private UnlistedServers unlistedServers = UnlistedServers.ADMITTED;

        private Builder(int id, String clientAddress, Supplier<SettingValues> values) {
            this.id = id;
            this.clientAddress = clientAddress;
            this.values = values;
            memory(DEFAULT_BUDGET);
            heartbeatMs = Math.max(1, values.get().get(Settings.PEER_TIMEOUT_MS) / HEARTBEATS_PER_PEER_TIMEOUT);
            maxUnappliedBytes = UNAPPLIED_PER_OUTSTANDING * values.get().get(Settings.OUTSTANDING_BYTES);
            treeBytes = featureLevel -> values.get().get(Settings.TREE_BYTES);
        }

        public Builder servers(List<ServerLine> servers) {
            this.servers = servers;
            return this;
        }

        public Builder clusterId(String clusterId) {
            this.clusterId = clusterId;
            return this;
        }

        public Builder maxUnappliedBytes(long maxUnappliedBytes) {
            this.maxUnappliedBytes = maxUnappliedBytes;
            return this;
        }

        public Builder snapshotBufferBytes(long snapshotBufferBytes) {
            this.snapshotBufferBytes = snapshotBufferBytes;
            return this;
        }

        /** Sets the limits that follow from the budget alone. */
        public Builder memory(MemoryBudget budget) {
            this.snapshotBufferBytes = budget.snapshotBufferBytes();
            this.logQueueBytes = budget.logBytes();
            this.treeHeapBytes = budget.treeBytes(FeatureLevel.THREE);
            return this;
        }

        public Builder treeBytes(IntToLongFunction byFeatureLevel) {
            this.treeBytes = byFeatureLevel;
            return this;
        }

        public Builder clientPortListener(ClientPortListener clientPortListener) {
            this.clientPortListener = clientPortListener;
            return this;
        }

        public Builder levels(FeatureLevels levels) {
            this.levels = levels;
            return this;
        }

        public Builder release(String release) {
            this.release = release;
            return this;
        }

        public Builder security(ClientSecurity security) {
            this.security = security;
            return this;
        }

        public Builder turns(TurnLimits turns) {
            this.turns = turns;
            return this;
        }

        public Builder noQuorumLimitIsSet(boolean isSet) {
            this.noQuorumLimitIsSet = isSet;
            return this;
        }

        public Builder unlistedServers(UnlistedServers policy) {
            this.unlistedServers = policy;
            return this;
        }

        public MemberSettings build() {
            return new MemberSettings(this);
        }
    }
}
