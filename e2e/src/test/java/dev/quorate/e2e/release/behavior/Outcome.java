package dev.quorate.e2e.release.behavior;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What one case shows, as lines that can be compared: {@code KEY = VALUE} for a field, and {@code | TEXT} for a line of
 * text. Remarks help to read a transcript, and are not compared.
 */
final class Outcome {
    static final String TEXT = "| ";
    static final String EQUALS = " = ";

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Pattern SETTINGS = Pattern.compile("key in \\[([^]]*)]");

    /** Fields that hold sentences for people. Only their presence is compared. */
    private static final Set<String> PROSE = Set.of("error", "message", "stayOutReason", "nextStep");

    /** The diagnostics that differ between two runs, or by how the test starts a build. Only their type is compared. */
    private static final Set<String> OF_ONE_RUN = Set.of(".log", ".threads", ".jvmOptions");

    /** Documentation in a schema or an alert, which is not compared. */
    private static final Set<String> DOCUMENTATION = Set.of("description", "summary");

    private final List<String> lines = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();

    List<String> lines() {
        return lines;
    }

    List<String> remarks() {
        return remarks;
    }

    Outcome field(String key, Object value) {
        lines.add(key + EQUALS + value);
        return this;
    }

    Outcome remark(String text) {
        text.lines().forEach(remarks::add);
        return this;
    }

    /** Adds the output of a command. A line of JSON becomes its fields, so their order does not matter. */
    Outcome output(String output) {
        List<String> printed = output.lines().toList();
        for (int i = 0; i < printed.size(); i++) {
            String line = printed.get(i);
            try {
                if (line.startsWith("{") || line.startsWith("[")) {
                    json(printed.size() == 1 ? "" : "line " + (i + 1), JSON.readTree(line));
                    continue;
                }
            } catch (JsonProcessingException notJson) {
                // It is compared as text.
            }
            lines.add(TEXT + line);
        }
        return output.isEmpty() || output.endsWith("\n") ? this : field("final line break", false);
    }

    /** Adds the leaves of a document. An element of a list is known by its {@code name} or {@code alert}, or else by its position. */
    Outcome json(String path, JsonNode node) {
        if (OF_ONE_RUN.contains(path)) {
            field(path, node.getNodeType());
        } else if (node.isTextual() && node.asText().contains("\n")) {
            node.asText().lines().forEach(line -> field(path, line));
        } else if (node.isEmpty()) {
            field(path, node);
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                if (path.endsWith("x-kubernetes-validations")) {
                    validation(path, node.get(i));
                } else {
                    JsonNode element = node.get(i);
                    String key =
                            element.path("name").asText(element.path("alert").asText(Integer.toString(i)));
                    json(path + "[" + key + "]", element);
                }
            }
        } else {
            var names = new TreeSet<String>();
            node.fieldNames().forEachRemaining(names::add);
            for (String name : names) {
                JsonNode value = node.get(name);
                if (value.isTextual() && PROSE.contains(name)) {
                    field(path + "." + name, "TEXT").remark(value.asText());
                } else if (!value.isTextual() || !DOCUMENTATION.contains(name)) {
                    json(path + "." + name, value);
                }
            }
        }
        return this;
    }

    /** A rule of a CRD is known by its text. Each setting in its list is a field, so that a new setting adds a line. */
    private void validation(String path, JsonNode validation) {
        String rule = validation.path("rule").asText();
        String key = path + "[" + SETTINGS.matcher(rule).replaceAll("key in SETTINGS") + "]";
        field(key + ".optionalOldSelf", validation.path("optionalOldSelf").asBoolean());
        SETTINGS.matcher(rule)
                .results()
                .flatMap(list -> Stream.of(list.group(1).split(", ")))
                .forEach(setting -> field(key + "." + setting, "listed"));
    }
}
