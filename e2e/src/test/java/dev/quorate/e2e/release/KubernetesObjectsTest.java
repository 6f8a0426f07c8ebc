package dev.quorate.e2e.release;

import static dev.quorate.e2e.release.Fixtures.JSON;
import static dev.quorate.e2e.release.KubernetesFixtureWriter.MEMBER;
import static dev.quorate.e2e.release.KubernetesFixtureWriter.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.e2e.Rollout;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.operator.access.AccessPolicy;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.forecast.Forecaster;
import dev.quorate.operator.forecast.Surroundings;
import dev.quorate.testkit.Folders;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that this operator takes over what each release stored in Kubernetes. See {@link KubernetesFixtureWriter}. */
@Tag("smoke")
@ParameterizedClass
@MethodSource("fixtures")
class KubernetesObjectsTest {
    private static final Map<String, Class<?>> MODELS = Map.of(
            "Ensemble", Ensemble.class,
            "EnsembleBackup", EnsembleBackup.class,
            "EnsembleRollout", EnsembleRollout.class,
            "EnsembleTenant", EnsembleTenant.class);

    /** It only spared a check of members that are older than 0.3.0. */
    private static final Set<String> OBSOLETE_KEYS = Set.of("quorate.dev/requirements-met");

    @AutoClose
    private final FileSystem fixture;

    private final List<JsonNode> stored;

    KubernetesObjectsTest(String name) throws IOException {
        fixture = Fixtures.open(name);
        stored = Fixtures.json(fixture.getPath("objects.json")).valueStream().toList();
    }

    static List<String> fixtures() throws IOException {
        return Fixtures.named("kubernetes-.*");
    }

    @Test
    void everyFieldAndAnnotationIsRead() throws IOException {
        List<String> known = Files.readAllLines(Path.of("public-surface.txt")).stream()
                .filter(line -> line.startsWith("label-or-annotation "))
                .map(line -> line.split(" ")[1])
                .toList();
        for (JsonNode object : stored) {
            Class<?> model = MODELS.get(kind(object));
            if (model != null) {
                assertKeeps(object, JSON.valueToTree(JSON.treeToValue(object, model)), "/spec", "/status");
            }
            JsonNode annotations = object.at("/metadata/annotations");
            if (annotations.has(Labels.INPUTS)) {
                String inputs = annotations.get(Labels.INPUTS).asText();
                assertThat(PodInputs.parse(inputs).map(PodInputs::text)).hasValue(inputs);
            }
            if (annotations.has(Labels.RESULT)) {
                JsonNode result =
                        JSON.readTree(annotations.get(Labels.RESULT).asText()).required(name(object));
                assertKeeps(result, JSON.valueToTree(JSON.treeToValue(result, EnsembleBackupStatus.class)), "");
            }
            assertThat(Stream.concat(
                                    annotations.propertyStream(),
                                    object.at("/metadata/labels").propertyStream())
                            .map(Map.Entry::getKey))
                    .filteredOn(key -> key.contains("quorate.dev/") && !OBSOLETE_KEYS.contains(key))
                    .allMatch(
                            key -> known.stream()
                                    .anyMatch(each -> each.matches(".*[/-]") ? key.startsWith(each) : key.equals(each)),
                            "is known");
        }
    }

