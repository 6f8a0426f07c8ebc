package dev.quorate.ensemble.offline;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when data could be read, but is not what a member writes. */
public final class DamagedDataException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedDataException(@Nullable String message) {
        super(message);
    }
}
