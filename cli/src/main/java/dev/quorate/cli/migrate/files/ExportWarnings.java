package dev.quorate.cli.migrate.files;

import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.Quotas;
import org.jspecify.annotations.Nullable;

/** Finds the znodes that a member tolerates, but with which a ZooKeeper server does not start or fails requests. */
final class ExportWarnings {
    private static final int DEFAULT_MAX_BUFFER_BYTES = 0xfffff;

    /** Covers the headers around the data or the paths, in a reply or a transaction. */
    private static final int OVERHEAD_BYTES = 1024;

    private static final int MAX_NAMED = 10;
    private static final String LIMITS = "/" + Quotas.limitNode;

    private final Znodes rootQuotas = new Znodes();
    private final Znodes malformedQuotas = new Znodes();
    private final Znodes oversized = new Znodes();
    private final Map<Long, Long> ephemeralPathBytes = new HashMap<>();
    private long largestBytes;

    /** Names the first few, and counts the rest. */
    private static final class Znodes {
        private final List<String> named = new ArrayList<>();
        private long count;

        void add(String path) {
            if (++count <= MAX_NAMED) {
                named.add(path);
            }
        }

        void report(String text, List<String> warnings) {
            if (count > 0) {
                String rest = count > MAX_NAMED ? " and " + Units.count(count - MAX_NAMED, "other znode") : "";
                warnings.add("Warning: " + text + ": " + String.join(", ", named) + rest);
            }
        }
    }

    /** @param path empty for the root */
    void visit(String path, ZnodeState znode) {
        if (ZnodePaths.isQuotaPath(path) && path.endsWith(LIMITS)) {
            // ZooKeeper takes what precedes the first match as the quota's path.
            if (path.startsWith(Quotas.quotaZookeeper + LIMITS)) {
                rootQuotas.add(path);
            } else if (!isQuota(znode.data())) {
                malformedQuotas.add(path);
            }
        }
        long bytes = znode.data() == null ? 0 : znode.data().length();
        for (Acl entry : znode.acl()) {
            bytes = Math.max(bytes, utf8Bytes(entry.identity().id()));
        }
        if (bytes > DEFAULT_MAX_BUFFER_BYTES) {
            oversized.add(path.isEmpty() ? "/" : path);
            largestBytes = Math.max(largestBytes, bytes);
        }
        if (znode.ephemeralOwner() != 0) {
            ephemeralPathBytes.merge(znode.ephemeralOwner(), Integer.BYTES + utf8Bytes(path), Long::sum);
        }
    }

    private static long utf8Bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Returns whether ZooKeeper parses the data, such as {@code count=5,bytes=-1=;countHardLimit=9}. */
    private static boolean isQuota(@Nullable Bytes data) {
        if (data == null || data.length() == 0) {
            return data != null;
        }
        try {
            for (String pair : data.text().split("[,;]+", 0)) {
                String[] parts = pair.split("=", 0);
                if (parts.length < 2) {
                    return false;
                } else if (!parts[1].isBlank()) {
                    Long.parseLong(parts[1]);
                }
            }
            return true;
        } catch (NumberFormatException malformed) {
            return false;
        }
    }

    List<String> lines() {
        var warnings = new ArrayList<String>();
        rootQuotas.report("ZooKeeper 3.9.5 does not start with a quota for the root. Delete it", warnings);
        malformedQuotas.report(
                "ZooKeeper fails writes under a quota with malformed limits. Correct or delete them", warnings);
        oversized.report(
                "ZooKeeper and its clients need " + maxBuffer(largestBytes) + ", or it may not start with", warnings);
        ephemeralPathBytes.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(session -> session.getValue() > DEFAULT_MAX_BUFFER_BYTES)
                .ifPresent(session -> warnings.add("Warning: ZooKeeper needs " + maxBuffer(session.getValue())
                        + ", or it may not start again after session " + Units.hex(session.getKey())
                        + " has ended. It logs the paths of all its ephemeral znodes in one transaction"));
        return warnings;
    }

    private static String maxBuffer(long bytes) {
        return "-Djute.maxbuffer=" + (bytes + OVERHEAD_BYTES) + " or more";
    }
}
