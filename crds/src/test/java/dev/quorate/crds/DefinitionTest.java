package dev.quorate.crds;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the generated CRD. {@code bin/regenerate} regenerates the committed copy. */
class DefinitionTest {
    private static final Path FILE = Path.of("src/main/resources/dev/quorate/crds/ensembles.quorate.dev.yaml");

    private static final CustomResourceDefinition CRD = DefinitionGenerator.generate();

    private static final String YAML = NumberBounds.asIntegers(Serialization.asYaml(CRD));
    private static final Path BACKUP_FILE = FILE.resolveSibling("ensemblebackups.quorate.dev.yaml");
    private static final CustomResourceDefinition BACKUP_CRD = DefinitionGenerator.generateBackup();
    private static final String BACKUP_YAML = NumberBounds.asIntegers(Serialization.asYaml(BACKUP_CRD));

    private static final Path ROLLOUT_FILE = FILE.resolveSibling("ensemblerollouts.quorate.dev.yaml");
    private static final CustomResourceDefinition ROLLOUT_CRD = DefinitionGenerator.generateRollout();
    private static final String ROLLOUT_YAML = NumberBounds.asIntegers(Serialization.asYaml(ROLLOUT_CRD));

    private static final Path TENANT_FILE = FILE.resolveSibling("ensembletenants.quorate.dev.yaml");
    private static final CustomResourceDefinition TENANT_CRD = DefinitionGenerator.generateTenant();
    private static final String TENANT_YAML = NumberBounds.asIntegers(Serialization.asYaml(TENANT_CRD));

    @BeforeAll
    static void rewrite() throws IOException {
        if (Boolean.getBoolean("quorate.update")) {
            Files.createDirectories(FILE.getParent());
            Files.writeString(FILE, YAML, StandardCharsets.UTF_8);
            Files.writeString(BACKUP_FILE, BACKUP_YAML, StandardCharsets.UTF_8);
            Files.writeString(ROLLOUT_FILE, ROLLOUT_YAML, StandardCharsets.UTF_8);
            Files.writeString(TENANT_FILE, TENANT_YAML, StandardCharsets.UTF_8);
        }
    }

    @Test
    void committedCrdMatchesTheClasses() {
        assertThat(FILE).as("stale: run bin/regenerate").content().isEqualTo(YAML);
        assertThat(BACKUP_FILE).content().isEqualTo(BACKUP_YAML);
        assertThat(ROLLOUT_FILE).content().isEqualTo(ROLLOUT_YAML);
        assertThat(TENANT_FILE).content().isEqualTo(TENANT_YAML);
    }

    /** Argo CD reports a field that the API server drops as a difference, after every sync. */
    @Test
    void noFieldHasAZeroValueThatTheApiServerDrops() {
        assertThat((YAML + BACKUP_YAML + ROLLOUT_YAML + TENANT_YAML).lines().map(String::strip))
                .filteredOn(line -> line.matches("[^:]+: (0|false|\"\"|\\[])"))
                .allMatch(line -> line.matches("(default|minimum|observedGeneration):.*"));
    }

    @Test
    void everyFieldIsDescribed() {
        describe("", schema());
        describe("", ROLLOUT_CRD.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema());
        describe("", TENANT_CRD.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema());
        describe("", BACKUP_CRD.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema());
    }

    private static void describe(String path, JSONSchemaProps schema) {
        Map<String, JSONSchemaProps> properties = schema.getProperties() == null ? Map.of() : schema.getProperties();
        properties.forEach((name, property) -> {
            String at = path + "." + name;
            assertThat(property.getDescription()).as(at).isNotBlank().endsWith(".");
            describe(at, property);
            if (property.getItems() != null) {
                describe(at + "[]", property.getItems().getSchema());
            }
        });
    }

    @Test
    void everyRuleStatesItsRequirement() {
        rules("", schema());
        rules("", ROLLOUT_CRD.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema());
    }

    private static void rules(String path, JSONSchemaProps schema) {
        var rules = schema.getXKubernetesValidations();
        if (rules != null) {
            assertThat(rules)
                    .as(path)
                    .allSatisfy(rule -> assertThat(rule.getMessage()).contains("must"));
            // A transition rule could reject a rollback to the previous spec. The old value may only excuse a new one.
            assertThat(rules)
                    .as(path)
                    .filteredOn(rule -> rule.getRule().contains("oldSelf"))
                    .allMatch(rule -> Boolean.TRUE.equals(rule.getOptionalOldSelf())
                            && rule.getRule().indexOf("|| (oldSelf.hasValue() && ") + "|| (".length()
                                    == rule.getRule().indexOf("oldSelf"));
        }
        if (schema.getProperties() != null) {
            schema.getProperties().forEach((name, property) -> rules(path + "." + name, property));
        }
    }

    @Test
    void crdIsSmallEnoughForKubectlApply() throws IOException {
        assertThat(Files.size(FILE)).isLessThan(200_000);
    }

    @Test
    void namesSubresourcesAndColumnsAreAsReleased() {
        assertThat(CRD.getMetadata().getName()).isEqualTo("ensembles.quorate.dev");
        assertThat(CRD.getSpec().getNames().getShortNames()).containsExactly("ens");
        assertThat(CRD.getSpec().getNames().getCategories()).containsExactly("all");
        assertThat(CRD.getSpec().getVersions().getFirst().getSubresources().getStatus())
                .isNotNull();
        assertThat(CRD.getSpec()
                        .getVersions()
                        .getFirst()
                        .getSubresources()
                        .getScale()
                        .getSpecReplicasPath())
                .isEqualTo(".spec.replicas");
        assertThat(CRD.getSpec().getVersions().getFirst().getAdditionalPrinterColumns())
                .extracting(column -> column.getName())
                .isEqualTo(List.of(
                        "Ready", "Replicas", "Leader", "Version", "Members", "Available", "Reason", "Age", "Image"));
    }

    @Test
    void resourceSurvivesRoundTripThroughYaml() {
        String resource = """
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: zk}
                spec: {image: i, resources: {requests: {cpu: 2}}, later: 1}
                """;
        Ensemble read = Serialization.unmarshal(resource, Ensemble.class);
        assertThat(read.getSpec().replicas()).isEqualTo(3);
        assertThat(read.getSpec().paused()).isFalse();
        assertThat(read.getSpec().storage().size()).isEqualTo("10Gi");
        assertThat(read.getSpec().resources()).isEqualTo(new ResourceSpec(Map.of("cpu", "2"), null));
        assertThat(Serialization.unmarshal(Serialization.asYaml(read), Ensemble.class)
                        .getSpec())
                .isEqualTo(read.getSpec());
    }

    @Test
    void voterCountIsTheLargestAllowedOddNumber() {
        assertThat(List.of(1, 2, 3, 4, 5, 6, 7, 8, 20))
                .extracting(replicas -> voters(replicas, 7))
                .containsExactly(1, 1, 3, 3, 5, 5, 7, 7, 7);
        assertThat(voters(5, 4)).isEqualTo(3);
    }

    private static int voters(int replicas, int maxVoters) {
        return EnsembleSpecBuilder.empty()
                .replicas(replicas)
                .maxVoters(maxVoters)
                .image("i")
                .storage(StorageSpec.defaults())
                .paused(false)
                .readyTimeoutSeconds(600)
                .levelSettleSeconds(0)
                .heal(HealSpec.defaults())
                .build()
                .voters();
    }

    private JSONSchemaProps schema() {
        return CRD.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
    }
}
