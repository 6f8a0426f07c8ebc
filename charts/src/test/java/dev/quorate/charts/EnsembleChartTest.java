package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.marcnuri.helm.Helm;
import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renders the chart for an Ensemble, alone and as the dependency that the manual describes. */
class EnsembleChartTest {
    private static final Path PAGE = Path.of("..", "docs", "get-started", "install.md");
    private static final YAMLMapper YAML = new YAMLMapper();

    @TempDir
    Path folder;

    private Path parent;

    @BeforeEach
    void writeParentFromTheManual() throws IOException {
        List<String> blocks = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(Files.readString(PAGE).split("# As a dependency\n", -1)[1])
                .results()
                .map(block -> block.group(1))
                .toList();
        parent = folder.resolve("shop");
        Files.createDirectories(parent.resolve("templates"));
        Files.writeString(parent.resolve("Chart.yaml"), "apiVersion: v2\nname: shop\nversion: 1.0.0\n" + blocks.get(0));
        Files.writeString(parent.resolve("values.yaml"), blocks.get(1));
        Files.writeString(
                parent.resolve("templates/application.yaml"),
                "apiVersion: example.com/v1\nkind: Application\nmetadata: {name: shop}\n" + blocks.get(2));
        new Helm(Chart.ENSEMBLE_FOLDER)
                .packageIt()
                .withDestination(Files.createDirectory(parent.resolve("charts")))
                .call();
    }

    @Test
    void aloneItIsOneEnsembleWithTheNameOfTheRelease() throws IOException {
        assertThat(YAML.readTree(render(Chart.ENSEMBLE_FOLDER, "zk", "{}"))).isEqualTo(YAML.readTree("""
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata:
                  name: zk
                  namespace: team-a
                  labels: {app.kubernetes.io/name: quorate, app.kubernetes.io/instance: zk, app.kubernetes.io/managed-by: Helm}
                spec: {}
                """));
    }

    @Test
    void specAndMetadataPassThroughUnchanged() throws IOException {
        String values = """
                labels: {team: a, app.kubernetes.io/name: zookeeper}
                annotations: {helm.sh/resource-policy: keep}
                spec:
                  tls: {}
                  paused: false
                  levelSettleSeconds: 0
                  config: {jute.maxbuffer: "8388608", skipACL: "yes"}
                  tenants: {maxLimits: {bytes: 10737418240}}
                  commonAnnotations: {note: "{{ .Release.Name }} $(HOME)"}
                """;
        JsonNode given = YAML.readTree(values);
        JsonNode ensemble = YAML.readTree(render(Chart.ENSEMBLE_FOLDER, "zk", values));

        assertThat(ensemble.get("spec")).isEqualTo(given.get("spec"));
        assertThat(ensemble.at("/metadata/annotations")).isEqualTo(given.get("annotations"));
        assertThat(ensemble.at("/metadata/labels").properties())
                .containsAll(given.get("labels").properties());
    }

    @Test
    void parentGetsTheConnectStringOfItsEnsemble() throws IOException {
        var objects = Chart.objects(render(parent, "shop", "global: {imageRegistry: registry.example}"));

        assertThat(objects).extracting(GenericKubernetesResource::getKind).containsExactly("Application", "Ensemble");
        assertThat(objects.getLast().getMetadata().getName()).isEqualTo("shop-zookeeper");
        assertThat(objects.getLast().<String>get("spec", "config", "maxClientCnxns"))
                .isEqualTo("200");
        assertThat(connectString(objects))
                .isEqualTo(EnsembleNames.clientService("shop-zookeeper") + ".team-a.svc:" + EnsembleNames.CLIENT_PORT);
    }

    @Test
    void nameReplacesTheGeneratedOne() throws IOException {
        var objects = Chart.objects(render(parent, "shop", "zookeeper: {name: zk}"));

        assertThat(objects.getLast().getMetadata().getName()).isEqualTo("zk");
        assertThat(connectString(objects)).isEqualTo("zk-client.team-a.svc:2181");
    }

    @Test
    void disabledChartRendersNothingEvenWithoutACondition() throws IOException {
        var objects = Chart.objects(render(parent, "shop", "{zookeeper: {enabled: false}, externalZookeeper: old}"));

        assertThat(objects).hasSize(1);
        assertThat(connectString(objects)).isEqualTo("old");
        assertThat(render(Chart.ENSEMBLE_FOLDER, "zk", "enabled: false")).isBlank();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a-release-name-of-31-characters", "1st", "shop.eu"})
    void nameThatTheApiServerWouldRefuseFailsEarly(String release) {
        assertThatThrownBy(() -> render(parent, release, "{}"))
                .hasMessageContaining("cannot be named " + release + "-zookeeper. Set the value name");
    }

    @Test
    void nameMayHaveFortyCharacters() throws IOException {
        assertThat(render(Chart.ENSEMBLE_FOLDER, "z".repeat(40), "{}")).contains("z".repeat(40));
    }

    @Test
    void valueOfAnotherZooKeeperChartIsRefused() {
        assertThatThrownBy(() -> render(parent, "shop", "zookeeper: {replicaCount: 3}"))
                .hasMessageContaining("replicaCount");
    }

    @Test
    void clusterWithoutAnOperatorIsRefused() {
        assertThatThrownBy(this::requireOperator).hasMessageContaining("The cluster has no Quorate operator");
    }

    @Test
    void unwatchedNamespaceIsRefused() {
        assertThatThrownBy(() -> requireOperator("namespaces: [team-ab, team-b]"))
                .hasMessageContaining("No Quorate operator watches the namespace team-a:"
                        + " team-a/quorate-quorate-operator watches team-ab,team-b.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespaces: [team-b, team-a]", "allNamespaces: true"})
    void oneOperatorThatWatchesTheNamespaceSuffices(String watch) throws IOException {
        assertThat(requireOperator("namespaces: [team-c]", watch)).contains("kind: Ensemble");
    }

    /** Runs the check on the Deployments of other programs, and of one operator for each of these values of {@code watch}. */
    private String requireOperator(String... operators) throws IOException {
        var deployments = new ArrayList<Object>();
        YAML.readTree("""
                - metadata: {name: unlabeled}
                - metadata: {name: foreign, labels: {app.kubernetes.io/component: operator}}
                  spec: {template: {spec: {containers: [{name: without-env}]}}}
                """).forEach(deployments::add);
        for (String watch : operators) {
            Chart.objects(render(Chart.FOLDER, "quorate", "watch: {" + watch + "}")).stream()
                    .filter(object -> object.getKind().equals("Deployment"))
                    .forEach(deployments::add);
        }
        Files.writeString(
                parent.resolve("templates/check.yaml"),
                "{{ include \"quorate-ensemble.requireOperator\" .Values.check }}");
        var check = Map.of("namespace", "team-a", "deployments", deployments);
        return render(parent, "shop", Serialization.asJson(Map.of("check", check)));
    }

    private static String connectString(List<GenericKubernetesResource> objects) {
        return objects.getFirst().get("env", 0, "value");
    }

    private String render(Path chart, String release, String values) throws IOException {
        return Chart.template(chart)
                .withName(release)
                .withNamespace("team-a")
                .withValuesFile(Files.writeString(folder.resolve("values.yaml"), values))
                .call();
    }
}
