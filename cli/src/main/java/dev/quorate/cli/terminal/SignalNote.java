package dev.quorate.cli.terminal;

import java.util.function.Supplier;

/** Until it is closed, Ctrl-C or SIGTERM makes the process say how far its writes have come. */
public final class SignalNote implements AutoCloseable {
    private final Thread hook;

    /** @param line is called on another thread */
    public SignalNote(Feedback feedback, Supplier<String> line) {
        hook = new Thread(() -> feedback.note(line.get()), "signal-note");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is running.
        }
    }
}
