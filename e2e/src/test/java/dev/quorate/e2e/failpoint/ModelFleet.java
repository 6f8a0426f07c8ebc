package dev.quorate.e2e.failpoint;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.StorageSpec;
import dev.quorate.localcluster.apiserver.ApiServer;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Path;
import java.util.Set;

/**
 * Serves a fleet of simulated Ensembles to the operator that {@code bin/benchmark} measures. The arguments are a
 * folder, the number of Ensembles, and the members of each. It runs without the test libraries, until its input closes.
 */
final class ModelFleet {
    private static final int POLL_MS = 20;

    private ModelFleet() {}

    public static void main(String[] args) throws Exception {
        int size = Integer.parseInt(args[1]);
        int members = Integer.parseInt(args[2]);
        try (var api = ApiServer.start(Path.of(args[0], "objects.json"));
                var client = new KubernetesClientBuilder()
                        .withConfig(new ConfigBuilder()
                                .withAutoConfigure(false)
                                .withMasterUrl(api.url())
                                .withNamespace("default")
                                .withRequestTimeout(120_000)
                                .build())
                        .build();
                var kubelet = new ModelKubelet(client, "127.91.0", members)) {
            client.resource(Serialization.unmarshal(Ensemble.definitionYaml(), CustomResourceDefinition.class))
                    .create();
            for (int i = 0; i < size; i++) {
                var ensemble = new Ensemble();
                ensemble.setMetadata(new ObjectMetaBuilder().withName("e" + i).build());
                ensemble.setSpec(EnsembleSpec.of(members, "model", StorageSpec.defaults()));
                client.resource(ensemble).create();
                kubelet.members("e" + i).startAtHighestLevel();
            }
            try (var ensembles = client.resources(Ensemble.class).inform()) {
                System.out.println("API server: " + api.url());
                while (ensembles.getStore().list().stream()
                                .filter(each -> each.getStatus() != null && isSettled(each.getStatus()))
                                .count()
                        < size) {
                    Thread.sleep(POLL_MS);
                }
            }
            System.out.println("All Ensembles are settled");
            System.in.readAllBytes();
        }
    }

    static boolean isSettled(EnsembleStatus status) {
        return status.conditions().stream()
                .anyMatch(condition -> condition.type().equals("Progressing")
                        && condition.status() == Condition.Status.False
                        && Set.of("Settled", "LevelSettling").contains(condition.reason()));
    }
}
