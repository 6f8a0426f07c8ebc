package dev.quorate.operator.plan;

import dev.quorate.operator.desired.config.Credentials;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The peer keys that the members of a {@link ClusterModel} have loaded from their Secret. */
final class ModelCredentials {
    private final ClusterModel cluster;

    /** By Pod uid. */
    private final Map<String, List<String>> loaded = new TreeMap<>();

    /** Members whose kubelet does not refresh the mounted Secret. */
    final Set<Integer> stale = new TreeSet<>();

    ModelCredentials(ClusterModel cluster) {
        this.cluster = cluster;
    }

    /** Lets the member reload the Secret, and returns what it reports. */
    List<String> keyIds(int id, ClusterModel.Member member) {
        Secret secret = cluster.tls.secret(ClusterModel.NAMES.credentials());
        if (secret != null && Credentials.isComplete(secret) && !stale.contains(id)) {
            loaded.put(member.uid, Credentials.peerKeyIds(secret));
        }
        return loaded.getOrDefault(member.uid, List.of());
    }
}
