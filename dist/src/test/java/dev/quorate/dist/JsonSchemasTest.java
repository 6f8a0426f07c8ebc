package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemasTest {
    private static final Pattern MANIFEST = Pattern.compile("(?ms)^ *apiVersion: quorate.dev/.*?(?=^ *(```|---|END))");

    @TempDir
    static Path schemas;

    @BeforeAll
    static void convert() throws IOException {
        JsonSchemas.write(Path.of("../charts/quorate-operator/files"), schemas);
    }

    @Test
    void manifestsOfTheManualAreValid() throws IOException {
        var kinds = new HashSet<String>();
        try (var files = Files.walk(Path.of("../docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                for (var found = MANIFEST.matcher(Files.readString(page)); found.find(); ) {
                    JsonNode manifest = new YAMLMapper().readTree(found.group());
                    kinds.add(manifest.get("kind").asText());
                    assertThat(errors(manifest)).as("%s", page).isEqualTo("[]");
                }
            }
        }
        assertThat(kinds).containsOnly("Ensemble", "EnsembleBackup", "EnsembleRollout", "EnsembleTenant");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            resources: {limits: {cpu: 1, memory: 1Gi}}       | []
            podTemplate: {affinity: {nodeAffinity: {}}}      | []
            replica: 3                                       | replica
            replicas: three                                  | integer expected
            storage: {claimPolicy: Keep}                     | Retain
            """)
    void mistakesAreFound(String spec, String expected) throws IOException {
        String manifest = "{apiVersion: quorate.dev/v1alpha1, kind: Ensemble, metadata: {name: zk}, spec: {%s}}";
        assertThat(errors(new YAMLMapper().readTree(manifest.replace("%s", spec))))
                .contains(expected);
    }

    private static String errors(JsonNode manifest) throws IOException {
        Path file = schemas.resolve(manifest.get("kind").asText().toLowerCase(Locale.ROOT) + "_v1alpha1.json");
        return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
                .getSchema(Files.readString(file))
                .validate(manifest)
                .toString();
    }
}
