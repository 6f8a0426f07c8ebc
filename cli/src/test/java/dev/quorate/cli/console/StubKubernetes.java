package dev.quorate.cli.console;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Stands in for an API server with the Ensemble shop/zk, none of whose Pods runs, and with its rollout. */
final class StubKubernetes implements AutoCloseable {
    private static final String ROLLOUTS = "/apis/quorate.dev/v1alpha1/ensemblerollouts";

    /** The responses by path, as YAML. All other paths are forbidden. */
    private final Map<String, String> responses = new ConcurrentHashMap<>();

    private final StubHttpServer api = new StubHttpServer();
    final Path kubeconfig;

    StubKubernetes(Path folder) throws IOException {
        responses.put("/apis/quorate.dev/v1alpha1/namespaces/shop/ensembles/zk", """
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: zk, namespace: shop, uid: own, generation: 1}
                spec: {rolloutName: main}
                status:
                  observedGeneration: 1
                  conditions:
                  - {type: Ready, status: "False", reason: NoQuorum, message: No member runs.,
                     lastTransitionTime: "2026-01-01T00:00:00Z"}
                  - {type: Progressing, status: "True", reason: RollingUpdate, message: Waiting for <b>zk-2</b>.,
                     lastTransitionTime: "2026-01-01T00:00:00Z"}
                """);
        responses.put("/api/v1/namespaces/shop/pods", """
                items:
                - apiVersion: v1
                  kind: Pod
                  metadata: {name: zk-2, creationTimestamp: "2026-01-01T00:00:00Z"}
                  spec: {containers: [{name: %1$s, image: "example/zk:2"}]}
                  status:
                    phase: Pending
                    containerStatuses: [{name: %1$s, restartCount: 3, state: {waiting: {reason: ImagePullBackOff}}}]
                - apiVersion: v1
                  kind: Pod
                  metadata: {name: zk-1, creationTimestamp: "2026-01-01T00:00:00Z"}
                  spec: {containers: []}
                  status: {phase: Pending}
                """.formatted(EnsembleNames.MEMBER_CONTAINER));
        responses.put(ROLLOUTS, """
                items:
                - apiVersion: quorate.dev/v1alpha1
                  kind: EnsembleRollout
                  metadata: {name: main, namespace: other}
                  spec: {image: "zk:9"}
                - apiVersion: quorate.dev/v1alpha1
                  kind: EnsembleRollout
                  metadata: {name: main, namespace: operator}
                  spec: {image: "zk:2", waves: [{name: canary}, {name: prod, requireApproval: true}]}
                  status:
                    conditions: [{type: Ready, status: "False", reason: Soaking, message: M, lastTransitionTime: T}]
                    ensembles:
                    - {name: test/a, uid: a, wave: canary, phase: Updated, image: "zk:2"}
                    - {name: test/b, uid: b, wave: canary, phase: Soaking, image: "zk:2"}
                    - {name: shop/zk, uid: own, wave: prod, phase: Pending, image: "zk:1"}
                """);
        api.on("/", exchange -> {
            try (exchange) {
                String yaml = responses.get(exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(yaml == null ? 403 : 200, 0);
                if (yaml != null) {
                    Job.JSON.writeValue(
                            exchange.getResponseBody(), new KubernetesSerialization().unmarshal(yaml, Map.class));
                }
            }
        });
        kubeconfig = Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                clusters: [{name: test, cluster: {server: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: shop}}]
                users: [{name: test, user: {}}]
                """.formatted(api.url()));
    }

    void forbidRollouts() {
        responses.remove(ROLLOUTS);
    }

    @Override
    public void close() {
        api.close();
    }
}
