package dev.quorate.e2e.release.behavior;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.marcnuri.helm.Helm;
import dev.quorate.localcluster.apiserver.ApiServer;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Tether;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A build's chart, CRDs, operator and plugin on the imitation of the API server. There is no kubelet, so the operator
 * creates the objects of an Ensemble, and then waits for its Pods.
 */
final class KubernetesStage implements Stage {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int OPERATOR_FAILED = 12;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectMapper YAML = new YAMLMapper();

    private final Build build;
    private final Path folder;
    private final Path kubeconfig;
    private final ApiServer api;
    private final Cli cli;
    private @Nullable ChildProcess operator;

    KubernetesStage(Build build, Path folder) throws IOException {
        this.build = build;
        this.folder = folder;
        api = ApiServer.start(folder.resolve("objects.json"));
        kubeconfig = Files.writeString(folder.resolve("kubeconfig"), """
                {"apiVersion": "v1", "kind": "Config", "current-context": "test",
                 "clusters": [{"name": "test", "cluster": {"server": "%s"}}],
                 "contexts": [{"name": "test", "context": {"cluster": "test", "namespace": "default"}}]}
                """.formatted(api.url()));
        Files.writeString(folder.resolve("plan.yaml"), """
                {apiVersion: quorate.dev/v1alpha1, kind: Ensemble, metadata: {name: zk}, spec: {replicas: 5}}
                ---
                {apiVersion: quorate.dev/v1alpha1, kind: Ensemble, metadata: {name: new}, spec: {}}
                """);
        cli = new Cli(build, folder, Map.of("KUBECONFIG", kubeconfig.toString()));
    }

    @Override
    public void start() throws Exception {
        try (var files = Files.newDirectoryStream(build.chart().resolve("files"), "*.quorate.dev.yaml")) {
            for (Path file : files) {
                send(
                        "POST",
                        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                        YAML.readTree(file.toFile()).toString());
            }
        }
    }

    /** As on Kubernetes, an operator that fails is started again. On a busy machine, its first requests can time out. */
    private void keepOperatorRunning() throws IOException {
        if (operator != null && (operator.isAlive() || operator.exitCode() != OPERATOR_FAILED)) {
            operator.checkAlive("The operator");
            return;
        }
        var command = new ProcessBuilder(Jvm.command(
                "-Duser.home=" + folder, "-cp", build.operator(), Tether.class.getName(), "dev.quorate.operator.Main"));
        command.environment().clear();
        command.environment()
                .putAll(Map.of(
                        "KUBECONFIG", kubeconfig.toString(),
                        "QUORATE_HTTP", "127.0.0.1:0",
                        "QUORATE_SERVER_IMAGE", "example.com/ensemble:1",
                        "QUORATE_TOOLS_IMAGE", "example.com/tools:1"));
        operator = new ChildProcess(command, folder.resolve("operator.log"));
    }

    @Override
    public Outcome run(String command) throws Exception {
        String[] words = command.split(" ", 3);
        return switch (words[0]) {
            case "kubectl" -> cli.run(command);
            case "helm" -> render(command);
            case "create" -> create(words[1], words[2]);
            case "await" -> awaitMatch(words[1], Pattern.compile(words[2]));
            case "get" -> get(words[1], words.length == 3 ? words[2] : "");
            default -> throw new IllegalArgumentException("Unknown kind of case: " + command);
        };
    }

    /** The words after {@code helm} have the syntax of {@code --set}. */
    private Outcome render(String command) throws IOException {
        var template = new Helm(build.chart())
                .template()
                .withKubeVersion("1.34")
                .withName("quorate")
                .withNamespace("quorate-system");
        Pattern.compile(" ([^=]+)=(\\S*)")
                .matcher(command)
                .results()
                .forEach(value -> template.set(value.group(1), value.group(2)));
        String rendered;
        try {
            synchronized (KubernetesStage.class) { // Both builds share Helm's native library.
                rendered = template.call();
            }
        } catch (IllegalStateException refused) {
            return new Outcome().field("refused", true).remark(String.valueOf(refused.getMessage()));
        }
        return describe(
                YAML.readerFor(JsonNode.class).<JsonNode>readValues(rendered).readAll());
    }

    /** Shows the spec with the CRD's defaults, or the refusal. */
    private Outcome create(String object, String spec) throws Exception {
        String[] kindAndName = object.split("/", 2);
        ObjectNode manifest = JSON.createObjectNode()
                .put("apiVersion", "quorate.dev/v1alpha1")
                .put("kind", kindAndName[0]);
        manifest.putObject("metadata").put("name", kindAndName[1]);
        manifest.set("spec", YAML.readTree(spec));
        var response = send("POST", path(kindAndName[0]), manifest.toString());
        JsonNode body = JSON.readTree(response.body());
        return new Outcome()
                .field("status", response.statusCode())
                .json(".spec", body.path("spec"))
                .remark(body.path("message").asText());
    }

    private Outcome awaitMatch(String object, Pattern expected) {
        await(object)
                .pollInSameThread()
                .atMost(LIMIT)
                .until(
                        () -> {
                            keepOperatorRunning();
                            return send("GET", path(object), "").body();
                        },
                        body -> expected.matcher(body).find());
        return new Outcome();
    }

    /** Shows all objects of a kind, or the part of one object at a JSON pointer. */
    private Outcome get(String object, String pointer) throws Exception {
        JsonNode body = JSON.readTree(send("GET", path(object), "").body());
        return body.has("items") ? describe(body.get("items")) : new Outcome().json("", body.requiredAt(pointer));
    }

    private static Outcome describe(Iterable<JsonNode> objects) {
        var byName = new TreeMap<String, JsonNode>();
        for (JsonNode object : objects) {
            if (object.path("metadata") instanceof ObjectNode metadata) {
                metadata.remove(List.of("resourceVersion", "managedFields", "generation"));
                String kind = object.path("kind").asText();
                if (kind.equals("Secret") && object.path("data") instanceof ObjectNode data) {
                    data.properties().forEach(entry -> entry.setValue(data.textNode("SECRET")));
                }
                byName.put(
                        kind + " " + metadata.path("namespace").asText() + "/"
                                + metadata.path("name").asText(),
                        object);
            }
        }
        var outcome = new Outcome();
        byName.forEach((name, object) -> outcome.json(name + " ", object));
        return outcome;
    }

    /** @param object {@code KIND} or {@code KIND/NAME} */
    private static String path(String object) {
        String[] parts = object.split("/", 2);
        String group = switch (parts[0]) {
            case "PodDisruptionBudget" -> "/apis/policy/v1";
            case "NetworkPolicy" -> "/apis/networking.k8s.io/v1";
            default -> parts[0].startsWith("Ensemble") ? "/apis/quorate.dev/v1alpha1" : "/api/v1";
        };
        String plural = parts[0].toLowerCase(Locale.ROOT).replaceFirst("y$", "ie") + "s";
        return group + "/namespaces/default/" + plural + (parts.length == 2 ? "/" + parts[1] : "");
    }

    private HttpResponse<String> send(String method, String path, String body)
            throws IOException, InterruptedException {
        return new HttpEndpoint(api.url(), LIMIT).send(method, path, body, "Content-Type", "application/json");
    }

    @Override
    public void close() {
        cli.close();
        if (operator != null) {
            operator.close();
        }
        api.close();
    }
}
