package dev.quorate.cli.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the forms in which renderers, editors and kubectl write manifests. */
class ManifestsTest {
    private static final String YAML = """
            apiVersion: quorate.dev/v1alpha1
            kind: Ensemble
            metadata:
              name: zk # größer
            """;
    private static final String JSON =
            "{\"apiVersion\":\"quorate.dev/v1alpha1\",\"kind\":\"Ensemble\",\"metadata\":{\"name\":\"zk\"}}";

    private static List<String> read(String text, Charset charset) throws IOException {
        var manifests = new Manifests();
        manifests.read(new ByteArrayInputStream(text.getBytes(charset)), "f");
        return manifests.ensembles.stream()
                .map(found -> found.manifest().toString())
                .toList();
    }

    static List<String> forms() {
        return List.of(
                "---\n# Source: an Ensemble that is switched off\n---\n\n--- # zk\n" + YAML + "...\n---",
                "%YAML 1.1\n---\n" + YAML,
                "kind: ConfigMap\ndata: {Ensemble: !Ref =, a: *none, {{ odd }}\n---\n" + YAML,
                "kind: ConfigMap\ndata:\n  example: |\n" + ("---\n" + YAML).indent(4) + "---\n" + YAML,
                "kind: Policy\nmatch:\n  kind: Ensemble\n  when: !expr x\n---\n" + YAML,
                "apiVersion: other.example/v1\nkind: Ensemble\n---\n" + YAML,
                "kind: List\nitems:\n- kind: EnsembleTenant\n-\n" + YAML.indent(2),
                JSON.replace(",", ",\n\t"),
                "{\"kind\": \"Service\"}\n" + JSON,
                "[" + JSON + "]",
                "{\"kind\": \"EnsembleList\", \"items\": [" + JSON + "]}");
    }

    @ParameterizedTest
    @MethodSource("forms")
    void findsTheEnsembleInEachForm(String text) throws IOException {
        assertThat(read(text, UTF_8)).containsExactly(JSON);
        assertThat(read(text, StandardCharsets.ISO_8859_1)).containsExactly(JSON);
        assertThat(read("\uFEFF" + text.replace("\n", "\r\n"), UTF_8)).containsExactly(JSON);
    }

    @Test
    void valueInAnotherEncodingIsRefused() {
        assertThatThrownBy(() -> read(JSON, StandardCharsets.UTF_16)).hasMessageContaining("save it as UTF-8");
        String labeled = JSON.replace("\"name\"", "\"labels\":{\"a\":\"ö\"},\"name\"");
        assertThatThrownBy(() -> read(labeled, StandardCharsets.ISO_8859_1)).hasMessageContaining("save it as UTF-8");
    }

    @Test
    void readsValuesAsKubectlDoes() throws IOException {
        String spec = "spec: {a: &a {start: 22:00}, b: {<<: *a}, at: 2026-01-01, paused: yes, mode: 0440, text: 'no'}";
        assertThat(read(YAML + spec, UTF_8).getFirst().replace('"', '\''))
                .endsWith("'b':{'start':'22:00'},'at':'2026-01-01','paused':true,'mode':288,'text':'no'}}");
    }

    @Test
    void errorsNameThePlaceAndQuoteNothing() {
        Map.of(
                        "",
                        "f contains no Kubernetes manifest",
                        "kind: Service\n---\n" + YAML + "spec: secret: x\n",
                        "f has invalid YAML or JSON at line 7, column 13",
                        JSON.substring(0, 70),
                        "f has invalid YAML or JSON at line 1, column 71",
                        YAML + "spec: &a [*a]",
                        "f has invalid YAML or JSON in the document from line 1",
                        YAML.replace("v1alpha1", "v1"),
                        "f has an Ensemble whose apiVersion is not quorate.dev/v1alpha1",
                        YAML.replace("zk", "a/b"),
                        "f has an Ensemble without a valid metadata.name or metadata.namespace")
                .forEach((text, message) -> assertThatThrownBy(() -> read(text, UTF_8))
                        .hasMessage(message)
                        .hasNoCause());
    }
}
