package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.tree.FeatureLevels;
import org.jspecify.annotations.Nullable;

/** Thrown when intact data does not allow what was asked. The message is written for the user. */
public final class DataConflictException extends Exception {
    private static final long serialVersionUID = 1;

    DataConflictException(@Nullable String message) {
        super(message);
    }

    static DataConflictException tooNew(String name) {
        return new DataConflictException(name + " needs a feature level above " + FeatureLevels.SUPPORTED.highest()
                + ", the highest of this release: use the ensemble's release of quorate, or a later one");
    }
}
