package dev.quorate.cli.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.admin.Utf8;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** Collects Quorate's objects from YAML or JSON manifests. An error never quotes the text, which may hold Secrets. */
final class Manifests {
    private static final int MAX_BYTES = 64 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern DOCUMENT_START = Pattern.compile("(?md)^(?=---(\\s|$))");
    private static final Pattern ANY_KIND = Pattern.compile("\\bkind[\"']?\\s*:");
    private static final Pattern OUR_KIND = Pattern.compile(ANY_KIND + "\\s*[\"']?Ensemble\\b");
    private static final Pattern OTHER_KIND = Pattern.compile("(?m)^kind: (?!Ensemble\\b|\\w*List\\b)\\w");

    private static final Pattern OUR_TEXT = Pattern.compile("Ensemble|(?i:quorate)");
    private static final Pattern OUR_VERSION = Pattern.compile("apiVersion[\"']?\\s*:\\s*[\"']?quorate");
    private static final Pattern OUR_CHART = Pattern.compile("quorate-(operator|ensemble)");

    /** The main class of the chart's hook, whose argument is an Ensemble. */
    private static final String INSTALLER = "dev.quorate.operator.EnsembleInstaller";

    final List<Found> ensembles = new ArrayList<>();
    final List<ObjectNode> rollouts = new ArrayList<>();
    final List<String> notChecked = new ArrayList<>();

    /** @param ofChart whether the hook of the operator's chart applies it */
    record Found(ObjectNode manifest, boolean ofChart) {}

    /** Reads plain values as kubectl does: YAML 1.1, in which dates and times such as 22:00 stay text. */
    private static final class KubectlResolver extends Resolver {
        @Override
        public void addImplicitResolver(Tag tag, Pattern pattern, String first, int limit) {
            if (!tag.equals(Tag.TIMESTAMP)) {
                super.addImplicitResolver(tag, Pattern.compile("(?!.*:)" + pattern), first, limit);
            }
        }
    }

    /** Like kubectl, this takes a folder's YAML and JSON files, and does not descend. */
    void read(Path path) throws IOException {
        require(Files.isDirectory(path) ? readFolder(path) : readFile(path), path.toString());
    }

    /** @param source the input's name in messages */
    void read(InputStream in, String source) throws IOException {
        require(readStream(in, source), source);
    }

    /** A renderer that fails prints nothing, which must not pass for "no change". */
    private static void require(boolean hasManifest, String source) {
        if (!hasManifest) {
            throw CliException.usage(source + " contains no Kubernetes manifest");
        }
    }

