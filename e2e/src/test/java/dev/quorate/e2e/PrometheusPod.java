package dev.quorate.e2e;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Stands in for the Prometheus Operator on the shared Kubernetes. It runs a real Prometheus as a Pod in the namespace
 * {@code monitoring}, where NetworkPolicies apply to it, behind the Service that the Prometheus Operator would create.
 */
final class PrometheusPod {
    private PrometheusPod() {}

    static void createCrds(NamespaceShell shell) throws IOException, InterruptedException {
        shell.run("""
                for kind in PodMonitor PrometheusRule; do kubectl create -f - <<END
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: ${kind,,}s.monitoring.coreos.com}
                spec:
                  group: monitoring.coreos.com
                  scope: Namespaced
                  names: {kind: $kind, plural: "${kind,,}s"}
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                END
                done
                kubectl wait --for=condition=Established crd/{podmonitors,prometheusrules}.monitoring.coreos.com
                """);
    }

    /** Starts it with the PodMonitors and the PrometheusRule that the cluster has now. */
    static void start(KubernetesNodes nodes, NamespaceShell shell, Path folder)
            throws IOException, InterruptedException {
        String objects =
                shell.run("kubectl get podmonitors,prometheusrules -A -o json | jq -r '.items[] | \"---\", .'");
        PrometheusServer.writeConfiguration(folder, objects, Map.of("role", "pod"));
        String node = nodes.spare().getFirst();
        nodes.copy(NodeCompanion.tools("prometheus").resolve("bin/prometheus"), node, "/prometheus");
        // The server's image only provides the C library.
        shell.run("""
                kubectl create configmap prometheus -n monitoring --from-file=prometheus.yml --from-file=rules.yml
                kubectl create clusterrolebinding prometheus --clusterrole=view --serviceaccount=monitoring:default
                kubectl create -n monitoring -f - <<END
                apiVersion: v1
                kind: Pod
                metadata: {name: prometheus, labels: {app: prometheus}}
                spec:
                  nodeName: %s
                  containers:
                    - name: prometheus
                      image: %s
                      command: [/prometheus, --config.file=/config/prometheus.yml, --storage.tsdb.path=/storage]
                      readinessProbe: {httpGet: {path: /-/ready, port: 9090}, periodSeconds: 2}
                      volumeMounts:
                        - {name: program, mountPath: /prometheus}
                        - {name: config, mountPath: /config}
                        - {name: storage, mountPath: /storage}
                  volumes:
                    - {name: program, hostPath: {path: /prometheus}}
                    - {name: config, configMap: {name: prometheus}}
                    - {name: storage, emptyDir: {}}
                END
                kubectl expose -n monitoring pod/prometheus --name=prometheus-operated --port=9090 --cluster-ip=None
                kubectl wait -n monitoring pod/prometheus --for=condition=Ready --timeout=3m
                """.formatted(node, System.getProperty("quorate.test.image")));
    }

    static void delete(NamespaceShell shell) throws IOException, InterruptedException {
        shell.run("kubectl delete --ignore-not-found namespace/monitoring clusterrolebinding/prometheus"
                + " crd/{podmonitors,prometheusrules}.monitoring.coreos.com");
    }
}
