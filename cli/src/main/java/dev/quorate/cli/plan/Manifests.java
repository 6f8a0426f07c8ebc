package dev.quorate.cli.plan;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** Finds the Ensembles in a stream of YAML or JSON manifests. An error never quotes the text, which may hold Secrets. */
final class Manifests {
    private static final int MAX_BYTES = 64 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern DOCUMENT_START = Pattern.compile("(?md)^(?=---(\\s|$))");
    private static final Pattern ANY_KIND = Pattern.compile("\\bkind[\"']?\\s*:");
    private static final Pattern OUR_KIND = Pattern.compile(ANY_KIND + "\\s*[\"']?Ensemble\\b");
    private static final Pattern OTHER_KIND = Pattern.compile("(?m)^kind: (?!Ensemble\\b|\\w*List\\b)\\w");

    /** Reads plain values as kubectl does: YAML 1.1, in which dates and times such as 22:00 stay text. */
    private static final class KubectlResolver extends Resolver {
        @Override
        public void addImplicitResolver(Tag tag, Pattern pattern, String first, int limit) {
            if (!tag.equals(Tag.TIMESTAMP)) {
                super.addImplicitResolver(tag, Pattern.compile("(?!.*:)" + pattern), first, limit);
            }
        }
    }

    private Manifests() {}

    /** @param source the input's name in messages */
    static List<ObjectNode> read(InputStream in, String source) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw CliException.usage(source + " is larger than " + Units.bytes(MAX_BYTES));
        }
        boolean utf16 = bytes.length > 0 && (bytes[0] == (byte) 0xff || bytes[0] == (byte) 0xfe);
        // Concatenated files have a byte order mark each.
        String text = new String(bytes, utf16 ? UTF_16 : UTF_8)
                .replaceAll("\r\n?", "\n")
                .replaceAll("(?m)^\\uFEFF", "");
        if (!ANY_KIND.matcher(text).find()) {
            // A renderer that fails prints nothing, which must not pass for "no change".
            throw CliException.usage(source + " contains no Kubernetes manifest");
        }
        var ensembles = new ArrayList<ObjectNode>();
        long line = 1;
        for (String document : DOCUMENT_START.split(text)) {
            if (document.contains(Ensemble.KIND)) {
                parse(document, source, line).forEach(object -> collect(object, source, ensembles));
            }
            line += document.lines().count();
        }
        return ensembles;
    }

    private static List<JsonNode> parse(String document, String source, long firstLine) {
        try {
            return JSON.readerFor(JsonNode.class)
                    .<JsonNode>readValues(document.replaceFirst("^---", ""))
                    .readAll();
        } catch (IOException notJson) {
            return parseYaml(document, source, firstLine);
        }
    }

    private static List<JsonNode> parseYaml(String document, String source, long firstLine) {
        var options = new LoaderOptions();
        options.setCodePointLimit(MAX_BYTES);
        options.setWarnOnDuplicateKeys(false);
        var unused = new DumperOptions();
        var yaml =
                new Yaml(new SafeConstructor(options), new Representer(unused), unused, options, new KubectlResolver());
        try {
            // The nesting limit of the writer ends an alias that contains itself.
            return List.of(JSON.readTree(JSON.writeValueAsString(yaml.load(document))));
        } catch (YAMLException | JsonProcessingException | IllegalArgumentException e) {
            if (!OUR_KIND.matcher(document).find()
                    || OTHER_KIND.matcher(document).find()) {
                return List.of();
            }
            String where = e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                    ? "at line " + (firstLine + marked.getProblemMark().getLine()) + ", column "
                            + (marked.getProblemMark().getColumn() + 1)
                    : "in the document from line " + firstLine;
            throw new CliException(ExitCode.USAGE, source + " has invalid YAML or JSON " + where);
        }
    }

    private static void collect(JsonNode object, String source, List<ObjectNode> ensembles) {
        String kind = object.path("kind").asText();
        String version = object.path("apiVersion").asText();
        if (object.isArray() || kind.endsWith("List")) {
            (object.isArray() ? object : object.path("items")).forEach(item -> collect(item, source, ensembles));
        } else if (kind.equals(Ensemble.KIND) && (version.startsWith("quorate") || !version.contains("/"))) {
            String expected = HasMetadata.getApiVersion(Ensemble.class);
            JsonNode metadata = object.path("metadata");
            if (!version.equals(expected)) {
                throw CliException.usage(source + " has an Ensemble whose apiVersion is not " + expected);
            } else if (!metadata.path("name").asText("").matches("\\w[-.\\w]*")
                    || !metadata.path("namespace").asText("").matches("[-a-z0-9]*")) {
                throw CliException.usage(
                        source + " has an Ensemble without a valid metadata.name or metadata.namespace");
            }
            ensembles.add((ObjectNode) object);
        }
    }
}
