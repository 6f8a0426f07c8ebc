package dev.quorate.ensemble.member.port;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores the {@code server.N} lines that are not an edit: the text after the equals sign, by member id. */
public interface ServerLineRecord {
    /** Returns the lines that were stored when the process started, or null if there were none. */
    @Nullable
    Map<Integer, String> atStart();

    /** Never blocks. A crash may lose the update. */
    void update(Map<Integer, String> lines);
}
