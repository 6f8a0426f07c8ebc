package dev.quorate.cli.backup.changes;

import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ZnodeState;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction did to one znode.
 *
 * @param before null for a create, if the value was not asked for, or if the log is read without its tree
 * @param after null for a delete, and likewise
 */
record Operation(
        LoggedTxn logged,
        Position position,
        Command command,
        ZnodeChange.Kind kind,
        String path,
        @Nullable ZnodeState before,
        @Nullable ZnodeState after) {

    long timeMs() {
        return logged.timeMs();
    }

    boolean isEphemeral() {
        ZnodeState state = before == null ? after : before;
        return state != null && state.ephemeralOwner() != 0;
    }
}
