package dev.quorate.crds;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a changed copy of a {@link PodTemplate}, which documents the fields. */
public final class PodTemplateBuilder {
    private @Nullable Map<String, String> labels;
    private @Nullable Map<String, String> annotations;
    private @Nullable Affinity affinity;
    private @Nullable List<Toleration> tolerations;
    private @Nullable Map<String, String> nodeSelector;
    private @Nullable List<TopologySpreadConstraint> topologySpreadConstraints;
    private @Nullable String priorityClassName;
    private @Nullable List<LocalObjectReference> imagePullSecrets;
    private @Nullable String imagePullPolicy;
    private @Nullable PodSecurityContext securityContext;
    private @Nullable Map<String, Object> containerSecurityContext;
    private @Nullable List<Map<String, Object>> env;
    private @Nullable List<Map<String, Object>> envFrom;
    private @Nullable List<Map<String, Object>> volumes;
    private @Nullable List<Map<String, Object>> volumeMounts;
    private @Nullable List<Map<String, Object>> initContainers;
    private @Nullable List<Map<String, Object>> sidecars;
    private @Nullable String serviceAccountName;
    private @Nullable Boolean automountServiceAccountToken;
    private @Nullable String dnsPolicy;
    private @Nullable Map<String, Object> dnsConfig;
    private @Nullable List<Map<String, Object>> hostAliases;
    private @Nullable String runtimeClassName;
    private @Nullable String schedulerName;
    private @Nullable Boolean hostUsers;

    PodTemplateBuilder(PodTemplate template) {
        labels = template.labels();
        annotations = template.annotations();
        affinity = template.affinity();
        tolerations = template.tolerations();
        nodeSelector = template.nodeSelector();
        topologySpreadConstraints = template.topologySpreadConstraints();
        priorityClassName = template.priorityClassName();
        imagePullSecrets = template.imagePullSecrets();
        imagePullPolicy = template.imagePullPolicy();
        securityContext = template.securityContext();
        containerSecurityContext = template.containerSecurityContext();
        env = template.env();
        envFrom = template.envFrom();
        volumes = template.volumes();
        volumeMounts = template.volumeMounts();
        initContainers = template.initContainers();
        sidecars = template.sidecars();
        serviceAccountName = template.serviceAccountName();
        automountServiceAccountToken = template.automountServiceAccountToken();
        dnsPolicy = template.dnsPolicy();
        dnsConfig = template.dnsConfig();
        hostAliases = template.hostAliases();
        runtimeClassName = template.runtimeClassName();
        schedulerName = template.schedulerName();
        hostUsers = template.hostUsers();
    }

    public PodTemplateBuilder labels(@Nullable Map<String, String> value) {
        labels = value;
        return this;
    }

    public PodTemplateBuilder annotations(@Nullable Map<String, String> value) {
        annotations = value;
        return this;
    }

    public PodTemplateBuilder affinity(@Nullable Affinity value) {
        affinity = value;
        return this;
    }

    public PodTemplateBuilder tolerations(@Nullable List<Toleration> value) {
        tolerations = value;
        return this;
    }

    public PodTemplateBuilder nodeSelector(@Nullable Map<String, String> value) {
        nodeSelector = value;
        return this;
    }

    public PodTemplateBuilder topologySpreadConstraints(@Nullable List<TopologySpreadConstraint> value) {
        topologySpreadConstraints = value;
        return this;
    }

    public PodTemplateBuilder priorityClassName(@Nullable String value) {
        priorityClassName = value;
        return this;
    }

    public PodTemplateBuilder imagePullSecrets(@Nullable List<LocalObjectReference> value) {
        imagePullSecrets = value;
        return this;
    }

    public PodTemplateBuilder imagePullPolicy(@Nullable String value) {
        imagePullPolicy = value;
        return this;
    }

    public PodTemplateBuilder securityContext(@Nullable PodSecurityContext value) {
        securityContext = value;
        return this;
    }

    public PodTemplateBuilder containerSecurityContext(@Nullable Map<String, Object> value) {
        containerSecurityContext = value;
        return this;
    }

    public PodTemplateBuilder env(@Nullable List<Map<String, Object>> value) {
        env = value;
        return this;
    }

    public PodTemplateBuilder envFrom(@Nullable List<Map<String, Object>> value) {
        envFrom = value;
        return this;
    }

    public PodTemplateBuilder volumes(@Nullable List<Map<String, Object>> value) {
        volumes = value;
        return this;
    }

    public PodTemplateBuilder volumeMounts(@Nullable List<Map<String, Object>> value) {
        volumeMounts = value;
        return this;
    }

    public PodTemplateBuilder initContainers(@Nullable List<Map<String, Object>> value) {
        initContainers = value;
        return this;
    }

    public PodTemplateBuilder sidecars(@Nullable List<Map<String, Object>> value) {
        sidecars = value;
        return this;
    }

    public PodTemplateBuilder serviceAccountName(@Nullable String value) {
        serviceAccountName = value;
        return this;
    }

    public PodTemplateBuilder automountServiceAccountToken(@Nullable Boolean value) {
        automountServiceAccountToken = value;
        return this;
    }

    public PodTemplateBuilder dnsPolicy(@Nullable String value) {
        dnsPolicy = value;
        return this;
    }

    public PodTemplateBuilder dnsConfig(@Nullable Map<String, Object> value) {
        dnsConfig = value;
        return this;
    }

    public PodTemplateBuilder hostAliases(@Nullable List<Map<String, Object>> value) {
        hostAliases = value;
        return this;
    }

    public PodTemplateBuilder runtimeClassName(@Nullable String value) {
        runtimeClassName = value;
        return this;
    }

    public PodTemplateBuilder schedulerName(@Nullable String value) {
        schedulerName = value;
        return this;
    }

    public PodTemplateBuilder hostUsers(@Nullable Boolean value) {
        hostUsers = value;
        return this;
    }

    public PodTemplate build() {
        return new PodTemplate(
                labels,
                annotations,
                affinity,
                tolerations,
                nodeSelector,
                topologySpreadConstraints,
                priorityClassName,
                imagePullSecrets,
                imagePullPolicy,
                securityContext,
                containerSecurityContext,
                env,
                envFrom,
                volumes,
                volumeMounts,
                initContainers,
                sidecars,
                serviceAccountName,
                automountServiceAccountToken,
                dnsPolicy,
                dnsConfig,
                hostAliases,
                runtimeClassName,
                schedulerName,
                hostUsers);
    }
}
