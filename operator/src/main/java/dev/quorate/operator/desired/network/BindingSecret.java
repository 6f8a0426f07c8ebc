package dev.quorate.operator.desired.network;

import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the Secret from which applications read how to connect, following the Service Binding Specification for
 * Kubernetes 1.1. It names the client Service rather than the members, so it stays valid for the ensemble's lifetime
 * and is created immutable. With TLS, the operator replaces it with a mutable one that also holds the CA bundle.
 */
public final class BindingSecret {
    private static final String TYPE = "zookeeper";

    private BindingSecret() {}

    public static Secret secret(ResourceNames names, Owner owner) {
        String address = names.clientHost() + ":" + ServerConfig.CLIENT_PORT;
        var data = new TreeMap<String, String>();
        Map.of(
                        "type",
                        TYPE,
                        "provider",
                        "quorate",
                        "host",
                        names.clientHost(),
                        "port",
                        Integer.toString(ServerConfig.CLIENT_PORT),
                        "uri",
                        TYPE + "://" + address,
                        "connection-string",
                        address)
                .forEach((key, value) ->
                        data.put(key, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))));
        return new SecretBuilder()
                .withMetadata(owner.metadata(names, names.binding()))
                .withType("servicebinding.io/" + TYPE)
                .withImmutable(true)
                .withData(data)
                .build();
    }
}
