package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.StorageSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Rollout;
import dev.quorate.e2e.StorageClasses;
import dev.quorate.localcluster.apiserver.ApiServer;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.operator.client.PingingHttpClientFactory;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A simulated cluster for the operator's failure tests: an API server, a {@link ModelKubelet} and one Ensemble of three
 * members. Tests start their own operators.
 */
final class ModelCluster implements AutoCloseable {
    static final Settings SETTINGS = Settings.forNamespaces("default");
    static final Duration SETTLED_WITHIN = Duration.ofMinutes(2);

    /** Shared, because each instance has to introspect every kind again. */
    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    private final ApiServer api;
    private final KubernetesClient client;
    private final ModelKubelet kubelet;

    private ModelCluster(ApiServer api, KubernetesClient client, ModelKubelet kubelet) {
        this.api = api;
        this.client = client;
        this.kubelet = kubelet;
    }

    /** @param network the first three octets of this cluster's Pod addresses */
    static ModelCluster start(Path folder, String network) throws IOException {
        ApiServer api = ApiServer.start(Files.createDirectories(folder).resolve("objects"));
        KubernetesClient client = connect(api.url());
        client.resource(Serialization.unmarshal(Ensemble.definitionYaml(), CustomResourceDefinition.class))
                .create();
        StorageClasses.makeDefault(client, "model");
        var cluster = new ModelCluster(api, client, new ModelKubelet(client, network));
        client.resource(ensemble(3, "model:0")).create();
        return cluster;
    }

    static Ensemble ensemble(int replicas, String image) {
        return Clusters.ensemble("default", "zk", EnsembleSpec.of(replicas, image, StorageSpec.defaults()));
    }

    /** Returns an Ensemble that follows the rollout, in the wave of this tier. */
    static Ensemble inRollout(String name, String tier) {
        var spec = EnsembleSpec.of(ModelKubelet.MEMBERS, "", StorageSpec.defaults()).toBuilder()
                .rolloutName(Rollout.NAME)
                .build();
        var ensemble = Clusters.ensemble("default", name, spec);
        ensemble.getMetadata().getLabels().put("tier", tier);
        return ensemble;
    }

    /** A client that does not retry. */
    static KubernetesClient connect(String url) {
        return connect(url, Duration.ofMinutes(1));
    }

    static KubernetesClient connect(String url, Duration requestTimeout) {
        return new KubernetesClientBuilder()
                .withKubernetesSerialization(SERIALIZATION)
                .withHttpClientFactory(new PingingHttpClientFactory())
                .withConfig(new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withMasterUrl(url)
                        .withNamespace("default")
                        .withRequestRetryBackoffLimit(0)
                        .withRequestTimeout((int) requestTimeout.toMillis())
                        .build())
                .build();
    }

    String url() {
        return api.url();
    }

    KubernetesClient client() {
        return client;
    }

    ModelKubelet kubelet() {
        return kubelet;
    }

    ModelMembers members() {
        return kubelet.members("zk");
    }

    /** The Pods that are not terminating. The operator does not wait for the others to go. */
    List<Pod> pods() {
        return client.pods().inNamespace("default").list().getItems().stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .toList();
    }

    void change(Consumer<Ensemble> edit) {
        Clusters.edit(client.resources(Ensemble.class).inNamespace("default").withName("zk"), ensemble -> {
            edit.accept(ensemble);
            return ensemble;
        });
    }

    /** True if the status reports the current spec as reached. */
    boolean isSettled() {
        return isSettledWithout(List.of());
    }

    /** Like {@link #isSettled()}, and the status lists none of these members. */
    boolean isSettledWithout(List<Integer> former) {
        var ensemble = client.resources(Ensemble.class)
                .inNamespace("default")
                .withName("zk")
                .get();
        var status = ensemble.getStatus();
        return status != null
                && status.observedGeneration() == ensemble.getMetadata().getGeneration()
                && status.members().size() == ensemble.getSpec().replicas()
                && status.members().stream().noneMatch(member -> former.contains(member.id()))
                && isSettled(status);
    }

    /** True if nothing is left to do now. The model members support a feature level that is raised later. */
    static boolean isSettled(EnsembleStatus status) {
        return ModelFleet.isSettled(status);
    }

    /** Runs an undisturbed operator until the work is done. */
    void finish(BooleanSupplier isDone) {
        try (var connection = connect(api.url());
                var operator = Operator.start(connection, SETTINGS, lost -> {})) {
            assertThat(operator.httpPort()).isEmpty();
            await().atMost(SETTLED_WITHIN).until(isDone::getAsBoolean);
        }
    }

    @Override
    public void close() {
        kubelet.close();
        client.close();
        api.close();
    }
}
