package dev.quorate.dist;

import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Packages the operator's Helm chart for a release, and renders the manifests for kubectl from it. It works on a copy of the
 * chart whose default images are in a given registry.
 */
final class ChartRelease {
    private static final String NAMESPACE = "quorate-system";
    private static final String KUBERNETES_VERSION = "1.30";

    static {
        // The library would download missing native code without a checksum, and past Maven's mirror and proxy.
        System.setProperty("com.marcnuri.jkube-helm.skipRemoteJar", "true");
    }

    private final Helm chart;

    private ChartRelease(Path folder) {
        this.chart = new Helm(folder);
    }

    /** Copies the chart from {@code source} to {@code copy}, which must not exist. */
    static ChartRelease forRegistry(Path source, Path copy, String registry) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(source.relativize(file)));
            }
        }
        for (String name : List.of("values.yaml", "values.schema.json")) {
            Path file = copy.resolve(name);
            Files.writeString(
                    file,
                    Files.readString(file).replaceAll("(?<=[ \"])quorate(?=/(ensemble|operator|tools)\\b)", registry));
        }
        return new ChartRelease(copy);
    }

    void packageInto(Path folder) {
        chart.packageIt().withDestination(folder).call();
    }

    /** Returns the operator without its Namespace, so that {@code kubectl delete -f} leaves the PVCs there. */
    String operatorYaml() {
        return """
                # Installs Quorate's operator for all namespaces:
                #   kubectl create namespace %s
                #   kubectl apply --server-side -f operator.yaml
                # kubectl delete -f also deletes the CRDs, and with them every Ensemble. Retained PVCs stay.
                """.formatted(NAMESPACE) + objects();
    }

    /** Keeps its Namespace, because a GitOps tool would prune one that has left the file, with the PVCs in it. */
    String installYaml() {
        return """
                # For installations that already use this file. New ones use operator.yaml, which has no Namespace.
                # Do not uninstall with kubectl delete -f. That deletes every Ensemble, and the namespace with its PVCs.
                apiVersion: v1
                kind: Namespace
                metadata:
                  name: %s
                  annotations:
                    argocd.argoproj.io/sync-options: Prune=false,Delete=false
                    kustomize.toolkit.fluxcd.io/prune: disabled
                """.formatted(NAMESPACE) + objects();
    }

    /** Returns the objects of an operator that manages all namespaces. */
    private String objects() {
        String rendered = chart.template()
                .withName("quorate")
                .withNamespace(NAMESPACE)
                .withKubeVersion(KUBERNETES_VERSION)
                .set("watch.allNamespaces", true)
                // The image names the same ids, and OpenShift refuses them in a manifest.
                .set("podSecurityContext.runAsUser", "null")
                .set("podSecurityContext.runAsGroup", "null")
                .set("commonLabels.app\\.kubernetes\\.io/managed-by", "kubectl")
                .call();
        return Stream.of(rendered.split("(?m)^---\n"))
                .filter(object -> !object.isBlank() && !object.contains("helm.sh/hook"))
                .map(object -> "---\n" + object.strip() + "\n")
                .collect(Collectors.joining());
    }
}
