package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Checks that each chart's schema describes every value with its actual default, and that docs/reference/chart-values.md lists
 * them all. {@code bin/regenerate} regenerates the tables.
 */
class ValuesTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "chart-values.md");
    static final List<Path> CHARTS = List.of(Chart.FOLDER, Chart.ENSEMBLE_FOLDER);
    private static final String END = "<!-- end of values -->\n";

    @ParameterizedTest
    @FieldSource("CHARTS")
    void schemaDefaultsMatchValuesYaml(Path chart) throws IOException {
        assertThat(defaults(Chart.schema(chart))).isEqualTo(Chart.values(chart));
    }

    private static JsonNode defaults(JsonNode schema) {
        if (!schema.has("properties")) {
            assertThat(schema.path("description").asText())
                    .as(schema.toString())
                    .endsWith(".");
            return schema.required("default");
        }
        ObjectNode values = com.fasterxml.jackson.databind.node.JsonNodeFactory.instance.objectNode();
        schema.get("properties")
                .properties()
                .forEach(property -> values.set(property.getKey(), defaults(property.getValue())));
        return values;
    }

    @ParameterizedTest
    @FieldSource("CHARTS")
    void referencePageListsEveryValue(Path chart) throws IOException {
        var page = Files.readString(PAGE);
        String begin = "<!-- values of " + chart + " -->\n";
        assertThat(page).contains(begin);
        int from = page.indexOf(begin) + begin.length();
        int to = page.indexOf(END, from);
        var table = new StringBuilder("| value | default | meaning |\n|---|---|---|\n");
        var namesByCells = new LinkedHashMap<String, String>();
        rows("", Chart.schema(chart), namesByCells);
        namesByCells.forEach((cells, names) -> table.append("| " + names + " | " + cells + " |\n"));
        if (Boolean.getBoolean("quorate.update")) {
            Files.writeString(PAGE, page.substring(0, from) + table + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).isEqualTo(table.toString());
        }
    }

    /** A release puts its own registry into the values, but ships this page as it is. */
    private static String shownDefault(JsonNode value) {
        return "`" + value.get("default").toString().replace("\"quorate/", "\"REGISTRY/") + "`";
    }

    /** Values that differ in nothing but their name share a row. */
    private static void rows(String prefix, JsonNode schema, Map<String, String> namesByCells) {
        schema.get("properties").properties().forEach(property -> {
            var value = property.getValue();
            var name = prefix + property.getKey();
            var meaning = value.get("description").asText();
            if (value.has("properties")) {
                rows(name + ".", value, namesByCells);
            } else {
                String cells = shownDefault(value) + " | " + meaning;
                namesByCells.merge(cells, "`" + name + "`", (earlier, next) -> earlier + ", " + next);
            }
        });
    }
}
