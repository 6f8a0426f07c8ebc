package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.format.TreeContent;
import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.SizeLimit;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.StringJoiner;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Writes the data directory of one member of a new ensemble that starts with a restored or imported tree. The record
 * holds that ensemble's identity and members.
 *
 * <p>Each member's directory is written separately, so everything that the members must agree on is derived from the
 * same inputs. That includes the disk incarnation of each voter. A member that starts empty, or that was given another
 * tree or other members, has another incarnation than the configuration lists, so its vote never counts.
 *
 * @param members without incarnations
 * @param clusterKey the secret from which session passwords are derived
 */
public record NewEnsemble(String clusterId, List<ConfigMember> members, Bytes clusterKey) {
    static final Origin LEADER = new Origin(0, 0, 0);

    /** Applies a command as the next transaction of {@code epoch}, which must not be before the tree's. */
    static void apply(DataTree tree, long epoch, Origin origin, Command command) {
        long zxid = Zxid.epoch(tree.lastZxid()) == epoch ? tree.lastZxid() + 1 : Zxid.of(epoch, 1);
        Outcome outcome = tree.apply(zxid, tree.lastTimeMs(), new Txn(origin, 1, Caller.ENSEMBLE, command));
        if (outcome instanceof Outcome.Failed || outcome instanceof Outcome.Skipped) {
            throw new IllegalStateException("Cannot prepare the tree: " + command + " has the outcome " + outcome);
        }
    }

    /** Closes all sessions in {@code epoch}, which deletes their ephemeral znodes. */
    public static void closeSessions(DataTree tree, long epoch) {
        for (var session : tree.sessions()) {
            apply(tree, epoch, LEADER, new Command.CloseSession(session.id(), true));
        }
    }

    /** Returns a number that is the same for the same tree, ensemble and purpose, and otherwise unpredictable. */
    long derive(DataTree tree, String purpose) {
        var text = new StringJoiner("\n").add(purpose).add(clusterId);
        text.add(Long.toString(tree.lastZxid())).add(Long.toString(tree.digest()));
        members.forEach(member -> text.add(member.id() + "=" + member.address()));
        return ByteBuffer.wrap(hmac(clusterKey, text.toString())).getLong();
    }

    public static byte[] hmac(Bytes key, String text) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.toArray(), "HmacSHA256"));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is not available", e);
        }
    }

    /**
     * Gives the tree this ensemble's configuration, in a transaction of {@code epoch}, and writes it as the data of one
     * member. Sessions stay as they are.
     *
     * @param tree must be bootstrapped; it is changed
     */
    public void write(DataTree tree, long epoch, int memberId, DataDirImport directory) throws IOException {
        List<ConfigMember> configured = members.stream()
                .map(member -> member.voter() ? member.withIncarnation(incarnation(tree, epoch, member.id())) : member)
                .toList();
        long incarnation = incarnation(tree, epoch, memberId);
        for (ConfigMember member : members) {
            // The size that a former member with this id announced says nothing about the new member's heap.
            if (tree.sizeLimit().announcedBy(member.id()) != SizeLimit.NONE) {
                apply(
                        tree,
                        epoch,
                        new Origin(member.id(), derive(tree, "origin"), 0),
                        new Command.AnnounceCapacity(SizeLimit.NONE));
            }
        }
        int highestId = members.stream().mapToInt(ConfigMember::id).reduce(0, Math::max);
        apply(tree, epoch, LEADER, new Command.Recover(tree.level(), highestId, configured));
        List<InitialMember> voters = configured.stream()
                .filter(ConfigMember::voter)
                .map(member -> new InitialMember(member.id(), member.incarnation()))
                .toList();
        directory.complete(
                tree.lastZxid(),
                tree.lastTimeMs(),
                incarnation,
                voters,
                sink -> TreeContent.write(tree, this::withOwnIdentity, sink));
    }

    private long incarnation(DataTree tree, long epoch, int memberId) {
        return derive(tree, "incarnation " + epoch + " " + memberId) | 1; // 0 stands for any disk
    }

    private SnapshotRecord withOwnIdentity(SnapshotRecord record) {
        return record instanceof SnapshotRecord.Header header
                ? new SnapshotRecord.Header(
                        header.zxid(), header.timeMs(), header.digest(), clusterId, clusterKey, header.membership())
                : record;
    }
}
