package dev.quorate.operator.desired.config;

import dev.quorate.admin.PeerKeyId;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Builds the ensemble's credentials Secret: the peer key with which members authenticate each other, and the token of
 * the admin API. The operator changes it only in a rotation, and in a new copy.
 */
public final class Credentials {
    /** The shared key with which members authenticate each other. */
    public static final String PEER_KEY = "peer.key";

    /** The token that mutating admin commands require. */
    public static final String ADMIN_TOKEN = EnsembleNames.ADMIN_TOKEN_KEY;

    /** The keys of the Secret outside a rotation. */
    public static final List<String> KEYS = List.of(PEER_KEY, ADMIN_TOKEN);

    /** On Ensembles: each new value requests a new key and token. The Secret repeats it when the rotation begins. */
    public static final String ROTATE = "quorate.dev/rotate-credentials";

    /** On the Secret: the phase of the rotation in progress. */
    public static final String ROTATION_PHASE = "quorate.dev/rotation-phase";

    private Credentials() {}

    /** Returns the key of the value that members accept besides the one in {@code key}. */
    public static String alternate(String key) {
        return key + ".alt";
    }

    /** Returns the Secret with a generated alternate for the key and for the token. */
    public static Secret withAlternates(Secret secret, Supplier<String> generator) {
        var builder = new SecretBuilder(secret);
        KEYS.forEach(key -> builder.addToData(alternate(key), encode(generator.get())));
        return builder.build();
    }

    /** Returns the Secret with a generated key and token, and without a rotation in progress. */
    public static Secret withNewValues(Secret secret, Supplier<String> generator) {
        Secret offered = withAlternates(secret, generator);
        var builder = new SecretBuilder(offered);
        KEYS.forEach(key ->
                builder.addToData(key, offered.getData().get(alternate(key))).removeFromData(alternate(key)));
        return builder.editMetadata()
                .removeFromAnnotations(ROTATION_PHASE)
                .endMetadata()
                .build();
    }

    /** Returns the {@code peerKeyIds} of a member that has loaded this complete Secret. */
    public static List<String> peerKeyIds(Secret secret) {
        return Stream.of(PEER_KEY, alternate(PEER_KEY))
                .flatMap(key -> Stream.ofNullable(secret.getData().get(key)))
                .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.ISO_8859_1))
                .map(key -> PeerKeyId.of(key.strip().getBytes(StandardCharsets.ISO_8859_1)))
                .toList();
    }

    /** Builds the Secret from a key and a token that the caller has generated. */
    public static Secret secret(ResourceNames names, Owner owner, String peerKey, String adminToken) {
        return new SecretBuilder()
                .withMetadata(owner.metadata(names, names.credentials()))
                .withType("Opaque")
                .addToData(ADMIN_TOKEN, encode(adminToken))
                .addToData(PEER_KEY, encode(peerKey))
                .build();
    }

    private static String encode(String value) {
        return Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.US_ASCII));
    }

    /** Whether the Secret contains both the peer key and the admin token. */
    public static boolean isComplete(Secret secret) {
        Map<String, String> data = secret.getData();
        return data != null && data.containsKey(PEER_KEY) && data.containsKey(ADMIN_TOKEN);
    }
}
