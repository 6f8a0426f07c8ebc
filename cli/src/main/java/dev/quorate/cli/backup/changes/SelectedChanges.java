package dev.quorate.cli.backup.changes;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the log says about a {@link Selection}. Each map is by path.
 *
 * @param znodes the persistent ones
 * @param ancestors those of the deleted and overwritten znodes, each as it was at the last such change below it
 * @param tenants those that existed at any selected change
 * @param logStartMs the start of the retained log, if that may hide changes just before the selection; otherwise null
 * @param later the tree at some time after the selection
 */
public record SelectedChanges(
        Map<String, SelectedZnode> znodes,
        Map<String, ZnodeState> ephemerals,
        Map<String, ZnodeState> ancestors,
        Collection<Tenant> tenants,
        Surroundings surroundings,
        @Nullable Long logStartMs,
        OfflineTree later) {

    /** Replays a member's log. */
    public static SelectedChanges read(Admin admin, Feedback feedback, Selection selection) {
        var reader = new SelectionReader(selection);
        reader.replay(admin, feedback, Math.max(0, reader.fromMs - 1));
        if (reader.hasGap()) { // after a clock was set back, the time may select too late a snapshot
            reader = new SelectionReader(selection);
            reader.replay(admin, feedback, 0);
        }
        if (reader.hasGap()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "The retained log no longer has the first selected change. Restore it from a backup");
        }
        return reader.result();
    }
}
