package dev.quorate.cli.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.admin.DiagnosticsResponse;
import dev.quorate.cli.kube.KubeTarget;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.crds.EnsembleNames;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects an Ensemble's objects, its Events, and the logs of its members and of the operator. It reads plain JSON, so
 * that an invalid spec, or one of a later release, is reported as it is. It reads no Secret and no ConfigMap.
 */
final class KubernetesParts {
    private static final int LOG_LINES = 5000;
    private static final int LOG_BYTES = 4 << 20;
    private static final int TERMINATION_LOG_TAIL_BYTES = 2048;
    private static final int MAX_LISTED_EVENTS = 5000;
    private static final int MAX_OPERATOR_PODS = 10;
    private static final String OPERATOR_LABELS =
            "app.kubernetes.io/name=quorate-operator,app.kubernetes.io/component=operator";

    private final KubeTarget kube;
    private final Parts parts;
    private final Redactor redactor;
    private final String namespace;

    KubernetesParts(KubeTarget kube, Parts parts, Redactor redactor) {
        this.kube = kube;
        this.parts = parts;
        this.redactor = redactor;
        this.namespace = kube.client().getNamespace();
    }

    /** Fails if the Ensemble cannot be read. */
    void start() throws IOException {
        String text =
                kube.client().raw("/apis/quorate.dev/v1alpha1/namespaces/" + namespace + "/ensembles/" + kube.name());
        if (text == null) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "The namespace " + namespace + " has no Ensemble " + kube.name());
        }
        JsonNode ensemble = Redactor.JSON.readTree(text);
        hideFreeValues(ensemble.path("spec"));
        parts.put("kubernetes/ensemble.json", ObjectFilter.filter(ensemble).toString());
        String members = EnsembleNames.memberLabels(kube.name()).entrySet().stream()
                .map(Object::toString)
                .sorted()
                .collect(Collectors.joining(","));
        parts.start("the Pods and their logs", () -> {
            for (JsonNode pod : putList("pods", inNamespace(namespace, "pods") + selecting(members))) {
                startLogs("kubernetes/logs/", pod, EnsembleNames.MEMBER_CONTAINER, UnaryOperator.identity());
            }
        });
        parts.start(
                "the PVCs",
                () -> putList(
                        "pvcs",
                        inNamespace(namespace, "persistentvolumeclaims")
                                + selecting("quorate.dev/ensemble=" + kube.name())));
        parts.start("the Events", this::putEvents);
        parts.start(
                "the operator's Pods and logs",
                () -> putOperator(ensemble.at("/status/operatorLease").asText()));
    }

    /** Conditions, Events and the JVM quote a value that they reject. */
    private void hideFreeValues(JsonNode spec) {
        for (JsonNode option : spec.at("/jvm/options")) {
            if (!DiagnosticsResponse.withoutSecret(option.asText()).equals(option.asText())) {
                redactor.hide(option.asText().replaceFirst("^[^=]*=", ""));
            }
        }
        spec.at("/podTemplate/env")
                .forEach(variable -> redactor.hide(variable.path("value").asText()));
        spec.path("config").properties().stream()
                .filter(setting -> ObjectFilter.isSecretSetting(setting.getKey()))
                .forEach(setting -> redactor.hide(setting.getValue().asText()));
    }

    /** @param lease as NAMESPACE/NAME, or empty. Other namespaces may have the operators of other teams */
    private void putOperator(String lease) throws IOException {
        String home = lease.matches("[a-z0-9-]+/.+") ? lease.substring(0, lease.indexOf('/')) : namespace;
        List<JsonNode> pods = putList(
                "operator-pods",
                inNamespace(home, "pods") + selecting(OPERATOR_LABELS) + "&limit=" + MAX_OPERATOR_PODS);
        if (pods.isEmpty()) {
            parts.miss("the operator's logs", "no Pod in the namespace " + home + " has the labels " + OPERATOR_LABELS);
        }
        var log = new OperatorLog(namespace, kube.name());
        pods.forEach(pod -> startLogs("kubernetes/operator-logs/" + home + "_", pod, "operator", log::select));
    }

    private List<JsonNode> putList(String name, String path) throws IOException {
        List<JsonNode> items =
                Redactor.JSON.readTree(get(path)).path("items").valueStream().toList();
        items.forEach(item -> item.path("status").findValues("terminated").forEach(KubernetesParts::dropCutLine));
        parts.put(
                "kubernetes/" + name + ".json",
                Json.write(items.stream().map(ObjectFilter::filter).toList()));
        return items;
    }

    /** The kubelet may have cut the start of a secret from the first line, and the redactor would miss the rest. */
    private static void dropCutLine(JsonNode terminated) {
        String message = terminated.path("message").asText();
        if (terminated instanceof ObjectNode object
                && message.getBytes(StandardCharsets.UTF_8).length >= TERMINATION_LOG_TAIL_BYTES) {
            object.put("message", message.lines().skip(1).collect(Collectors.joining("\n")));
        }
    }

    private void startLogs(String folder, JsonNode pod, String container, UnaryOperator<String> select) {
        String name = pod.at("/metadata/name").asText();
        String path = inNamespace(pod.at("/metadata/namespace").asText(), "pods/" + name + "/log") + "?container="
                + container + "&tailLines=" + LOG_LINES + "&limitBytes=" + LOG_BYTES;
        parts.start("the log of Pod " + name, () -> parts.put(folder + name + ".log", select.apply(get(path))));
        if (pod.at("/status/containerStatuses")
                .valueStream()
                .anyMatch(status -> status.path("name").asText().equals(container)
                        && status.path("restartCount").asInt() > 0)) {
            parts.start(
                    "the previous log of Pod " + name,
                    () -> parts.put(folder + name + ".previous.log", select.apply(get(path + "&previous=true"))));
        }
    }

    /** Goes by the names, so that it also finds the Events of Pods and PVCs that are gone. */
    private void putEvents() throws IOException {
        JsonNode list = Redactor.JSON.readTree(get(inNamespace(namespace, "events") + "?limit=" + MAX_LISTED_EVENTS));
        Pattern own = Pattern.compile("((data|log)-)?" + Pattern.quote(kube.name()) + "(-[0-9]+(-\\w+)?)?");
        parts.put(
                "kubernetes/events.txt",
                list.path("items")
                        .valueStream()
                        .filter(event -> own.matcher(
                                        event.at("/involvedObject/name").asText())
                                .matches())
                        .map(KubernetesParts::eventLine)
                        .sorted()
                        .collect(Collectors.joining()));
        if (!list.at("/metadata/continue").asText().isEmpty()) {
            parts.miss("some Events", "the namespace has more than " + MAX_LISTED_EVENTS);
        }
    }

    private static String eventLine(JsonNode event) {
        String time = Stream.of("/lastTimestamp", "/eventTime", "/metadata/creationTimestamp")
                .map(event::at)
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .findFirst()
                .orElse("-");
        return time + " " + event.path("type").asText() + " "
                + event.at("/involvedObject/kind").asText() + "/"
                + event.at("/involvedObject/name").asText() + " "
                + event.path("reason").asText() + " (x" + event.path("count").asInt(1) + "): "
                + event.path("message").asText() + "\n";
    }

    private String get(String path) {
        String body = kube.client().raw(path);
        if (body == null) {
            throw new CliException(ExitCode.NOT_FOUND, "Kubernetes responded: not found");
        }
        return body;
    }

    private static String inNamespace(String namespace, String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }

    private static String selecting(String labels) {
        return "?labelSelector=" + URLEncoder.encode(labels, StandardCharsets.UTF_8);
    }
}
