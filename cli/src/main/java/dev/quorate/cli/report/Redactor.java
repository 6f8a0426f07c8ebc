package dev.quorate.cli.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.quorate.admin.DiagnosticsResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes secrets from free text, such as logs and the messages of Events. Settings and objects have passed an
 * allow-list before, but a message can quote what that has omitted. Thread-safe.
 */
public final class Redactor {
    static final ObjectMapper JSON = new ObjectMapper();

    /** A shorter value, such as {@code true} or {@code 8080}, also occurs where it is no secret. */
    private static final int MIN_HIDDEN_CHARS = 8;

    /** The group of each pattern stays, and the rest of its match is omitted. */
    private static final List<Pattern> SECRETS = Stream.of(
                    "(Picked up \\w{1,40}: ).*", // the JVM prints its options
                    "((?<![\\w-])-(?:D[-.\\w]{1,200}=|(?:javaagent|agentlib|agentpath):))(?!\\(omitted|true\\b|false\\b)\\S+",
                    "(://)[^\\s/@]{1,500}(?=@)",
                    "(digest:[^\\s:]{1,200}:)[\\w+/=]+",
                    "(?i)((?:password|secret|token)=)(?!\\(omitted)(?:\"[^\"\\n]*\"|\\S+)",
                    "(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[\\w\\s+/=|\\\\]*")
            .map(Pattern::compile)
            .toList();

    /** The longest first, because one value can be a part of another. */
    private final Map<String, String> replacements = new TreeMap<>(
            Comparator.comparingInt((String value) -> -value.length()).thenComparing(Comparator.naturalOrder()));

    private int aliases;

    /** Omits this value wherever it occurs. */
    public synchronized void hide(String value) {
        if (value.length() >= MIN_HIDDEN_CHARS) {
            replacements.put(value, DiagnosticsResponse.OMITTED);
        }
    }

    /** Omits a value of any length where a message has it in single quotes. */
    public synchronized void hideQuoted(String value) {
        if (!value.isEmpty()) {
            replacements.put("'" + value + "'", "'" + DiagnosticsResponse.OMITTED + "'");
        }
    }

    /** Replaces a fingerprint, which lets a weak key be guessed, with a number that still shows which keys are equal. */
    synchronized void alias(String fingerprint) {
        if (fingerprint.length() >= MIN_HIDDEN_CHARS && !replacements.containsKey(fingerprint)) {
            aliases++;
            replacements.put(fingerprint, "(key " + aliases + ")");
        }
    }

    public synchronized String text(String text) {
        String safe = text;
        for (var replacement : replacements.entrySet()) {
            safe = safe.replace(replacement.getKey(), replacement.getValue());
        }
        for (Pattern secret : SECRETS) {
            safe = secret.matcher(safe).replaceAll("$1" + DiagnosticsResponse.OMITTED);
        }
        return safe;
    }

    /** Redacts each string of a JSON file by itself, so that escapes hide no secret and the file stays valid. */
    String file(String name, String content) {
        if (!name.endsWith(".json")) {
            return text(content);
        }
        try {
            return strings(JSON.readTree(content)).toPrettyString() + "\n";
        } catch (JsonProcessingException notJson) {
            return text(content);
        }
    }

    private JsonNode strings(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.properties().forEach(field -> field.setValue(strings(field.getValue())));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, strings(array.get(i)));
            }
        } else if (node.isTextual()) {
            return TextNode.valueOf(text(node.asText()));
        }
        return node;
    }
}
