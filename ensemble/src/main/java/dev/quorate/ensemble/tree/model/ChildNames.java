package dev.quorate.ensemble.tree.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The names of a znode's children, packed into one array: for each name a 4-byte big-endian length, then its UTF-8
 * bytes. A reply with a million children thus needs one array instead of a million objects.
 */
public final class ChildNames {
    private final int count;
    private final Bytes packed;

    public ChildNames(int count, Bytes packed) {
        this.count = count;
        this.packed = packed;
    }

    public int count() {
        return count;
    }

    /** Returns the packed form, which is also the body of a jute vector of strings. */
    public Bytes packed() {
        return packed;
    }

    /** Decodes the names. */
    public List<String> list() {
        List<String> names = new ArrayList<>(count);
        byte[] array = packed.array();
        int at = packed.offset();
        for (int i = 0; i < count; i++) {
            int length = (array[at] & 0xFF) << 24
                    | (array[at + 1] & 0xFF) << 16
                    | (array[at + 2] & 0xFF) << 8
                    | (array[at + 3] & 0xFF);
            names.add(new String(array, at + 4, length, StandardCharsets.UTF_8));
            at += 4 + length;
        }
        return names;
    }
}
