package dev.quorate.operator.desired;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.Map;
import java.util.TreeMap;

/** Builds the ensemble's credentials Secret. The operator creates it once and never changes it. */
public final class Credentials {
    /** The shared key with which members authenticate each other. */
    public static final String PEER_KEY = "peer.key";

    /** The token that mutating admin commands require. */
    public static final String ADMIN_TOKEN = "admin.token";

    private Credentials() {}

    /** Builds the Secret from a key and a token that the caller has generated. */
    public static Secret secret(ResourceNames names, Owner owner, String peerKey, String adminToken) {
        return new SecretBuilder()
                .withMetadata(Services.metadata(names, owner, names.credentials()))
                .withType("Opaque")
                .withStringData(new TreeMap<>(Map.of(PEER_KEY, peerKey, ADMIN_TOKEN, adminToken)))
                .build();
    }

    /** Whether the Secret contains both the peer key and the admin token. */
    public static boolean isComplete(Secret secret) {
        Map<String, String> data = secret.getData();
        return data != null && data.containsKey(PEER_KEY) && data.containsKey(ADMIN_TOKEN);
    }
}
