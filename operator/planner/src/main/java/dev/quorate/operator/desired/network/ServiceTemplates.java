package dev.quorate.operator.desired.network;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.ServiceMetadata;
import dev.quorate.crds.ServiceTemplate;
import dev.quorate.crds.ServiceTemplateBuilder;
import dev.quorate.crds.ServicesSpec;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies {@code spec.services}, such as type, labels and annotations, to the ensemble's Services. It also decides
 * whether {@code /zookeeper/config} lists the members' client addresses.
 */
public final class ServiceTemplates {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    /** Kubernetes accepts this name from 1.31 on, and PreferSameZone, which means the same, only from 1.34 on. */
    private static final String SAME_ZONE = "PreferClose";

    private ServiceTemplates() {}

    /**
     * Whether the configuration should list the members' client addresses. Curator switches to them, and before 5.6
     * then drops its chroot, so they are never added by default. Listed ones stay, unless clients may be outside the
     * cluster or the client Service must choose their member.
     *
     * @param listed whether the configuration lists them now
     */
    public static boolean advertisesMembers(EnsembleSpec spec, boolean listed) {
        ServicesSpec services = spec.services();
        if (services != null && services.advertiseMembers() != null) {
            return services.advertiseMembers();
        }
        ServiceTemplate client = services == null ? null : services.client();
        return listed
                && (client == null || client.trafficDistribution() == null)
                && of(spec).values().stream().noneMatch(ServiceTemplate::reachesOutside);
    }

    /** Returns the templates that the spec sets, by the suffix of their Service's name. */
    public static SortedMap<String, ServiceTemplate> of(EnsembleSpec spec) {
        var templates = new TreeMap<String, ServiceTemplate>();
        ServicesSpec services = spec.services();
        if (services != null) {
            Optional.ofNullable(services.client()).ifPresent(given -> templates.put("client", given));
            Optional.ofNullable(services.leader()).ifPresent(given -> templates.put("leader", given));
            Optional.ofNullable(services.members()).ifPresent(given -> templates.put("members", headless(given)));
            Optional.ofNullable(services.metrics()).ifPresent(given -> templates.put("metrics", headless(given)));
        }
        return templates;
    }

    private static ServiceTemplate headless(ServiceMetadata given) {
        return ServiceTemplateBuilder.empty()
                .labels(given.labels())
                .annotations(given.annotations())
                .build();
    }

    /** Returns the objects with the templates applied to the Services among them. */
    public static List<HasMetadata> apply(ResourceNames names, EnsembleSpec spec, List<HasMetadata> objects) {
        var byName = new TreeMap<String, ServiceTemplate>();
        of(spec).forEach((suffix, template) -> byName.put(names.ensemble() + "-" + suffix, template));
        return objects.stream()
                .map(object -> {
                    ServiceTemplate template = byName.get(object.getMetadata().getName());
                    return template != null && object instanceof Service service ? apply(service, template) : object;
                })
                .toList();
    }

    private static Service apply(Service service, ServiceTemplate template) {
        CommonMetadata own = CommonMetadata.of(template.labels(), template.annotations());
        return new ServiceBuilder(service)
                .editMetadata()
                .addToLabels(own.labels())
                .addToAnnotations(own.annotations())
                .addToAnnotations(
                        Labels.SERVICE_HASH,
                        InputHash.ofText(JSON.valueToTree(template).toString()))
                .endMetadata()
                .editSpec()
                .withType(Objects.toString(template.type(), null))
                .withExternalTrafficPolicy(Objects.toString(template.externalTrafficPolicy(), null))
                .withLoadBalancerClass(template.loadBalancerClass())
                .withLoadBalancerSourceRanges(
                        Objects.requireNonNullElse(template.loadBalancerSourceRanges(), List.of()))
                .withTrafficDistribution(template.trafficDistribution() == null ? null : SAME_ZONE)
                .editFirstPort()
                .withNodePort(template.nodePort())
                .endPort()
                .endSpec()
                .build();
    }
}
