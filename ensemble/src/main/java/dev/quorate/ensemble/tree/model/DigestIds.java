package dev.quorate.ensemble.tree.model;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Security;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the part of a {@code digest} id that is no secret. The id is {@code USER:HASH}. For a credential without a colon,
 * ZooKeeper takes the whole credential as {@code USER}.
 */
final class DigestIds {
    static final String HIDDEN = "***";

    /** By the length of a hash in Base64. An id does not tell which algorithm its member was configured with. */
    private static final Map<Integer, List<String>> ALGORITHMS = Security.getAlgorithms("MessageDigest").stream()
            .collect(Collectors.groupingBy(algorithm -> hash(algorithm, "").length()));

    private DigestIds() {}

    /** Returns the user, or {@link #HIDDEN} if it may be a whole credential. */
    static String user(String id) {
        int colon = id.indexOf(':');
        if (colon < 0) {
            return HIDDEN; // from the ACL of a client that forgot to hash it
        }
        String user = id.substring(0, colon);
        String hash = id.substring(colon + 1);
        // A credential that is not UTF-8 has lost the bytes from which its hash could be computed.
        boolean isSecret = user.indexOf('\uFFFD') >= 0
                || ALGORITHMS.getOrDefault(hash.length(), List.of()).stream()
                        .anyMatch(algorithm -> hash(algorithm, user).equals(hash));
        return isSecret ? HIDDEN : user;
    }

    private static String hash(String algorithm, String text) {
        try {
            byte[] hash = MessageDigest.getInstance(algorithm).digest(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK lists " + algorithm + " but does not provide it", e);
        }
    }
}
