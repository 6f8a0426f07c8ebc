package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Lints and renders the Helm chart. It compares the output with golden files, and checks value validation, labels, RBAC
 * rules, names and versions. {@code bin/regenerate} regenerates the golden files.
 */
class RenderingTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden");
    private static final String[] EVERYTHING = {
        "networkPolicy.enabled=true",
        "metrics.podMonitor.enabled=true",
        "metrics.serviceMonitor.enabled=true",
        "metrics.memberPodMonitor.enabled=true",
        "metrics.memberServiceMonitor.enabled=true",
        "metrics.prometheusRule.enabled=true",
        "metrics.dashboard.enabled=true",
        "metrics.podMonitor.labels.release=prometheus",
        "commonLabels.team=a",
        "podAnnotations.note=b",
        "priorityClassName=high",
        "watch.namespaces[0]=one",
        "watch.namespaces[1]=two",
        "image.digest=sha256:" + "0".repeat(64),
        "extraEnv[0].name=JAVA_TOOL_OPTIONS",
        "extraEnv[0].value=-Xlog:gc",
        "imagePullSecrets[0].name=pull"
    };

    @Test
    void defaultsMatchGoldenFile() throws IOException {
        golden("default", Chart.render());
    }

    @Test
    void allOptionsMatchGoldenFile() throws IOException {
        golden("everything", Chart.render(EVERYTHING));
    }

    @Test
    void allNamespacesMatchGoldenFile() throws IOException {
        golden(
                "all-namespaces",
                Chart.render(
                        "watch.allNamespaces=true",
                        "replicaCount=1",
                        "rbac.readNodes=false",
                        "metrics.memberPodMonitor.enabled=true"));
    }

    @Test
    void operatorKeepsTheDefaultUpdateStrategy() {
        assertThat(Chart.render()).contains("kind: Deployment").doesNotContain("strategy:");
    }

    @Test
    void lintFindsNothing() {
        var result = new Helm(Chart.FOLDER).lint().strict().call();
        assertThat(result.isFailed())
                .as(String.join("\n", result.getMessages()))
                .isFalse();
    }

    @Test
    void invalidValueIsRejected() {
        assertThatThrownBy(() -> Chart.render("replicaCount=many")).hasMessageContaining("replicaCount");
        assertThatThrownBy(() -> Chart.render("replicas=3")).hasMessageContaining("replicas");
        assertThatThrownBy(() -> Chart.render("serviceAccount.create=false"))
                .hasMessageContaining("serviceAccount.name is required");
    }

    @Test
    void logLevelAndFormatReachTheOperator() {
        assertThat(Chart.render("logLevel=debug", "logFormat=json"))
                .containsPattern("name: QUORATE_LOG_LEVEL\\s+value: \"DEBUG\"")
                .containsPattern("name: QUORATE_LOG_FORMAT\\s+value: \"json\"");
        assertThatThrownBy(() -> Chart.render("logLevel=loud")).hasMessageContaining("logLevel");
        assertThatThrownBy(() -> Chart.render("logFormat=xml")).hasMessageContaining("logFormat");
    }

    /** Helm passes the value {@code global} to every subchart. */
    @Test
    void chartWorksAsSubchart() {
        assertThat(Chart.render("global.region=north")).isEqualTo(Chart.render());
    }

    @Test
    void labelsAreUniqueAndSelectorLabelsCannotBeOverridden() throws IOException {
        var strict = new ObjectMapper(YAMLFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build());
        for (String text : Chart.render(
                        "commonLabels.team=a",
                        "podLabels.team=b",
                        "metrics.podMonitor.enabled=true",
                        "metrics.podMonitor.labels.team=c",
                        "metrics.dashboard.enabled=true",
                        "metrics.dashboard.labels.team=c",
                        "commonLabels.app\\.kubernetes\\.io/name=mine")
                .split("(?m)^---$")) {
            JsonNode object = strict.readTree(text);
            if (object.path("kind").asText().equals("PodMonitor")) {
                assertThat(object.at("/metadata/labels/team").asText()).isEqualTo("c");
            }
            if (object.path("kind").asText().equals("Deployment")) {
                JsonNode labels = object.at("/spec/template/metadata/labels");
                assertThat(labels.path("team").asText()).isEqualTo("b");
                assertThat(labels.path("app.kubernetes.io/name").asText()).isEqualTo("quorate-operator");
                assertThat(object.at("/metadata/labels/team").asText()).isEqualTo("a");
            }
        }
    }

    @Test
    void crdIsKeptOnUninstall() {
        var definition = Chart.objects(Chart.render()).stream()
                .filter(object -> object.getKind().equals("CustomResourceDefinition"))
                .toList();
        assertThat(definition)
                .hasSize(4)
                .allSatisfy(crd -> assertThat(crd.getMetadata().getAnnotations())
                        .containsEntry("helm.sh/resource-policy", "keep")
                        .containsEntry("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"));
        assertThat(Chart.render("crds.install=false")).doesNotContain("CustomResourceDefinition");
    }

    @Test
    void crdsCanBeInstalledWithoutTheAdmissionPolicies() {
        assertThat(Chart.objects(Chart.render("crds.admissionPolicies=false")))
                .extracting(GenericKubernetesResource::getKind)
                .contains("CustomResourceDefinition")
                .noneMatch(kind -> kind.startsWith("Validating"));
    }

    @Test
    void rbacHasNoWildcardsAndClusterRoleOnlyReadsNodesAndVolumes() {
        var rendered = Chart.render(EVERYTHING);
        for (var role : Chart.objects(rendered)) {
            if (role.getKind().endsWith("Role")) {
                assertThat(Serialization.asYaml(role)).doesNotContain("*");
            }
            if (role.getKind().equals("ClusterRole") && !isForUsers(role) && !isForServiceBindings(role)) {
                assertThat(role.getMetadata().getName()).endsWith("-nodes");
                assertThat(Serialization.asYaml(role.get("rules")))
                        .doesNotContain("create", "patch", "update", "delete", "secrets");
            }
        }
    }

    private static boolean isForServiceBindings(GenericKubernetesResource object) {
        return "true".equals(object.getMetadata().getLabels().get("servicebinding.io/controller"));
    }

    private static boolean isForUsers(GenericKubernetesResource object) {
        return object.getMetadata().getLabels().containsKey("rbac.authorization.k8s.io/aggregate-to-admin");
    }

    @Test
    void viewersMayOnlyReadAndNoUserMayWriteTheStatus() {
        var roles = Chart.objects(Chart.render()).stream()
                .filter(RenderingTest::isForUsers)
                .toList();
        assertThat(roles).hasSize(2).allSatisfy(role -> {
            assertThat(role.<List<String>>get("rules", 0, "apiGroups")).containsExactly("quorate.dev");
            List<String> resources = role.get("rules", 0, "resources");
            assertThat(resources).contains("ensembles", "ensembles/scale");
            if (role.getMetadata().getLabels().containsKey("rbac.authorization.k8s.io/aggregate-to-view")) {
                assertThat(role.<List<String>>get("rules", 0, "verbs")).containsExactly("get", "list", "watch");
            } else {
                assertThat(resources)
                        .noneMatch(resource -> resource.endsWith("/status"))
                        .doesNotContain("ensemblerollouts");
            }
        });
        assertThat(Chart.render("rbac.aggregateRoles=false")).doesNotContain("aggregate-to");
    }

    @Test
    void serviceBindingControllerMayReadBothProvisionedServices() {
        assertThat(Chart.objects(Chart.render()))
                .filteredOn(RenderingTest::isForServiceBindings)
                .singleElement()
                .satisfies(role -> assertThat(role.<List<String>>get("rules", 0, "resources"))
                        .containsExactly("ensembles", "ensembletenants"));
    }

    /** {@code helm upgrade --reuse-values} does not add the defaults of new values. A null removes a value. */
    @Test
    void valuesThatTheFirstReleaseLacksHaveTheirDefaults() {
        assertThat(Chart.render(
                        "rbac.aggregateRoles=null",
                        "crds.admissionPolicies=null",
                        "serverImage=null",
                        "toolsImage=null",
                        "ensemble=null"))
                .isEqualTo(Chart.render());
    }

    @Test
    void monitoringLabelsMayBeRemoved() {
        assertThat(Chart.render("metrics.dashboard.enabled=true", "metrics.dashboard.labels=null"))
                .contains("quorate.json")
                .doesNotContain("grafana_dashboard");
    }

    @Test
    void releaseForOneNamespaceNeedsNoClusterRole() {
        assertThat(Chart.render("crds.install=false", "rbac.readNodes=false")).doesNotContain("ClusterRole");
    }

    @Test
    void namesFitWithLongestReleaseName() {
        var longest = Chart.template()
                .withName("r".repeat(53))
                .withNamespace("n".repeat(63))
                .call();
        assertThat(Chart.objects(longest))
                .filteredOn(object -> !object.getKind().startsWith("ClusterRole"))
                .extracting(object -> object.getMetadata().getName())
                .allMatch(name -> name.length() <= 63);
    }

    @Test
    void serverImageFollowsTheOperatorsRegistryAndTag() {
        assertThat(Chart.render("image.repository=localhost:5000/team/operator", "image.tag=v7"))
                .contains("value: \"localhost:5000/team/ensemble:v7\"");
        assertThat(Chart.render("serverImage.repository=own", "serverImage.tag=v8"))
                .contains("value: \"own:v8\"");
    }

    @Test
    void chartAndApplicationHaveTheVersionOfTheBuild() throws IOException {
        var pom = Files.readString(Path.of("pom.xml"));
        var version = pom.substring(pom.indexOf("<version>") + 9, pom.indexOf("</version>"));
        assertThat(Chart.file("Chart.yaml"))
                .contains("\nversion: " + version + "\n", "\nappVersion: " + version + "\n");
        assertThat(Chart.ENSEMBLE_FOLDER.resolve("Chart.yaml")).content().contains("\nversion: " + version + "\n");
        assertThat(Path.of("..", "docs", "examples", "ensemble.yaml"))
                .content()
                .as("the example follows the operator's release")
                .doesNotContain("image:");
        for (String page : List.of("hosts/install.md", "hosts/upgrade.md", "kubernetes/install.md")) {
            assertThat(Path.of("../docs/handbook", page)).content().contains("quorate-" + version + "-linux-amd64.tar");
        }
    }

    /**
     * Omits the CRD, which {@link CopiesTest} checks. The dashboard must equal its file, whose name stands for it. Both
     * would dominate the golden file.
     */
    private static void golden(String name, String rendered) throws IOException {
        List<GenericKubernetesResource> objects = Chart.objects(rendered);
        var text = objects.stream()
                .filter(object -> !object.getKind().equals("CustomResourceDefinition"))
                .map(Serialization::asYaml)
                .collect(Collectors.joining())
                .replace(Chart.file("files/dashboard.json").indent(4), "    (files/dashboard.json)\n");
        var file = GOLDEN.resolve(name + ".yaml");
        if (Boolean.getBoolean("quorate.update")) {
            Files.createDirectories(GOLDEN);
            Files.writeString(file, text);
        }
        assertThat(file)
                .as("differs: review the difference, then run bin/regenerate")
                .content()
                .isEqualTo(text);
    }
}
