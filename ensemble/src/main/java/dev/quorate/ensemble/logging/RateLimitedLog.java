package dev.quorate.ensemble.logging;

import java.util.LinkedHashMap;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Writes at most one log line per key and interval, so that a repeated event cannot fill the disk. The next line for a
 * key reports how many were suppressed.
 *
 * <p>A key identifies a cause, such as an enum constant or a member id, so one noisy cause cannot hide another. Never
 * derive a key from remote input: every new key is logged at once.
 *
 * <p>The caller supplies the time from any monotonic clock, so the class also works in the simulator. Thread-safe.
 */
public final class RateLimitedLog {
    public static final long DEFAULT_INTERVAL_MS = 10_000;
    /** Beyond this many keys, the least recently used key is dropped together with its count. */
    static final int MAX_KEYS = 256;

    private static final class Window {
        private long startMs;
        private long suppressed;

        Window(long startMs) {
            this.startMs = startMs;
        }
    }

    private final Logger log;
    private final long intervalMs;
    /** In access order. Guarded by {@code this}. */
    private final LinkedHashMap<Object, Window> windows = new LinkedHashMap<>(16, 0.75f, true);

    public RateLimitedLog(Logger log) {
        this(log, DEFAULT_INTERVAL_MS);
    }

    public RateLimitedLog(Logger log, long intervalMs) {
        this.log = log;
        this.intervalMs = intervalMs;
    }

    /** Logs at ERROR. {@code format} and {@code arguments} are as in SLF4J. */
    public void error(long nowMs, Object key, String format, Object... arguments) {
        write(Level.ERROR, nowMs, key, format, arguments);
    }

    /** Logs at WARN. {@code format} and {@code arguments} are as in SLF4J. */
    public void warn(long nowMs, Object key, String format, Object... arguments) {
        write(Level.WARN, nowMs, key, format, arguments);
    }

    /** Logs at INFO. {@code format} and {@code arguments} are as in SLF4J. */
    public void info(long nowMs, Object key, String format, Object... arguments) {
        write(Level.INFO, nowMs, key, format, arguments);
    }

    private void write(Level level, long nowMs, Object key, String format, Object[] arguments) {
        long suppressed = acquire(nowMs, key);
        if (suppressed < 0) {
            return;
        }
        String line = suppressed == 0 ? format : format + " (similar messages suppressed: " + suppressed + ")";
        switch (level) {
            case ERROR -> log.error(line, arguments);
            case WARN -> log.warn(line, arguments);
            default -> log.info(line, arguments);
        }
    }

    /** Returns the number of lines suppressed since the key's last line, or -1 if this line is suppressed too. */
    private synchronized long acquire(long nowMs, Object key) {
        Window window = windows.get(key);
        if (window == null) {
            windows.put(key, new Window(nowMs));
            if (windows.size() > MAX_KEYS) {
                windows.pollFirstEntry();
            }
            return 0;
        }
        if (nowMs - window.startMs < intervalMs) {
            window.suppressed++;
            return -1;
        }
        long suppressed = window.suppressed;
        window.startMs = nowMs;
        window.suppressed = 0;
        return suppressed;
    }
}