    /** The forecast runs the planner without member processes. */
    @Test
    void threeMembersNeedNoStep() throws IOException {
        List<HasMetadata> objects = new ArrayList<>();
        JsonNode plain = JSON.missingNode();
        for (JsonNode object :
                stored.stream().filter(KubernetesObjectsTest::belongsToPlain).toList()) {
            switch (kind(object)) {
                case "Pod" -> objects.add(JSON.treeToValue(object, Pod.class));
                case "PersistentVolumeClaim" -> objects.add(JSON.treeToValue(object, PersistentVolumeClaim.class));
                case "Ensemble" -> plain = object;
                default -> {}
            }
        }
        var surroundings =
                new Surroundings(objects, Map.of("local", true), Map.of(), "", AccessPolicy.NONE, Instant.now());
        Ensemble before = JSON.treeToValue(plain, Ensemble.class);
        Forecast unchanged = Forecaster.of(before, before, surroundings);
        assertThat(List.<List<?>>of(unchanged.steps(), unchanged.refusals(), unchanged.holds()))
                .allMatch(List::isEmpty);

        Ensemble after = JSON.treeToValue(plain, Ensemble.class);
        after.setSpec(after.getSpec().toBuilder().restartedAt("now").build());
        assertThat(Forecaster.of(before, after, surroundings).steps())
                .flatExtracting(Forecast.Action::stops)
                .as("a requested restart")
                .containsExactlyInAnyOrder("plain-1", "plain-2", "plain-3");
    }

    /** This build's server runs in the stored Pod, on the stored volumes. */
    @Test
    void operatorKeepsThePodTheVolumesAndTheData(@TempDir Path folder) throws Exception {
        List<JsonNode> objects =
                stored.stream().filter(object -> !belongsToPlain(object)).toList();
        Folders.copy(fixture.getPath("claims"), folder.resolve("claims"));
        JSON.writeValue(folder.resolve("objects.json").toFile(), withOwnCrds(objects));
        try (var cluster = LocalCluster.start(folder)) {
            KubernetesClient client = cluster.client();
            for (JsonNode object : objects) {
                if (MODELS.containsKey(kind(object))) {
                    var resource = client.resource(JSON.treeToValue(object, GenericKubernetesResource.class));
                    // A write drops the fields that the CRD lacks.
                    assertKeeps(object, JSON.valueToTree(resource.unlock().update()), "/spec");
                    assertKeeps(object, JSON.valueToTree(resource.unlock().updateStatus()), "/status");
                }
            }
            eventually().until(client.pods().withName(MEMBER)::isReady);

            try (var _ = Operator.start(client, settings(), _ -> {})) {
                KubernetesFixtureWriter.awaitSettled(client, "custom");
                if (has("EnsembleTenant")) {
                    assertTenantAndRolloutContinue(client);
                }
                if (has("EnsembleBackup")) {
                    eventually()
                            .until(
                                    client.resources(EnsembleBackup.class).withName("manual")::require,
                                    backup -> Labels.annotation(backup, Labels.RESULT)
                                            .isPresent());
                }
                if (stored.stream().anyMatch(object -> name(object).equals("restored"))) {
                    eventually()
                            .until(() -> KubernetesFixtureWriter.readyCondition(client, "restored")
                                    .message()
                                    .contains("has ended"));
                }
                KubernetesFixtureWriter.awaitSettled(client, "custom");

                assertNothingIsReplaced(client, objects);
                try (ZooKeeper session = SampleData.connect(KubernetesFixtureWriter.host(client) + ":2181")) {
                    assertThat(SampleData.dump(session, "/sample"))
                            .isEqualTo(Files.readAllLines(fixture.getPath("tree.txt")));
                }
            }
        }
    }

    private static Settings settings() {
        var defaults = Settings.forNamespaces("default");
        return new Settings(
                defaults.namespaces(),
                defaults.lease(),
                defaults.http(),
                defaults.busyPoll(),
                defaults.settledPoll(),
                "quorate/ensemble:newer",
                "quorate/tools:newer",
                defaults.access(),
                defaults.alertLabels());
    }

