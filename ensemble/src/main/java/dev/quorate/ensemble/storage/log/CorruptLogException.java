package dev.quorate.ensemble.storage.log;

import java.io.IOException;

/** Thrown when a part of the log that was durable can no longer be read. */
final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptLogException(Segment segment, long position) {
        super("Log segment " + segment.path + " is damaged at byte " + position);
    }
}
