package dev.quorate.ensemble.config;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The secrets that a container gets in variables. No key of zoo.cfg can hold them, and they are never written to disk.
 *
 * @param saslUsers the password of each DIGEST-MD5 user
 */
public record InlineSecrets(@Nullable String peerKey, Map<String, String> saslUsers) {
    @Override
    public String toString() {
        return "(secret)";
    }
}
