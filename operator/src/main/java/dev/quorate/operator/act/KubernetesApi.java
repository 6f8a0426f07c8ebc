package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.execute.ClusterApi.Codes;
import dev.quorate.operator.execute.MetadataPatch;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@link ClusterApi} of a real API server. The caller owns the client and closes it. */
public record KubernetesApi(KubernetesClient client, String namespace) implements ClusterApi {
    private static final ObjectMapper JSON = new ObjectMapper();

    private <T extends HasMetadata> Resource<T> named(Class<T> kind, String name) {
        return client.resources(kind).inNamespace(namespace).withName(name);
    }

    @Override
    public <T extends HasMetadata> @Nullable T get(Class<T> kind, String name) {
        return named(kind, name).get();
    }

    @Override
    public <T extends HasMetadata> List<T> list(Class<T> kind, Map<String, String> labels) {
        return client.resources(kind)
                .inNamespace(namespace)
                .withLabels(new TreeMap<>(labels))
                .list()
                .getItems();
    }

    @Override
    public NodeState nodeState(String node, @Nullable String volume) {
        return new Nodes(client).state(node, volume);
    }

    @Override
    public <T extends HasMetadata> T create(T object) {
        return client.resource(object).create();
    }

    @Override
    public void dryRun(HasMetadata object) {
        ApiCalls.noRetries(client, once -> once.resource(object).dryRun().create());
    }

    @Override
    public boolean isTimeout(KubernetesClientException e) {
        return ApiFailures.isTimeout(e);
    }

    @Override
    public HasMetadata apply(HasMetadata object, @Nullable HasMetadata live) {
        if (object instanceof Service desired && live instanceof Service service) {
            restorePortNumbers(desired, service);
        }
        return client.resource(object)
                .patch(new PatchContext.Builder()
                        .withPatchType(PatchType.SERVER_SIDE_APPLY)
                        .withFieldManager(Actuator.FIELD_MANAGER)
                        .withForce(true)
                        .build());
    }

    /** An apply identifies a port by its number, so it would add a second port with the name of an edited one. */
    private void restorePortNumbers(Service desired, Service live) {
        boolean edited = false;
        for (ServicePort wanted : desired.getSpec().getPorts()) {
            for (ServicePort port : live.getSpec().getPorts()) {
                if (wanted.getName().equals(port.getName()) && !wanted.getPort().equals(port.getPort())) {
                    port.setPort(wanted.getPort());
                    edited = true;
                }
            }
        }
        if (edited) {
            patchSpec(live, Map.of("ports", live.getSpec().getPorts()));
        }
    }

    private void patchSpec(HasMetadata live, Map<String, ?> spec) {
        var version = Map.of("resourceVersion", live.getMetadata().getResourceVersion());
        String patch =
                JSON.valueToTree(Map.of("metadata", version, "spec", spec)).toString();
        client.resource(live).patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch);
    }

    @Override
    public Secret update(Secret secret) {
        return client.resource(secret)
                .lockResourceVersion(secret.getMetadata().getResourceVersion())
                .update();
    }

    @Override
    public <T extends HasMetadata> @Nullable T patch(Class<T> kind, String name, MetadataPatch patch) {
        String manager = patch.followsMembers() ? Actuator.LABELS_MANAGER : Actuator.FIELD_MANAGER;
        try {
            return named(kind, name).patch(ApiCalls.merge(manager), patch.json());
        } catch (KubernetesClientException e) {
            if (e.getCode() != Codes.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    @Override
    public void resize(String pvc, String size) {
        var spec = Map.of("resources", Map.of("requests", Map.of("storage", size)));
        named(PersistentVolumeClaim.class, pvc)
                .patch(
                        ApiCalls.merge(Actuator.FIELD_MANAGER),
                        JSON.valueToTree(Map.of("spec", spec)).toString());
    }

    @Override
    public void suspend(Job job, boolean suspended) {
        patchSpec(job, Map.of("suspend", suspended));
    }

    @Override
    public void delete(HasMetadata live) {
        Resource<?> resource = client.resource(live);
        if (live instanceof Job) {
            // The library's interfaces cannot combine this option with the next, although its implementation can.
            resource = (Resource<?>) resource.withPropagationPolicy(DeletionPropagation.FOREGROUND);
        }
        resource.lockResourceVersion(live.getMetadata().getResourceVersion()).delete();
    }

    @Override
    public boolean evict(String pod, String uid) {
        var eviction = new EvictionBuilder()
                .withNewMetadata()
                .withName(pod)
                .withNamespace(namespace)
                .endMetadata()
                .withDeleteOptions(new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(uid)
                        .endPreconditions()
                        .build())
                .build();
        // The client's typed call hides why the API server responded with 429.
        String path = "/api/v1/namespaces/" + namespace + "/pods/" + pod + "/eviction";
        try {
            ApiCalls.noRetries(client, once -> once.raw(path, "POST", eviction));
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != ApiFailures.TOO_MANY_REQUESTS
                    || !ClusterApi.message(e).contains("disruption budget")) {
                throw e;
            }
            return false;
        }
    }
}
