package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that neither kubectl nor a GitOps tool deletes the namespace, which holds PVCs, with the operator. */
class ChartReleaseTest {
    @Test
    void namespaceIsOnlyInTheOldFileAndIsNeverPruned(@TempDir Path folder) throws IOException {
        var chart = ChartRelease.forRegistry(Path.of("../charts/quorate-operator"), folder.resolve("chart"), "example");
        List<JsonNode> operator = objects(chart.operatorYaml());
        List<JsonNode> install = objects(chart.installYaml());

        assertThat(operator)
                .map(object -> object.path("kind").asText())
                .contains("Deployment")
                .doesNotContain("Namespace");
        assertThat(install.subList(1, install.size())).isEqualTo(operator);
        assertThat(install.getFirst().path("kind").asText()).isEqualTo("Namespace");
        JsonNode annotations = install.getFirst().at("/metadata/annotations");
        assertThat(annotations.path("argocd.argoproj.io/sync-options").asText()).isEqualTo("Prune=false,Delete=false");
        assertThat(annotations.path("kustomize.toolkit.fluxcd.io/prune").asText())
                .isEqualTo("disabled");
        assertThat(Files.readString(Path.of("../docs/get-started/install.md")))
                .contains("apply --server-side -f operator.yaml")
                .doesNotContain("apply --server-side -f install.yaml");
    }

    private static List<JsonNode> objects(String yaml) throws IOException {
        return new YAMLMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(yaml)
                .readAll();
    }
}
