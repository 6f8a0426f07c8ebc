package dev.quorate.cli.znode;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.common.PathUtils;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a path argument, and takes paths apart. */
public final class ZnodePath implements ITypeConverter<String> {
    public static final String ROOT = "/";

    /** The child that the tool creates and deletes again in one multi, where no client can read it. */
    public static final String SCRATCH_NAME = ".quorate-restore";

    /** Drops a trailing slash, which people type out of habit. */
    @Override
    public String convert(String text) {
        String path = text.length() > 2 && text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
        try {
            PathUtils.validatePath(path);
            return path;
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' is not a znode path: " + e.getMessage());
        }
    }

    public static String child(String parent, String name) {
        return parent.equals(ROOT) ? ROOT + name : parent + "/" + name;
    }

    public static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns whether the path is the top of the subtree, or below it. */
    public static boolean contains(String subtree, String path) {
        return path.startsWith(subtree)
                && (subtree.length() == 1 || path.length() == subtree.length() || path.charAt(subtree.length()) == '/');
    }

    /** Returns the top of the smallest subtree that contains both paths. */
    public static String commonAncestor(String one, String other) {
        String ancestor = one;
        while (!contains(ancestor, other)) {
            ancestor = parent(ancestor);
        }
        return ancestor;
    }

    /** Returns the ancestors of a path from the top down, without the root. */
    public static List<String> ancestors(String path) {
        var ancestors = new ArrayList<String>();
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            ancestors.add(path.substring(0, slash));
        }
        return ancestors;
    }
}
