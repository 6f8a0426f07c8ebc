package dev.quorate.operator.desired.tenant;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.desired.tls.TlsObjects;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The binding Secret of an EnsembleTenant. It is the only record of the tenant's passwords, and so of a rotation's
 * progress. Each change returns a copy, which keeps the keys and the metadata that others have added.
 */
public record TenantSecret(Secret secret) {
    public static final String PASSWORD = "password";

    /** Exists from the start of a rotation until no connection uses the value. */
    public static final String PREVIOUS_PASSWORD = "previous-password";

    private static final String JAAS = "jaas.conf";

    /** ZooKeeper's Java client takes a trust store's format from its extension, and does not know {@code .crt}. */
    private static final String CA_FOR_JAVA = "ca.pem";

    /** The keys that are copied from the Ensemble's binding Secret. */
    public static final List<String> TLS_KEYS = List.of(TlsObjects.CA, TlsObjects.SECURE_PORT);

    /** Returns a Secret without data that the resource owns. */
    public static TenantSecret empty(ObjectMeta resource) {
        return new TenantSecret(new SecretBuilder()
                .withNewMetadata()
                .withNamespace(resource.getNamespace())
                .withName(TenantName.of(resource).secret())
                .withLabels(Labels.managed())
                .addNewOwnerReference()
                .withApiVersion(Ensemble.GROUP + "/" + Ensemble.VERSION)
                .withKind("EnsembleTenant")
                .withName(resource.getName())
                .withUid(resource.getUid())
                .withController(true)
                .endOwnerReference()
                .endMetadata()
                .withType(BindingSecret.SECRET_TYPE)
                .build());
    }

    /** Returns the rotation that a resource requests, or that a Secret has already begun. */
    public static Optional<String> rotation(ObjectMeta object) {
        return Optional.ofNullable(object.getAnnotations()).map(all -> all.get(Credentials.ROTATE));
    }

    public boolean isOwnedBy(ObjectMeta resource) {
        return secret.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getUid().equals(resource.getUid()));
    }

    /** Whether the operator wrote it for a resource of this name in another namespace, whose login it still holds. */
    public boolean isCopiedFor(TenantName name) {
        return secret.getMetadata().getOwnerReferences().isEmpty()
                && !secret.isMarkedForDeletion()
                && secret.getMetadata()
                        .getLabels()
                        .entrySet()
                        .containsAll(Labels.managed().entrySet())
                && value("username")
                        .flatMap(TenantName::ofUser)
                        .filter(user -> user.name().equals(name.name()) && !user.equals(name))
                        .isPresent();
    }

    public Optional<String> value(String key) {
        return Optional.ofNullable(data().get(key))
                .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8))
                .filter(value -> !value.isBlank());
    }

    /** Returns the valid passwords, the previous one first. */
    public List<String> passwords() {
        return Stream.of(PREVIOUS_PASSWORD, PASSWORD)
                .flatMap(key -> value(key).stream())
                .distinct()
                .toList();
    }

    /** @param tls the {@link #TLS_KEYS} that the Ensemble's binding Secret has, in base64; null keeps them */
    public TenantSecret withConnection(
            TenantName name, ResourceNames ensemble, String path, @Nullable Map<String, String> tls) {
        Map<String, String> data = data();
        data.putAll(BindingSecret.data(ensemble, path));
        data.put("path", BindingSecret.encode(path));
        data.put("username", BindingSecret.encode(name.user()));
        if (tls != null) {
            TLS_KEYS.forEach(data::remove);
            data.putAll(tls);
            data.compute(CA_FOR_JAVA, (key, old) -> tls.get(TlsObjects.CA));
        }
        return new TenantSecret(BindingSecret.notInBackups(with(data).secret)).withJaas();
    }

    /** Keeps the present password, if there is one, as the previous one. */
    public TenantSecret withNewPassword(String password, @Nullable String rotation) {
        Map<String, String> data = data();
        value(PASSWORD).ifPresent(present -> data.put(PREVIOUS_PASSWORD, BindingSecret.encode(present)));
        data.put(PASSWORD, BindingSecret.encode(password));
        var changed = new SecretBuilder(secret).withData(data);
        if (rotation != null) {
            changed.editMetadata()
                    .addToAnnotations(Credentials.ROTATE, rotation)
                    .endMetadata();
        }
        return new TenantSecret(changed.build()).withJaas();
    }

    private TenantSecret withJaas() {
        Map<String, String> data = data();
        value("username")
                .flatMap(user -> value(PASSWORD).map(password -> """
                        Client {
                          org.apache.zookeeper.server.auth.DigestLoginModule required
                          username="%s"
                          password="%s";
                        };
                        """.formatted(user, escaped(password))))
                .ifPresent(jaas -> data.put(JAAS, BindingSecret.encode(jaas)));
        return with(data);
    }

    /** A team may have put its own password into the Secret. */
    private static String escaped(String password) {
        return password.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
    }

    public TenantSecret withoutPreviousPassword() {
        Map<String, String> data = data();
        data.remove(PREVIOUS_PASSWORD);
        return with(data);
    }

    /** Returns a copy of the data, in base64. */
    public Map<String, String> data() {
        return new TreeMap<>(Objects.requireNonNullElse(secret.getData(), Map.of()));
    }

    private TenantSecret with(Map<String, String> data) {
        return new TenantSecret(new SecretBuilder(secret).withData(data).build());
    }

    /** Leaves out the data. */
    @Override
    public String toString() {
        return "Secret " + secret.getMetadata().getName();
    }
}