    private boolean readFolder(Path folder) throws IOException {
        boolean hasManifest = false;
        try (var entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                String name = String.valueOf(entry.getFileName());
                if (Files.isDirectory(entry)) {
                    notChecked.add("The subfolder " + entry);
                } else if (name.matches("kustomization\\.ya?ml|Kustomization")) {
                    notChecked.add(entry + ": plan the output of 'kubectl kustomize' instead");
                } else if (name.matches(".*\\.(json|ya?ml)")) {
                    if (readFile(entry)) {
                        hasManifest = true;
                    } else {
                        notChecked.add(entry + ", which contains no Kubernetes manifest");
                    }
                }
            }
        }
        return hasManifest;
    }

    private boolean readFile(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return readStream(in, file.toString());
        }
    }

    /** Returns whether the stream has a manifest of any kind. */
    private boolean readStream(InputStream in, String source) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw CliException.usage(source + " is larger than " + Units.bytes(MAX_BYTES));
        }
        String text;
        try {
            text = Utf8.document(bytes).replaceAll("\r\n?", "\n");
        } catch (Utf8.UndecodableException e) {
            throw CliException.usage(source + " " + Utf8.ADVICE);
        }
        long line = 1;
        for (String document : DOCUMENT_START.split(text)) {
            if (OUR_TEXT.matcher(document).find()) {
                parse(document, source, line).forEach(object -> collect(object, source, false));
            }
            line += document.lines().count();
        }
        return ANY_KIND.matcher(text).find();
    }

    private List<JsonNode> parse(String document, String source, long firstLine) {
        try {
            return JSON.readerFor(JsonNode.class)
                    .<JsonNode>readValues(document.replaceFirst("^---", ""))
                    .readAll();
        } catch (IOException notJson) {
            return parseYaml(document, source, firstLine);
        }
    }

    private List<JsonNode> parseYaml(String document, String source, long firstLine) {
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
            String where = e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                    ? "at line " + (firstLine + marked.getProblemMark().getLine()) + ", column "
                            + (marked.getProblemMark().getColumn() + 1)
                    : "in the document from line " + firstLine;
            String message = source + " has invalid YAML or JSON " + where;
            if (document.contains(INSTALLER)
                    || (OUR_KIND.matcher(document).find()
                            && !OTHER_KIND.matcher(document).find())) {
                throw CliException.usage(message);
            } else if (OUR_VERSION.matcher(document).find()) {
                notChecked.add(message);
            }
            return List.of();
        }
    }

    private void collect(JsonNode object, String source, boolean ofChart) {
        String kind = object.path("kind").asText();
        String version = object.path("apiVersion").asText();
        if (object.isArray() || kind.endsWith("List")) {
            (object.isArray() ? object : object.path("items")).forEach(item -> collect(item, source, ofChart));
        } else if (kind.equals(Ensemble.KIND) && (version.startsWith("quorate") || !version.contains("/"))) {
            String expected = HasMetadata.getApiVersion(Ensemble.class);
            if (!version.equals(expected)) {
                throw CliException.usage(source + " has an Ensemble whose apiVersion is not " + expected);
            } else if (!hasValidName(object)) {
                throw CliException.usage(
                        source + " has an Ensemble without a valid metadata.name or metadata.namespace");
            }
            ensembles.add(new Found(intact(object, source), ofChart));
        } else if (kind.equals(HasMetadata.getKind(EnsembleRollout.class))
                && version.equals(HasMetadata.getApiVersion(EnsembleRollout.class))
                && hasValidName(object)) {
            rollouts.add(intact(object, source));
        } else if (version.startsWith("quorate")) {
            notChecked.add(describe(object));
        } else if (kind.equals("Deployment") && object.findValuesAsText("name").contains("QUORATE_NAMESPACES")) {
            notChecked.add(describe(object) + ", which runs the operator");
        } else if (OUR_CHART
                .matcher(object.path("spec").findValues("chart").toString())
                .find()) {
            notChecked.add(describe(object) + ": plan the output of 'helm template' instead");
        } else {
            object.at("/spec/containers").forEach(container -> collectFromHook(container, source));
        }
    }

    private static ObjectNode intact(JsonNode object, String source) {
        if (!Utf8.isIntact(object.toString())) {
            throw CliException.usage(describe(object) + " in " + source + " " + Utf8.ADVICE);
        }
        return (ObjectNode) object;
    }

    private void collectFromHook(JsonNode container, String source) {
        if (container
                .path("command")
                .valueStream()
                .anyMatch(word -> word.asText().equals(INSTALLER))) {
            // The chart doubles each dollar sign, and the kubelet undoes that.
            String argument = container.at("/args/0").asText().replace("$$", "$");
            String hook = "The chart's hook in " + source;
            parse(argument, hook, 1).forEach(object -> collect(object, hook, true));
        }
    }

    private static boolean hasValidName(JsonNode object) {
        return object.at("/metadata/name").asText("").matches("\\w[-.\\w]*")
                && object.at("/metadata/namespace").asText("").matches("[-a-z0-9]*");
    }

    private static String describe(JsonNode object) {
        JsonNode metadata = object.path("metadata");
        String namespace = metadata.path("namespace").asText("");
        return object.path("kind").asText() + " " + (namespace.isEmpty() ? "" : namespace + "/")
                + metadata.path("name").asText(metadata.path("generateName").asText());
    }
}
