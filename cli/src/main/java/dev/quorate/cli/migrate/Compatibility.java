package dev.quorate.cli.migrate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.migrate.Finding.Kind;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.config.ConfigReview;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.DataNode;

/** Finds what would not work in Quorate, and which settings ZooKeeper's data and configuration need. */
final class Compatibility {
    private static final int SHORT_TIMEOUT_MS = 10_000;

    /** The part of a request that is neither path nor data, with an ACL of usual size. */
    private static final int REQUEST_OVERHEAD_BYTES = 1024;

    private static final String NEEDS_ADMIN_PORT = "status, migrate and backup must reach each member's admin port";
    private static final String PORT_IN_USE = "beside a running ZooKeeper, start with another port";

    private final ZooKeeperState state;
    private final List<MemberStatus> members;
    private final Map<Finding, Affected> affected = new LinkedHashMap<>();
    private int largestZnodeBytes;
    private ChildList longestList = new ChildList("/", 0, 0);

    /** @param bytes what counts against {@code quorate.replyBytesLimit} */
    record ChildList(String parent, int children, long bytes) {}

    private record Affected(long znodes, String example) {}

    Compatibility(ZooKeeperState state, List<MemberStatus> members) {
        this.state = state;
        this.members = members;
    }

    /** Returns the findings about the sessions, and about the znodes that were visited. */
    List<Finding> findings() {
        var findings = new ArrayList<Finding>();
        affected.forEach((finding, where) -> findings.add(new Finding(
                finding.kind(),
                finding.text() + " (" + Units.count(where.znodes(), "znode") + ", such as " + where.example() + ")")));
        if (largestZnodeBytes > ConfigReview.DEFAULT_MAX_BUFFER_BYTES
                && !allSupport(support -> support.maxRequestBytes() >= largestZnodeBytes + REQUEST_OVERHEAD_BYTES)) {
            findings.add(new Finding(
                    Kind.SETTING,
                    "jute.maxbuffer=" + (largestZnodeBytes + REQUEST_OVERHEAD_BYTES)
                            + " or more, to write the largest znode"));
        }
        ofLongestList(longestList).ifPresent(findings::add);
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

    /** Members do not report this limit, so the finding also appears if they have raised it. */
    static Optional<Finding> ofLongestList(ChildList list) {
        if (list.bytes() <= ConfigReview.DEFAULT_REPLY_BYTES) {
            return Optional.empty();
        }
        String names = "the " + Units.count(list.children(), "znode") + " below " + list.parent();
        return Optional.of(
                ConfigReview.acceptsReplyBytes(list.bytes())
                        ? new Finding(
                                Kind.SETTING,
                                "quorate.replyBytesLimit=" + list.bytes() + " or more, to list " + names
                                        + " (or delete some of them first)")
                        : new Finding(
                                Kind.WARNING,
                                "no client can list " + names + ", whose names exceed the highest"
                                        + " quorate.replyBytesLimit: delete some of them first"));
    }

    private boolean allMembers(Predicate<MemberStatus> test) {
        return !members.isEmpty() && members.stream().allMatch(test);
    }

    private boolean allSupport(Predicate<MigrationStatus.Support> test) {
        return allMembers(member ->
                Optional.ofNullable(member.migration().support()).filter(test).isPresent());
    }

    void visit(String path, DataNode node) {
        byte[] data = node.getData();
        largestZnodeBytes = Math.max(largestZnodeBytes, path.length() + (data == null ? 0 : data.length));
        long listBytes = 0;
        for (String name : node.getChildren()) {
            listBytes += Integer.BYTES + name.getBytes(StandardCharsets.UTF_8).length;
        }
        if (listBytes > longestList.bytes()) {
            longestList = new ChildList(path, node.getChildren().size(), listBytes);
        }
        if (!ZnodePaths.isValid(path)) {
            add(
                    Kind.PROBLEM,
                    "clients cannot use a path above 65,535 characters or 500 segments, or an invalid one",
                    path);
        }
        if (state.ttlMsOf(node) != 0 && !allSupport(MigrationStatus.Support::ttlZnodes)) {
            add(Kind.SETTING, "extendedTypesEnabled=true, to create TTL znodes", path);
        }
        if (ZnodePaths.isQuotaPath(path)
                && path.endsWith("/zookeeper_limits")
                && !allSupport(MigrationStatus.Support::hardQuotas)) {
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
            case "world", "digest", "ip" -> {}
            case AuthIdentity.SASL -> {
                if (!allSupport(MigrationStatus.Support::sasl)) {
                    add(Kind.SETTING, "java.security.auth.login.config, for sasl ACLs", path);
                }
            }
            case AuthIdentity.X509 -> {
                if (!allMembers(member -> member.tls().client() != null)) {
                    add(Kind.SETTING, "secureClientPort and ssl.trustStore.location, for x509 ACLs", path);
                }
            }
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
        if (!review.ignoredKeys().isEmpty()) {
            findings.add(new Finding(Kind.WARNING, "no effect here: " + String.join(", ", review.ignoredKeys())));
        }
        review.settings().forEach(line -> findings.add(ofSetting(line)));
        return findings;
    }

    /** Some of ZooKeeper's lines describe that one server, or would keep this tool from the members. */
    private static Finding ofSetting(String line) {
        String key = line.split("=", 2)[0];
        String value = line.substring(Math.min(line.length(), key.length() + 1));
        return switch (key) {
            case "admin.enableServer" ->
                value.equalsIgnoreCase("true") ? new Finding(Kind.SETTING, line) : leaveOut(line, NEEDS_ADMIN_PORT);
            case "admin.serverAddress" ->
                ServerLine.isLoopback(value) ? leaveOut(line, NEEDS_ADMIN_PORT) : ofAddress(line, value);
            case "admin.serverPort" -> value.equals("0") ? leaveOut(line, NEEDS_ADMIN_PORT) : noted(line, PORT_IN_USE);
            case "clientPort" -> noted(line, PORT_IN_USE + ". 'quorate migrate' moves the member to this one");
            case "secureClientPort", "metricsProvider.httpPort" -> noted(line, PORT_IN_USE);
            case "metricsProvider.className" ->
                value.endsWith("PrometheusMetricsProvider")
                        ? noted(line, "beside a running ZooKeeper, with another metricsProvider.httpPort")
                        : new Finding(Kind.SETTING, line);
            case "clientPortAddress", "secureClientPortAddress", "metricsProvider.httpHost" -> ofAddress(line, value);
            case "dynamicConfigFile" -> leaveOut(line, "it lists ZooKeeper's servers. Write the members' own lines");
            default -> new Finding(Kind.SETTING, line);
        };
    }

    private static Finding ofAddress(String line, String host) {
        return ServerLine.isWildcard(host) ? new Finding(Kind.SETTING, line) : noted(line, "each member needs its own");
    }

    private static Finding noted(String line, String note) {
        return new Finding(Kind.SETTING, line + " (" + note + ")");
    }

    private static Finding leaveOut(String line, String reason) {
        return new Finding(Kind.WARNING, "leave out " + line + ": " + reason);
    }
}
