package dev.quorate.crds;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a changed copy of an {@link EnsembleSpec}, which documents the fields. */
public final class EnsembleSpecBuilder {
    private Integer replicas;
    private Integer maxVoters;
    private String image;
    private StorageSpec storage;
    private @Nullable ResourceSpec resources;
    private @Nullable Map<String, String> config;
    private @Nullable PodTemplate podTemplate;
    private Boolean paused;
    private Integer readyTimeoutSeconds;
    private Integer levelSettleSeconds;
    private HealSpec heal;
    private @Nullable MaintenanceSpec maintenance;
    private @Nullable RecoverySpec recovery;
    private @Nullable JvmSpec jvm;
    private @Nullable String restartedAt;
    private @Nullable Boolean hibernated;
    private @Nullable ServicesSpec services;
    private @Nullable Map<String, String> commonLabels;
    private @Nullable Map<String, String> commonAnnotations;
    private @Nullable TlsSpec tls;
    private @Nullable NetworkPolicySpec networkPolicy;
    private @Nullable AuthSpec auth;
    private @Nullable BackupSpec backup;
    private @Nullable BootstrapSpec bootstrap;
    private @Nullable List<String> preferredLeaderZones;
    private @Nullable Boolean rebalanceClients;
    private @Nullable String rolloutName;
    private @Nullable TenantsSpec tenants;

    EnsembleSpecBuilder(EnsembleSpec spec) {
        replicas = spec.replicas();
        maxVoters = spec.maxVoters();
        image = spec.image();
        storage = spec.storage();
        resources = spec.resources();
        config = spec.config();
        podTemplate = spec.podTemplate();
        paused = spec.paused();
        readyTimeoutSeconds = spec.readyTimeoutSeconds();
        levelSettleSeconds = spec.levelSettleSeconds();
        heal = spec.heal();
        maintenance = spec.maintenance();
        recovery = spec.recovery();
        jvm = spec.jvm();
        restartedAt = spec.restartedAt();
        hibernated = spec.hibernated();
        services = spec.services();
        commonLabels = spec.commonLabels();
        commonAnnotations = spec.commonAnnotations();
        tls = spec.tls();
        networkPolicy = spec.networkPolicy();
        auth = spec.auth();
        backup = spec.backup();
        bootstrap = spec.bootstrap();
        preferredLeaderZones = spec.preferredLeaderZones();
        rebalanceClients = spec.rebalanceClients();
        rolloutName = spec.rolloutName();
        tenants = spec.tenants();
    }

    public EnsembleSpecBuilder replicas(Integer value) {
        replicas = value;
        return this;
    }

    public EnsembleSpecBuilder maxVoters(Integer value) {
        maxVoters = value;
        return this;
    }

    public EnsembleSpecBuilder image(String value) {
        image = value;
        return this;
    }

    public EnsembleSpecBuilder storage(StorageSpec value) {
        storage = value;
        return this;
    }

    public EnsembleSpecBuilder resources(@Nullable ResourceSpec value) {
        resources = value;
        return this;
    }

    public EnsembleSpecBuilder config(@Nullable Map<String, String> value) {
        config = value;
        return this;
    }

    public EnsembleSpecBuilder podTemplate(@Nullable PodTemplate value) {
        podTemplate = value;
        return this;
    }

    public EnsembleSpecBuilder paused(Boolean value) {
        paused = value;
        return this;
    }

    public EnsembleSpecBuilder readyTimeoutSeconds(Integer value) {
        readyTimeoutSeconds = value;
        return this;
    }

    public EnsembleSpecBuilder levelSettleSeconds(Integer value) {
        levelSettleSeconds = value;
        return this;
    }

    public EnsembleSpecBuilder heal(HealSpec value) {
        heal = value;
        return this;
    }

    public EnsembleSpecBuilder maintenance(@Nullable MaintenanceSpec value) {
        maintenance = value;
        return this;
    }

    public EnsembleSpecBuilder recovery(@Nullable RecoverySpec value) {
        recovery = value;
        return this;
    }

    public EnsembleSpecBuilder jvm(@Nullable JvmSpec value) {
        jvm = value;
        return this;
    }

    public EnsembleSpecBuilder restartedAt(@Nullable String value) {
        restartedAt = value;
        return this;
    }

    public EnsembleSpecBuilder hibernated(@Nullable Boolean value) {
        hibernated = value;
        return this;
    }

    public EnsembleSpecBuilder services(@Nullable ServicesSpec value) {
        services = value;
        return this;
    }

    public EnsembleSpecBuilder commonLabels(@Nullable Map<String, String> value) {
        commonLabels = value;
        return this;
    }

    public EnsembleSpecBuilder commonAnnotations(@Nullable Map<String, String> value) {
        commonAnnotations = value;
        return this;
    }

    public EnsembleSpecBuilder tls(@Nullable TlsSpec value) {
        tls = value;
        return this;
    }

    public EnsembleSpecBuilder auth(@Nullable AuthSpec value) {
        auth = value;
        return this;
    }

    public EnsembleSpecBuilder networkPolicy(@Nullable NetworkPolicySpec value) {
        networkPolicy = value;
        return this;
    }

    public EnsembleSpecBuilder backup(@Nullable BackupSpec value) {
        backup = value;
        return this;
    }

    public EnsembleSpecBuilder bootstrap(@Nullable BootstrapSpec value) {
        bootstrap = value;
        return this;
    }

    public EnsembleSpecBuilder preferredLeaderZones(@Nullable List<String> value) {
        preferredLeaderZones = value;
        return this;
    }

    public EnsembleSpecBuilder rebalanceClients(@Nullable Boolean value) {
        rebalanceClients = value;
        return this;
    }

    public EnsembleSpecBuilder rolloutName(@Nullable String value) {
        rolloutName = value;
        return this;
    }

    public EnsembleSpecBuilder tenants(@Nullable TenantsSpec value) {
        tenants = value;
        return this;
    }

    public EnsembleSpec build() {
        return new EnsembleSpec(
                replicas,
                maxVoters,
                image,
                storage,
                resources,
                config,
                podTemplate,
                paused,
                readyTimeoutSeconds,
                levelSettleSeconds,
                heal,
                maintenance,
                recovery,
                jvm,
                restartedAt,
                hibernated,
                services,
                commonLabels,
                commonAnnotations,
                tls,
                networkPolicy,
                backup,
                bootstrap,
                auth,
                preferredLeaderZones,
                rebalanceClients,
                rolloutName,
                tenants);
    }
}
