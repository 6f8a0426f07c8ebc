package dev.quorate.cli.backup.changes;

import dev.quorate.ensemble.tree.model.ZnodeState;
import org.jspecify.annotations.Nullable;

/**
 * A znode as it was just before a change.
 *
 * @param timeMs the time of that change
 * @param parent as it was at that time; null for the root
 */
public record LostZnode(
        String path,
        ZnodeState state,
        long timeMs,
        @Nullable LostZnode parent) {}
