package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Argo CD's controller and repository server, with a Git repository that has one chart for each Application. */
final class ArgoCd implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofSeconds(3);
    /** Self-healing would sync again several times within this. */
    private static final Duration STABLE = Duration.ofSeconds(15);

    private final OneNode node;
    private final NodeCompanion processes;

    ArgoCd(OneNode node) throws Exception {
        this.node = node;
        defineKind("Application");
        defineKind("AppProject");
        node.run("""
                git init -q repository
                kubectl create namespace argocd
                kubectl -n argocd create secret generic argocd-secret --from-literal=server.secretkey=test
                kubectl -n argocd create configmap argocd-cm
                kubectl -n argocd label configmap/argocd-cm secret/argocd-secret app.kubernetes.io/part-of=argocd
                kubectl wait --for=condition=Established crd --all""");
        node.apply("-n argocd", """
                apiVersion: argoproj.io/v1alpha1
                kind: AppProject
                metadata: {name: default}
                spec:
                  sourceRepos: ["*"]
                  destinations: [{server: "*", namespace: "*"}]
                  clusterResourceWhitelist: [{group: "*", kind: "*"}]""");
        String installHealthChecks =
                ManualPage.blocks("operate/gitops.md", "Argo CD", "sh").getFirst();
        node.run("cd '" + Path.of("..").toAbsolutePath() + "'\n" + installHealthChecks);
        processes = new NodeCompanion(node, "argocd", """
                mkdir /tmp/plugins
                export ARGOCD_FAKE_IN_CLUSTER=true ARGOCD_GPG_ENABLED=false ARGOCD_PLUGINSOCKFILEPATH=/tmp/plugins
                redis-server --bind 127.0.0.1 --save '' &
                ARGOCD_BINARY_NAME=argocd-repo-server argocd --redis 127.0.0.1:6379 --address 127.0.0.1 --disable-tls &
                until (: </dev/tcp/127.0.0.1/6379 </dev/tcp/127.0.0.1/8081) 2>/dev/null; do sleep 1; done
                ARGOCD_BINARY_NAME=argocd-application-controller argocd --namespace argocd --redis 127.0.0.1:6379 \\
                  --repo-server 127.0.0.1:8081 --repo-server-plaintext --persist-resource-health""");
    }

    private void defineKind(String kind) throws Exception {
        node.apply("", """
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: %2$s.argoproj.io}
                spec:
                  group: argoproj.io
                  scope: Namespaced
                  names: {kind: %1$s, plural: %2$s}
                  versions:
                    - name: v1alpha1
                      served: true
                      storage: true
                      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                """.formatted(kind, kind.toLowerCase(Locale.ROOT) + "s"));
    }

    /** Commits an Application's chart and values. The refresh stands for the Git server's webhook. */
    void commit(String name, Path chart, String values) throws Exception {
        node.run("rm -rf repository/%1$s && cp -R '%2$s' repository/%1$s".formatted(name, chart.toAbsolutePath()));
        Files.writeString(node.folder().resolve("repository/" + name + "/own-values.yaml"), values);
        node.run("""
                git -C repository add .
                git -C repository -c user.name=test -c user.email= commit -q --no-gpg-sign -m Change
                kubectl -n argocd annotate applications --all --overwrite argocd.argoproj.io/refresh=normal""");
    }

    void createApplication(String name, boolean serverSideApply) throws Exception {
        node.apply("-n argocd", """
                apiVersion: argoproj.io/v1alpha1
                kind: Application
                metadata: {name: %1$s}
                spec:
                  project: default
                  source: {repoURL: "file://%2$s/repository", path: %1$s, helm: {valueFiles: [own-values.yaml]}}
                  destination: {name: in-cluster, namespace: default}
                  syncPolicy:
                    automated: {prune: true, selfHeal: true}
                    syncOptions: [ServerSideApply=%3$s]
                """.formatted(name, node.folder(), serverSideApply));
    }

    JsonNode status(String name) throws Exception {
        return new ObjectMapper()
                .readTree(node.run("kubectl -n argocd get -o json application " + name))
                .path("status");
    }

    /** Waits until Argo CD has synced the last commit, and requires it to stay Synced and Healthy without another sync. */
    void awaitSettled(String name) throws Exception {
        String commit = node.run("git -C repository rev-parse HEAD");
        await().atMost(LIMIT).pollInterval(POLL).untilAsserted(() -> assertSettled(status(name), commit));
        JsonNode lastSync = status(name).path("operationState");
        node.run("kubectl -n argocd annotate --overwrite application " + name + " argocd.argoproj.io/refresh=hard");
        // Unlike untilAsserted, until fails at the first assertion.
        await().atMost(LIMIT).pollInterval(POLL).during(STABLE).until(() -> {
            JsonNode status = status(name);
            assertSettled(status, commit);
            assertThat(status.path("operationState")).isEqualTo(lastSync);
            return true;
        });
    }

    private static void assertSettled(JsonNode status, String commit) {
        assertThat(status.path("conditions")).isEmpty();
        assertThat(status.path("resources"))
                .filteredOn(resource -> resource.path("status").asText().equals("OutOfSync"))
                .isEmpty();
        assertThat(List.of(
                        "/sync/status",
                        "/health/status",
                        "/operationState/phase",
                        "/operationState/syncResult/revision"))
                .map(field -> status.at(field).asText())
                .as("%s", status.at("/operationState/message"))
                .containsExactly("Synced", "Healthy", "Succeeded", commit);
    }

    @Override
    public void close() {
        processes.close();
    }
}
