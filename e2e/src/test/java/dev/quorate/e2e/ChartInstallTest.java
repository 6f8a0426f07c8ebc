package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Installs and upgrades the chart with Helm 4, also with limited rights. The Pods run the last release's images. */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChartInstallTest {
    private static final String UPGRADE =
            "helm upgrade quorate quorate-operator-*.tgz --reset-then-reuse-values --wait";

    private final Release last = Release.last();
    private final OneNode cluster;

    ChartInstallTest(@TempDir Path folder) throws Exception {
        cluster = new OneNode(folder);
    }

    @BeforeAll
    void installLastRelease() throws Exception {
        assertThat(cluster.run("helm version --short")).contains("v4.");
        cluster.load(last.folder().resolve("operator.tar"));
        cluster.load(last.folder().resolve("ensemble.tar"));
        cluster.run("helm package '" + Path.of("../charts/quorate-operator").toAbsolutePath() + "'");
        cluster.run(
                "helm install quorate '%s' --wait --set replicaCount=1,image.tag=%s,ensemble.create=true,ensemble.spec.replicas=1"
                        .formatted(last.folder().resolve("quorate-operator"), last.version()));
        cluster.run("kubectl wait --for=condition=Ready ensemble/zk --timeout=5m");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void upgradeKeepsTheMemberAndNeedsForceAfterAManualChange() throws Exception {
        String uid = "kubectl get pod zk-1 -o jsonpath={.metadata.uid}";
        String before = cluster.run(uid);
        cluster.run(UPGRADE + " --set ensemble.create=false");
        cluster.run("helm test quorate");
        assertThat(cluster.run(uid)).isEqualTo(before);

        cluster.run("kubectl scale deployment quorate-quorate-operator --replicas=2");
        assertThatThrownBy(() -> cluster.run(UPGRADE)).hasMessageContaining("conflict");
        cluster.run(UPGRADE + " --force-conflicts");
    }

    @Test
    @Order(2)
    void sizeWithoutAUnitIsAcceptedWithAWarning() throws Exception {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(dryRun("{storage: {size: '10', log: {size: '1.5'}}}"))
                        .contains(
                                "Warning",
                                "spec.storage.size has no unit, so it means 10 bytes",
                                "1.5 bytes",
                                "created"));
        for (String spec : List.of("{}", "{storage: {size: '10737418240', log: {size: 5Gi}}}")) {
            assertThat(dryRun(spec)).doesNotContain("Warning");
        }
    }

    private String dryRun(String spec) throws Exception {
        return cluster.apply(
                "--dry-run=server",
                "apiVersion: quorate.dev/v1alpha1\nkind: Ensemble\nmetadata: {name: ten}\nspec: " + spec);
    }

    @Test
    @Order(3)
    void accountWithoutRightsToPoliciesUpgradesWithoutThem() throws Exception {
        // The release then has no policy.
        cluster.run(UPGRADE + " --set crds.admissionPolicies=false,replicaCount=0");
        cluster.apply("", """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRole
                metadata: {name: deployer}
                rules:
                  - apiGroups: ["", apps, policy, rbac.authorization.k8s.io, apiextensions.k8s.io, quorate.dev]
                    resources: ["*"]
                    verbs: ["*"]""");
        cluster.run("kubectl create clusterrolebinding deployer --clusterrole=deployer --user=deployer");

        String upgrade = UPGRADE + " --kube-as-user=deployer --set commonLabels.by=deployer,crds.admissionPolicies=";
        assertThatThrownBy(() -> cluster.run(upgrade + true)).hasMessageContaining("validatingadmissionpolicies");
        cluster.run(upgrade + false);
        assertThat(cluster.run("kubectl get crd -l by=deployer -o name")).hasLineCount(4);
    }

    @Test
    @Order(4)
    void namespaceAdminInstallsAsTheManualSays() throws Exception {
        cluster.run("""
                helm uninstall quorate
                kubectl delete crd,validatingadmissionpolicy,validatingadmissionpolicybinding -l app.kubernetes.io/instance=quorate
                kubectl create namespace team-a
                kubectl create rolebinding admin -n team-a --clusterrole=admin --user=USER""");
        List<String> steps = ManualPage.blocks("get-started/install.md", "Install with fewer rights", "sh");
        String install = steps.get(1).strip() + " --kube-as-user=USER --set image.tag=" + last.version();
        assertThatThrownBy(() -> cluster.run(install + ",replicaCount=0")).hasMessageContaining("not currently held");
        cluster.run("helm uninstall quorate -n team-a");

        cluster.run(steps.getFirst());
        cluster.run(install + ",replicaCount=1,ensemble.create=true,ensemble.spec.replicas=1");
        cluster.run("kubectl wait --as=USER -n team-a --for=condition=Ready ensemble/zk --timeout=5m");
    }
}
