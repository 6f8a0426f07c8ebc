package dev.quorate.e2e.soak;

import java.util.Locale;

/** What the soak measures, and by how much it may rise from one half hour to the next. */
enum Resource {
    HEAP("Live heap", true, 512 << 10),
    NATIVE_MEMORY("Native memory", true, 4 << 20),
    DESCRIPTORS("File descriptors", false, 2),
    THREADS("Threads", false, 2),
    /** The log is purged in segments of 64 MiB, and a wiped member starts from nothing. */
    DISK("Disk use", true, 96 << 20),
    FILES("Data files", false, 8);

    private static final double MIB = 1 << 20;

    private final String title;
    private final boolean isBytes;
    private final long tolerance;

    Resource(String title, boolean isBytes, long tolerance) {
        this.title = title;
        this.isBytes = isBytes;
        this.tolerance = tolerance;
    }

    String title() {
        return title;
    }

    long tolerance() {
        return tolerance;
    }

    String format(long value) {
        return isBytes ? String.format(Locale.ROOT, "%.1f MiB", value / MIB) : Long.toString(value);
    }
}
