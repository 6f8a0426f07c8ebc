package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.system.SystemRandom;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.SizeLimit;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Writes the data directory of one member of a new ensemble that starts with a restored or imported tree.
 *
 * <p>Each member's directory is written separately, so everything that the members must agree on is derived from the
 * same inputs. That includes the disk incarnation of each voter. A member that starts empty, or that was given another
 * tree or other members, has another incarnation than the configuration lists, so its vote never counts.
 */
public final class NewDataDir implements Closeable {
    private static final Origin LEADER = new Origin(0, 0, 0);

    private final NewMember member;
    private final List<ConfigMember> members;
    private final DataDirImport files;

    /** Creates and locks the directories. It refuses those that hold data or are in use. */
    public NewDataDir(NewMember member) throws IOException, DataConflictException {
        this.member = member;
        members = member.members();
        var settings = new StorageSettings(
                member.dataDir().toString(),
                member.dataLogDir().toString(),
                member.id(),
                member.clusterId(),
                "",
                false,
                StorageSettings.Limits.DEFAULT,
                new SystemRandom()::nextLong);
        try {
            files = DataDirImport.begin(NioDisk.ownerOnly(), settings);
        } catch (UnusableDataDirException e) {
            throw new DataConflictException(e.getMessage());
        }
    }

    /**
     * Writes the tree of another Quorate ensemble, without its sessions and ephemeral znodes.
     *
     * @param tree must be bootstrapped; it is changed into the new ensemble's first state
     * @param seenZxid a zxid that the new ensemble must exceed, besides the tree's
     * @param level the new ensemble's feature level; not below the tree's
     * @param changedTenants replace the tree's tenants of their names. The derived incarnations depend on them
     */
    public void restore(OfflineTree tree, long seenZxid, int level, List<Tenant> changedTenants)
            throws IOException, DataConflictException {
        DataTree state = tree.state;
        Bytes key = clusterKey(tree.header().clusterKey());
        // Histories that differ must not share their zxids.
        String variant = raise(state, level)
                + changedTenants.stream()
                        .map(tenant -> " " + tenant.name() + "/"
                                + tenant.identities().size() + String.join("", tenant.passwordHashes()))
                        .collect(Collectors.joining());
        long epoch = RestoreEpoch.after(
                Zxid.epoch(Math.max(state.lastZxid(), seenZxid)), derive(state, key, "epoch" + variant));
        if (state.migration().phase() == Migration.Phase.EXPORTING
                || state.migration().isClosed()) {
            apply(state, epoch, LEADER, new Command.Reopen());
        }
        for (var session : state.sessions()) {
            apply(state, epoch, LEADER, new Command.CloseSession(session.id(), true));
        }
        for (Tenant tenant : changedTenants) {
            apply(state, epoch, LEADER, new Command.SetTenant(tenant, false, Command.ANY_VERSION));
        }
        write(tree, epoch, key, level);
    }

    /**
     * Writes the tree of a ZooKeeper ensemble, with its sessions.
     *
     * @param tree is changed into the new ensemble's first state
     * @param epoch of that state; it must not be before the tree's
     * @param secret the same for all members; the passwords of new sessions are derived from it
     * @param level the new ensemble's feature level; not below the tree's
     */
    public void importTree(OfflineTree tree, long epoch, Bytes secret, int level) throws IOException {
        write(tree, epoch, clusterKey(secret), level);
    }

    /** Goes into what is derived, so that members that were given different feature levels cannot form a quorum. */
    private static String raise(DataTree tree, int level) {
        if (level < tree.level()) {
            throw new IllegalArgumentException("Cannot lower the feature level from " + tree.level() + " to " + level);
        }
        return level == tree.level() ? "" : " at level " + level;
    }

    /** Gives the tree this ensemble's configuration, in a transaction of {@code epoch}, and writes it. */
    private void write(OfflineTree tree, long epoch, Bytes key, int level) throws IOException {
        DataTree state = tree.state;
        String raise = raise(state, level);
        // An incarnation of 0 stands for any disk.
        IntToLongFunction incarnationOf = id -> derive(state, key, "incarnation " + epoch + " " + id + raise) | 1;
        List<ConfigMember> configured = members.stream()
                .map(each -> each.voter() ? each.withIncarnation(incarnationOf.applyAsLong(each.id())) : each)
                .toList();
        long incarnation = incarnationOf.applyAsLong(member.id());
        for (ConfigMember each : members) {
            // The size that a former member with this id announced says nothing about the new member's heap.
            if (state.sizeLimit().announcedBy(each.id()) != SizeLimit.NONE) {
                var origin = new Origin(each.id(), derive(state, key, "origin"), 0);
                apply(state, epoch, origin, new Command.AnnounceCapacity(SizeLimit.NONE));
            }
        }
        int highestId = members.stream().mapToInt(ConfigMember::id).reduce(0, Math::max);
        apply(state, epoch, LEADER, new Command.Recover(level, highestId, configured));
        if (member.servers().size() == 1 && member.number() > 1) {
            state.resetConfigurationVersion(); // or servers with lower ids would count as removed
        }
        List<InitialMember> voters = configured.stream()
                .filter(ConfigMember::voter)
                .map(voter -> new InitialMember(voter.id(), voter.incarnation()))
                .toList();
        UnaryOperator<SnapshotRecord> withOwnIdentity = record -> record instanceof SnapshotRecord.Header header
                ? new SnapshotRecord.Header(
                        header.zxid(), header.timeMs(), header.digest(), member.clusterId(), key, header.membership())
                : record;
        files.complete(
                state.lastZxid(),
                state.lastTimeMs(),
                incarnation,
                voters,
                sink -> tree.write(withOwnIdentity, sink::write));
    }

    /** Applies a command as the next transaction of {@code epoch}. */
    private static void apply(DataTree tree, long epoch, Origin origin, Command command) {
        long zxid = Zxid.epoch(tree.lastZxid()) == epoch ? tree.lastZxid() + 1 : Zxid.of(epoch, 1);
        Outcome outcome = tree.apply(zxid, tree.lastTimeMs(), new Txn(origin, 1, Caller.ENSEMBLE, command));
        if (outcome instanceof Outcome.Failed
                || outcome instanceof Outcome.Skipped
                || outcome instanceof Outcome.TenantRefused) {
            throw new IllegalStateException("Cannot prepare the tree: " + command + " has the outcome " + outcome);
        }
    }

    private Bytes clusterKey(Bytes secret) {
        return new Bytes(hmac(secret, member.clusterId()));
    }

    /** Returns a number that is the same for the same tree, ensemble and purpose, and otherwise unpredictable. */
    private long derive(DataTree tree, Bytes key, String purpose) {
        var text = new StringJoiner("\n").add(purpose).add(member.clusterId());
        text.add(Long.toString(tree.lastZxid())).add(Long.toString(tree.digest()));
        members.forEach(each -> text.add(each.id() + "=" + each.address()));
        return ByteBuffer.wrap(hmac(key, text.toString())).getLong();
    }

    private static byte[] hmac(Bytes key, String text) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.toArray(), "HmacSHA256"));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is not available", e);
        }
    }

    /** Unlocks the directories. Data that is not complete is deleted. */
    @Override
    public void close() throws IOException {
        files.close();
    }
}
