package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Refusal;
import org.jspecify.annotations.Nullable;

/** Validates znode paths by ZooKeeper's rules, with additional limits on length and depth. */
public final class ZnodePaths {
    /** The maximum path length in chars. */
    public static final int MAX_LENGTH = 65_535;

    /** The maximum number of path segments. */
    public static final int MAX_DEPTH = 500;

    static final String ROOT = "/";
    static final String ZOOKEEPER = "/zookeeper";
    static final String CONFIG = "/zookeeper/config";
    static final String QUOTA = "/zookeeper/quota";

    private static final String QUOTAS = QUOTA + "/";

    private ZnodePaths() {}

    public static boolean isValid(String path) {
        int length = path.length();
        if (length == 0 || length > MAX_LENGTH || path.charAt(0) != '/') {
            return false;
        }
        if (length == 1) {
            return true;
        }
        int segmentStart = 1;
        int depth = 0;
        for (int i = 1; i <= length; i++) {
            if (i == length || path.charAt(i) == '/') {
                if (!isValidSegment(path, segmentStart, i) || ++depth > MAX_DEPTH) {
                    return false;
                }
                segmentStart = i + 1;
            } else if (!isValidChar(path.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the limit that an invalid path exceeds, or null if it is only malformed. */
    static @Nullable Refusal refusal(String path) {
        boolean tooLong =
                path.length() > MAX_LENGTH || path.chars().filter(c -> c == '/').count() > MAX_DEPTH;
        return tooLong ? new Refusal.PathTooLong(path) : null;
    }

    /** Returns true for the system znodes, which cannot be deleted. */
    static boolean isSystemPath(String path) {
        return path.equals(ROOT) || path.equals(ZOOKEEPER) || path.equals(CONFIG) || path.equals(QUOTA);
    }

    /** Returns true for a path below {@code /zookeeper/quota}, which needs feature level 2. */
    public static boolean isQuotaPath(String path) {
        return path.startsWith(QUOTAS);
    }

    /** Returns the parent of a non-root path, given the index of its last slash. */
    static String parent(String path, int lastSlash) {
        return lastSlash == 0 ? ROOT : path.substring(0, lastSlash);
    }

    private static boolean isValidSegment(String path, int from, int to) {
        return switch (to - from) {
            case 0 -> false;
            case 1 -> path.charAt(from) != '.';
            case 2 -> path.charAt(from) != '.' || path.charAt(from + 1) != '.';
            default -> true;
        };
    }

    private static boolean isValidChar(char c) {
        return (c > '\u001f' && c < '\u007f') || (c > '\u009f' && c < '\ud800') || (c > '\uf8ff' && c < '\ufff0');
    }
}
