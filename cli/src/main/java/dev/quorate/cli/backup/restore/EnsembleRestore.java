package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.format.TreeContent;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;

/** Writes the tree of a backup as the data of one member of a new ensemble. */
public final class EnsembleRestore {
    /** A recovery generation is the part of an epoch above these bits. */
    private static final int GENERATION_BITS = 24;
    /** Each forced recovery of the original ensemble since the backup has used one generation. */
    private static final long SKIPPED_GENERATIONS = 4;
    /** Clients compare zxids as signed numbers, so epochs stay below 2³¹. */
    private static final long EPOCH_LIMIT = 1L << 31;

    private EnsembleRestore() {}

    /**
     * @param tree is changed into the new ensemble's first state
     * @param seenZxid a zxid that the new ensemble must exceed, besides the tree's
     */
    public static void write(DataTree tree, RestoreTarget target, long seenZxid, DataDirImport directory)
            throws IOException {
        checkNotImporting(tree);
        var key = new Bytes(NewEnsemble.hmac(TreeContent.header(tree).clusterKey(), target.clusterId()));
        var ensemble = new NewEnsemble(target.clusterId(), target.members(), key);
        long epoch = epochAfter(Zxid.epoch(Math.max(tree.lastZxid(), seenZxid)), ensemble.derive(tree, "epoch"));
        if (tree.migration().phase() == Migration.Phase.EXPORTING
                || tree.migration().isClosed()) {
            NewEnsemble.apply(tree, epoch, NewEnsemble.LEADER, new Command.Reopen());
        }
        NewEnsemble.closeSessions(tree, epoch);
        ensemble.write(tree, epoch, target.memberId(), directory);
    }

    /** Fails for a backup that holds only a part of ZooKeeper's tree, or an outdated one. */
    public static void checkNotImporting(DataTree tree) {
        if (tree.migration().phase() == Migration.Phase.IMPORTING) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The backup was taken during an import from ZooKeeper, so its copy may be incomplete: use a"
                            + " backup from after the cut-over, or import again");
        }
    }

    /**
     * Returns an epoch that the original ensemble cannot have reached, so that its clients are admitted. It lies in the
     * first half of its generation, which leaves the rest for elections.
     *
     * @param random makes it unlikely that two restores use the same zxids
     */
    static long epochAfter(long epoch, long random) {
        long generation = (epoch >>> GENERATION_BITS) + SKIPPED_GENERATIONS;
        long first = Math.min(generation << GENERATION_BITS, (epoch + 1 + EPOCH_LIMIT) / 2);
        long span = Math.min(1L << (GENERATION_BITS - 1), (EPOCH_LIMIT - first) / 2);
        if (span < 1) {
            throw new CliException(ExitCode.CONFLICT, "No zxids are left after epoch " + Units.hex(epoch));
        }
        return first + Math.floorMod(random, span);
    }
}
