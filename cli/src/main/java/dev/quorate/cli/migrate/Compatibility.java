package dev.quorate.cli.migrate;

import dev.quorate.cli.migrate.Finding.Kind;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.config.ConfigReview;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.DataNode;

/** Finds what would not work in Quorate, and which settings ZooKeeper's data and configuration need. */
public final class Compatibility {
    private static final int SHORT_TIMEOUT_MS = 10_000;

    /** The part of a request that is neither path nor data, with an ACL of usual size. */
    private static final int REQUEST_OVERHEAD_BYTES = 1024;

    /** The default size limit of the tree is a quarter of the heap. */
    private static final int HEAP_PER_TREE = 4;

    /** Any member has this much heap, so advice to provide less is noise. */
    private static final long SMALL_HEAP_BYTES = 64L << 20;

    private final Map<Finding, Affected> affected = new LinkedHashMap<>();
    private int largestZnodeBytes;

    private record Affected(long znodes, String example) {}

    private Compatibility() {}

    /** @param converted the same tree in Quorate's form */
    public static List<Finding> ofData(ZooKeeperState state, OfflineTree converted) {
        var check = new Compatibility();
        state.forEach((path, node) -> check.visit(state, path, node));
        var findings = new ArrayList<Finding>();
        check.affected.forEach((finding, where) -> findings.add(new Finding(
                finding.kind(),
                finding.text() + " (" + Units.count(where.znodes(), "znode") + ", such as " + where.example() + ")")));
        if (check.largestZnodeBytes > ConfigReview.DEFAULT_MAX_BUFFER_BYTES) {
            findings.add(new Finding(
                    Kind.SETTING,
                    "jute.maxbuffer=" + (check.largestZnodeBytes + REQUEST_OVERHEAD_BYTES)
                            + " or more, to write the largest znode"));
        }
        heapAdvice(converted.sizeBytes()).ifPresent(findings::add);
        long hurried = state.sessions().values().stream()
                .filter(timeoutMs -> timeoutMs < SHORT_TIMEOUT_MS)
                .count();
        if (hurried > 0) {
            findings.add(new Finding(
                    Kind.WARNING,
                    Units.count(hurried, "session") + " with a timeout under 10 s: such clients may give up during"
                            + " the move"));
        }
        return findings;
    }

    static Optional<Finding> heapAdvice(long treeBytes) {
        long heapBytes = HEAP_PER_TREE * treeBytes;
        if (heapBytes <= SMALL_HEAP_BYTES) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                Kind.SETTING,
                "a heap above " + Units.bytes(heapBytes) + ", because the tree counts as " + Units.bytes(treeBytes)
                        + " and may fill a quarter of it"));
    }

    private void visit(ZooKeeperState state, String path, DataNode node) {
        byte[] data = node.getData();
        largestZnodeBytes = Math.max(largestZnodeBytes, path.length() + (data == null ? 0 : data.length));
        if (!ZnodePaths.isValid(path)) {
            add(
                    Kind.PROBLEM,
                    "clients cannot use a path above 65,535 characters or 500 segments, or an invalid one",
                    path);
        }
        if (state.ttlMsOf(node) != 0) {
            add(Kind.SETTING, "extendedTypesEnabled=true, to create TTL znodes", path);
        }
        if (ZnodePaths.isQuotaPath(path) && path.endsWith("/zookeeper_limits")) {
            add(Kind.SETTING, "enforceQuota=true, if hard quotas are to refuse writes", path);
        }
        List<ACL> acl = state.tree().getACL(node);
        if (!acl.equals(ZooDefs.Ids.OPEN_ACL_UNSAFE)) {
            acl.stream()
                    .map(entry -> entry.getId().getScheme())
                    .distinct()
                    .forEach(scheme -> visitScheme(scheme, path));
        }
    }

    private void visitScheme(String scheme, String path) {
        switch (scheme) {
            case "world", "digest" -> {}
            case "ip" -> add(Kind.WARNING, "ip ACLs match only if the members see the same client addresses", path);
            case AuthIdentity.SASL -> add(Kind.SETTING, "java.security.auth.login.config, for sasl ACLs", path);
            case AuthIdentity.X509 ->
                add(Kind.SETTING, "secureClientPort and ssl.trustStore.location, for x509 ACLs", path);
            default -> add(Kind.PROBLEM, "ACL entries of the scheme '" + scheme + "' match no client here", path);
        }
    }

    private void add(Kind kind, String text, String path) {
        affected.merge(
                new Finding(kind, text),
                new Affected(1, path),
                (first, next) -> new Affected(first.znodes() + 1, first.example()));
    }

    static List<Finding> ofConfig(ConfigReview review) {
        var findings = new ArrayList<Finding>();
        review.problems().forEach(text -> findings.add(new Finding(Kind.PROBLEM, text)));
        review.warnings().forEach(text -> findings.add(new Finding(Kind.WARNING, text)));
        if (review.ignoredKeys().contains("localSessionsEnabled")) {
            findings.add(new Finding(Kind.WARNING, "local sessions are not in ZooKeeper's files, so they expire"));
        }
        if (!review.ignoredKeys().isEmpty()) {
            findings.add(new Finding(Kind.WARNING, "no effect here: " + String.join(", ", review.ignoredKeys())));
        }
        review.settings().forEach(line -> findings.add(new Finding(Kind.SETTING, line)));
        return findings;
    }
}
