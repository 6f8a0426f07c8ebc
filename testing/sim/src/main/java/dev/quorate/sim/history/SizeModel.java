package dev.quorate.sim.history;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes how many bytes the znodes and ACLs of a {@link TreeModel} count toward the tree size limit, independently of
 * the server's accounting. It does not support TTL znodes.
 */
final class SizeModel {
    private static final int REGION_BYTES = 1 << 20;
    /** The colon and the Base64 hash that follow the user in a digest id. */
    private static final int DIGEST_CHARS = 29;

    private SizeModel() {}

    static long bytes(Map<String, TreeModel.Node> nodes) {
        long bytes = 0;
        Set<List<AclEntry>> acls = new HashSet<>();
        for (Map.Entry<String, TreeModel.Node> entry : nodes.entrySet()) {
            String path = entry.getKey();
            TreeModel.Node node = entry.getValue();
            if (path.equals("/") || path.equals(QuotaModel.ROOT)) {
                continue;
            }
            int nameLength = path.length() - path.lastIndexOf('/') - 1;
            bytes += REGION_BYTES
                    / (REGION_BYTES / (104 + nameLength + node.data().length()));
            if (node.owner() != 0) {
                bytes += 96 + 2L * path.length();
            }
            if (!node.acl().equals(AclEntry.OPEN) && acls.add(node.acl())) {
                bytes += 128
                        + node.acl().stream()
                                .mapToLong(grant -> 128 + 2L * idLength(grant))
                                .sum();
            }
        }
        return bytes;
    }

    private static int idLength(AclEntry grant) {
        if (grant.user().equals(AclEntry.ANYONE)) {
            return "anyone".length();
        }
        return grant.user().length()
                + switch (grant.scheme()) {
                    case DIGEST -> DIGEST_CHARS;
                    case SASL -> 0;
                    case X509 -> "CN=".length();
                };
    }
}
