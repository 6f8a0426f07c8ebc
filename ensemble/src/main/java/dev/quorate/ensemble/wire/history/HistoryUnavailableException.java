package dev.quorate.ensemble.wire.history;

import java.io.IOException;

/** Thrown when a member's history does not cover the requested range. The message says what it does cover. */
public final class HistoryUnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    public HistoryUnavailableException(String message) {
        super(message);
    }
}
