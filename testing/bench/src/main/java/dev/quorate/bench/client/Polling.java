package dev.quorate.bench.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;

/** Serves the ready keys of a selector through a callback, which avoids the cost of the selected-key set. */
final class Polling {
    private static final int TIMEOUT_MS = 100;

    /** Serves one ready connection. */
    interface Handler {
        void serve(SelectionKey key) throws IOException;
    }

    private Polling() {}

    /** Waits at most 100 ms for ready keys, and serves them. */
    static void once(Selector selector, Handler handler) throws IOException {
        try {
            selector.select(
                    key -> {
                        try {
                            handler.serve(key);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    TIMEOUT_MS);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
