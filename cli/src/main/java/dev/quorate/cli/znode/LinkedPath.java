package dev.quorate.cli.znode;

import java.util.AbstractList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A path that shares its parent's text, so that many znodes below a long path take only the memory of their names.
 * Instances are equal only to themselves.
 */
public final class LinkedPath {
    private final @Nullable LinkedPath parent;

    /** The whole path if there is no parent. */
    private final String name;

    private LinkedPath(@Nullable LinkedPath parent, String name) {
        this.parent = parent;
        this.name = name;
    }

    public static LinkedPath of(String top) {
        return new LinkedPath(null, top);
    }

    public LinkedPath child(String childName) {
        return new LinkedPath(this, childName);
    }

    /** Returns null for the top. */
    public @Nullable LinkedPath parent() {
        return parent;
    }

    /** Returns the last segment, or the whole path of the top. */
    String name() {
        return name;
    }

    /** Orders by the text of the paths. */
    @SuppressWarnings("ReferenceEquality")
    static int compare(LinkedPath one, LinkedPath other) {
        return one.parent == other.parent
                ? one.name.compareTo(other.name)
                : one.toString().compareTo(other.toString());
    }

    /** Returns a view that builds each text when it is read. */
    static List<String> texts(List<LinkedPath> paths) {
        return new AbstractList<>() {
            @Override
            public String get(int index) {
                return paths.get(index).toString();
            }

            @Override
            public int size() {
                return paths.size();
            }
        };
    }

    @Override
    public String toString() {
        if (parent == null) {
            return name;
        }
        int length = 0;
        LinkedPath top = this;
        for (; top.parent != null; top = top.parent) {
            length += 1 + top.name.length();
        }
        String prefix = top.name.equals(ZnodePath.ROOT) ? "" : top.name;
        char[] text = new char[prefix.length() + length];
        prefix.getChars(0, prefix.length(), text, 0);
        int at = text.length;
        for (LinkedPath each = this; each.parent != null; each = each.parent) {
            at -= each.name.length();
            each.name.getChars(0, each.name.length(), text, at);
            text[--at] = '/';
        }
        return new String(text);
    }
}
