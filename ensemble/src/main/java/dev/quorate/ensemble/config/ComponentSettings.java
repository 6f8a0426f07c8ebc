package dev.quorate.ensemble.config;

import dev.quorate.admin.BuildInfo;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.ensemble.member.port.ClientPortListener;
import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.MemberSettings.ServerLine;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.PeerSettings;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Derives the settings of the storage, the protocol and the member from a {@link Config}. */
public final class ComponentSettings {
    private ComponentSettings() {}

    public static StorageSettings storage(Config config, RandomSource random) {
        var identity = config.identity();
        var volume = VolumeSize.of(config.get(Settings.DATA_DIR), config.get(Settings.DATA_LOG_DIR));
        var limits = volume.limits(
                config.get(Settings.SNAP_RETAIN_COUNT),
                config.get(Settings.DISK_RESERVE_BYTES),
                TimeUnit.MINUTES.toMillis(config.get(Settings.LOG_RETENTION_MINUTES)));
        return new StorageSettings(
                config.get(Settings.DATA_DIR).toString(),
                config.get(Settings.DATA_LOG_DIR).toString(),
                identity.id(),
                identity.clusterId(),
                identity.pvcUid(),
                identity.ensembleExists(),
                limits,
                random::nextLong);
    }

    public static PeerSettings protocol(Config config, long incarnation) {
        var defaults = PeerSettings.defaults(config.identity().id(), incarnation);
        return defaults.withTail(
                        defaults.tailEntries(), config.memory().budget().logBytes())
                .withPeerTimeoutMs(config.get(Settings.PEER_TIMEOUT_MS))
                .withConfigurations(TxnCodec::configuration);
    }

    public static MemberSettings member(
            Config config, LiveSettings live, ClientPortListener clientPortListener, ClientSecurity security) {
        int id = config.identity().id();
        List<ServerLine> lines = config.servers().stream()
                .map(server ->
                        new ServerLine(server.id(), !server.observer(), server.peerText(), server.clientAddress()))
                .toList();
        return MemberSettings.builder(id, config.clientAddress(), live::values)
                .servers(lines.isEmpty() ? List.of(new ServerLine(id, true, "", "")) : lines)
                .memory(config.memory().budget())
                .maxUnappliedBytes(unappliedBytes(config))
                .treeBytes(config.memory()::treeBytes)
                .clusterId(config.identity().clusterId())
                .clientPortListener(clientPortListener)
                .release(BuildInfo.load().text())
                .security(security)
                .unlistedServers(config.unlistedServers())
                .noQuorumLimitIsSet(config.noQuorumLimitIsSet())
                .build();
    }

    /** Connected clients can have twice the outstanding limit in flight, and the requests that were being read. */
    private static long unappliedBytes(Config config) {
        var requests = config.clients().requests();
        return 2 * requests.totalBytes()
                + Math.max(requests.totalBytes(), requests.partialBytes() + requests.maxPacketBytes());
    }

    /** Returns the limits on memory that are in effect, whether they are derived or set. */
    public static MemberStatus.MemoryBudget memoryBudget(Config config) {
        var budget = config.memory().budget();
        return new MemberStatus.MemoryBudget(
                budget.containerBytes(),
                config.get(Settings.TREE_BYTES),
                config.get(Settings.MEMBER_WATCH_BYTES),
                config.get(Settings.OUTSTANDING_BYTES),
                config.get(Settings.UNREAD_BYTES));
    }

    /** Describes the memory budget for the start-up log. */
    public static String describeMemory(Config config) {
        var limits = memoryBudget(config);
        return (limits.containerBytes() == 0 ? "" : "containerMiB=" + (limits.containerBytes() >> 20) + ", ")
                + "heapMiB=" + (config.memory().budget().heapBytes() >> 20)
                + ", treeMiB=" + (limits.treeBytes() >> 20)
                + " (" + (config.memory().treeBytes(FeatureLevel.TWO) >> 20) + " below feature level 3)"
                + ", watchesMiB=" + (limits.watchBytes() >> 20)
                + ", outstandingMiB=" + (limits.outstandingBytes() >> 20)
                + ", unreadMiB=" + (limits.unreadBytes() >> 20)
                + ", peerQueueMiB=" + (config.get(Settings.PEER_QUEUE_BYTES) >> 20);
    }

    /** Returns the settings that {@code quorate migrate} compares with ZooKeeper's data. */
    public static MigrationStatus.Support migrationSupport(Config config) {
        List<String> schemes = config.requiredSchemes();
        return new MigrationStatus.Support(
                config.get(Settings.EXTENDED_TYPES_ENABLED),
                config.get(Settings.ENFORCE_QUOTA),
                config.sasl() != null,
                config.get(Settings.JUTE_MAXBUFFER),
                schemes.isEmpty() ? null : schemes);
    }
}
