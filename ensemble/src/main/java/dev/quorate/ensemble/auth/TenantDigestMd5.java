package dev.quorate.ensemble.auth;

import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a DIGEST-MD5 response (RFC 2831) against the passwords of a tenant. The JDK's server cannot do that: it
 * needs the password in clear text, and accepts only one for each user. It still issues the challenge, and judges
 * every response that this class does not accept.
 */
final class TenantDigestMd5 {
    /** The limit of RFC 2831. */
    private static final int MAX_RESPONSE_BYTES = 4096;

    /** The expected hash is computed with these values, so a response that names others does not match. */
    private static final String URI = "zookeeper/zk-sasl-md5";

    private static final String NONCE_COUNT = "00000001";
    private static final String QOP = "auth";

    private static final Pattern DIRECTIVE =
            Pattern.compile("\\G[\\s,]*+([\\w-]++)\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s,\"]*+))");

    private TenantDigestMd5() {}

    /** Returns null unless the response proves a password of the tenant that it names. */
    static SaslAuthenticator.@Nullable TenantLogin verify(byte[] challenge, Bytes response, Tenants tenants) {
        if (!tenants.hasPasswords() || response.length() > MAX_RESPONSE_BYTES) {
            return null;
        }
        Map<String, String> fields = directives(response.toArray());
        Tenant tenant = tenants.named(fields.getOrDefault("username", ""));
        String nonce = Objects.requireNonNull(directives(challenge).get("nonce"));
        String clientNonce = fields.get("cnonce");
        if (tenant == null || clientNonce == null) {
            return null;
        }
        String authorizationId = fields.containsKey("authzid") ? ":" + fields.get("authzid") : "";
        for (String passwordHash : tenant.passwordHashes()) {
            String secret = text(HexFormat.of().parseHex(passwordHash));
            String prefix = String.join(
                    ":",
                    md5(secret + ":" + nonce + ":" + clientNonce + authorizationId),
                    nonce,
                    NONCE_COUNT,
                    clientNonce,
                    QOP,
                    "");
            String expected = md5(prefix + md5("AUTHENTICATE:" + URI));
            if (MessageDigest.isEqual(bytes(expected), bytes(fields.getOrDefault("response", "")))) {
                return new SaslAuthenticator.TenantLogin(
                        tenant, passwordHash, Bytes.utf8("rspauth=" + md5(prefix + md5(":" + URI))));
            }
        }
        return null;
    }

    private static Map<String, String> directives(byte[] token) {
        Map<String, String> values = new HashMap<>();
        for (Matcher next = DIRECTIVE.matcher(text(token)); next.find(); ) {
            String quoted = next.group(2);
            values.put(
                    next.group(1).toLowerCase(Locale.ROOT),
                    quoted == null ? next.group(3) : quoted.replaceAll("\\\\(.)", "$1"));
        }
        return values;
    }

    /** Latin-1 maps each byte to one character, so hashes cover exactly the bytes that were sent. */
    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String md5(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes(text)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide MD5", e);
        }
    }
}