    /** The Pod loses its status, because the kubelet gives it another address. */
    private static ArrayNode withOwnCrds(List<JsonNode> objects) throws IOException {
        ArrayNode all = JSON.createArrayNode();
        for (String yaml : List.of(
                Ensemble.definitionYaml(),
                EnsembleBackup.definitionYaml(),
                EnsembleRollout.definitionYaml(),
                EnsembleTenant.definitionYaml())) {
            JsonNode definition = new YAMLMapper().readTree(yaml);
            definition.withObject("/metadata").put("resourceVersion", "1").put("uid", name(definition));
            all.add(definition);
        }
        for (JsonNode object : objects) {
            ObjectNode copy = object.deepCopy();
            if (kind(object).equals("Pod")) {
                copy.putObject("status").put("phase", "Pending");
            }
            all.add(copy);
        }
        return all;
    }

    /** The changes of the specs show when this operator has seen them. */
    private static void assertTenantAndRolloutContinue(KubernetesClient client) throws Exception {
        client.resources(EnsembleTenant.class)
                .withName("app")
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"limits\": {\"watches\": 10}}}");
        KubernetesFixtureWriter.awaitTenant(client);
        try (ZooKeeper tenant = KubernetesFixtureWriter.logInAsTenant(client)) {
            assertThat(tenant.getChildren("/", false)).containsExactly("own");
        }
        var rollout = new Rollout(client, "default");
        rollout.change("{\"retries\": {\"default/none\": \"1\"}}");
        rollout.awaitComplete(1);
    }

    private static void assertNothingIsReplaced(KubernetesClient client, List<JsonNode> objects) throws IOException {
        String pod = client.pods().withName(MEMBER).require().getSpec().toString();
        for (JsonNode object : objects) {
            if (kind(object).equals("ConfigMap") && !pod.contains(name(object))) {
                continue; // The operator prunes those that no Pod uses.
            }
            var resource = client.resource(JSON.treeToValue(object, GenericKubernetesResource.class));
            JsonNode now = JSON.valueToTree(resource.require());
            assertThat(now.at("/metadata/deletionTimestamp").isMissingNode())
                    .as("%s stays", name(object))
                    .isTrue();
            assertKeeps(object, now, "/metadata/uid", "/metadata/finalizers");
            switch (kind(object)) {
                case "PersistentVolumeClaim" -> assertKeeps(object, now, "/spec", "/metadata/annotations");
                case "Secret" -> assertKeeps(object, now, "/data");
                case "EnsembleBackup" -> assertKeeps(object, now, "/status");
                case "Ensemble" -> assertKeeps(object, now, "/status/clusterId");
                default -> {}
            }
        }
        assertThat(Stream.of(
                                client.pods(),
                                client.persistentVolumeClaims(),
                                client.batch().v1().jobs())
                        .flatMap(kind -> kind.list().getItems().stream())
                        .map(object -> object.getMetadata().getName()))
                .as("Pods, PVCs and Jobs")
                .isSubsetOf(objects.stream().map(KubernetesObjectsTest::name).toList());
    }

    /** Checks that every value below these JSON pointers is still there. New fields are allowed. */
    private static void assertKeeps(JsonNode before, JsonNode after, String... pointers) {
        for (String pointer : pointers) {
            assertThat(values(pointer, before.at(pointer)))
                    .as("%s %s", kind(before), name(before))
                    .isSubsetOf(values(pointer, after.at(pointer)).toList());
        }
    }

    private static Stream<String> values(String path, JsonNode node) {
        if (node.isObject()) {
            return Stream.concat(
                    Stream.of(path),
                    node.propertyStream().flatMap(field -> values(path + "/" + field.getKey(), field.getValue())));
        } else if (node.isArray()) {
            return IntStream.range(0, node.size()).boxed().flatMap(i -> values(path + "/" + i, node.get(i)));
        }
        return node.isMissingNode() || node.isNull() ? Stream.empty() : Stream.of(path + " = " + node);
    }

    private boolean has(String kind) {
        return stored.stream().anyMatch(object -> kind(object).equals(kind));
    }

    private static boolean belongsToPlain(JsonNode object) {
        return name(object).contains("plain");
    }

    private static String kind(JsonNode object) {
        return object.path("kind").asText();
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }
}
