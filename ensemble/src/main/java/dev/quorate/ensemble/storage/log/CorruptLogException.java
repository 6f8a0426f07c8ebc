package dev.quorate.ensemble.storage.log;

import java.io.IOException;

/** Something that was durable once cannot be read any more. */
final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptLogException(Segment segment, long position) {
        super(segment.path + " is damaged at byte " + position);
    }
}
