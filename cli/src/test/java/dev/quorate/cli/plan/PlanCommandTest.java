package dev.quorate.cli.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code plan} against an API server whose dry run returns what it was sent. PlanTest has a real one. */
class PlanCommandTest {
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /** By the method and the last segment of the path. */
    private final Map<String, Reply> replies = new ConcurrentHashMap<>();

    private final Cli plugin;

    /** @param code 0 for no response at all */
    private record Reply(int code, String json) {
        static Reply error(int code, String message) {
            return new Reply(
                    code,
                    "{'apiVersion': 'v1', 'kind': 'Status', 'code': %d, 'message': '%s'}".formatted(code, message));
        }
    }

    PlanCommandTest(@TempDir Path folder) throws IOException {
        replies.put("GET zk", Reply.error(404, "not found"));
        server.createContext("/", this::respond);
        server.start();
        Path kubeconfig = Files.writeString(
                folder.resolve("config"), """
                current-context: c
                clusters: [{name: c, cluster: {server: "http://127.0.0.1:%d"}}]
                contexts: [{name: c, context: {cluster: c, namespace: shop}}]
                """.formatted(server.getAddress().getPort()));
        plugin = new Cli().asPlugin().env("KUBECONFIG", kubeconfig.toString());
    }

    private void respond(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
        Reply reply = replies.getOrDefault(
                exchange.getRequestMethod() + " "
                        + exchange.getRequestURI().getPath().replaceAll(".*/", ""),
                new Reply(200, body.isEmpty() ? "{'items': []}" : body));
        if (reply.code() != 0) {
            exchange.sendResponseHeaders(reply.code(), 0);
            exchange.getResponseBody().write(reply.json().replace('\'', '"').getBytes(UTF_8));
            exchange.close();
        }
    }

    @AfterEach
    void onlyReadsAndDryRuns() {
        server.stop(0);
        assertThat(requests)
                .allMatch(each -> each.startsWith("GET ") || each.contains("dryRun=All"))
                .noneMatch(each -> each.contains("secrets"));
    }

    private static String ensemble(String namespace, String spec) {
        return "{'apiVersion': 'quorate.dev/v1alpha1', 'kind': 'Ensemble', 'metadata': {'name': 'zk', 'namespace': '%s'}, 'spec': {%s}}"
                .formatted(namespace, spec);
    }

    private Cli.Run plan(String manifests, String options, ExitCode expected) {
        return plugin.input(manifests.getBytes(UTF_8))
                .start(("plan -f - " + options).split(" "))
                .exits(expected);
    }

    @Test
    void newEnsembleListsItsObjectsAndRequests() {
        assertThat(plan(ensemble("", "tls: {issuerRef: {name: ca}}"), "", ExitCode.OK)
                        .out())
                .startsWith("Ensemble shop/zk: new")
                .contains(
                        "No operator of the chart watches",
                        "Pod/zk-3",
                        "Certificate/zk-issued-cert",
                        "300m CPU, 3.0 GiB of memory");
    }

    @Test
    void namespaceOfTheManifestGoesFirstAndTheWorstVerdictCounts() {
        String two = ensemble("own", "jvm: {options: [x]}") + "\n---\n" + ensemble("", "");
        JsonNode result = plan(two, "-n given -o json --detailed-exit-code", ExitCode.PLAN_REFUSED)
                .json();
        assertThat(result.findValuesAsText("namespace")).containsExactly("own", "given");
        assertThat(result.path("ensembles").findValuesAsText("verdict")).containsExactly("Refused", "Live");
        assertThat(plan(two, "-n own", ExitCode.USAGE).err()).contains("own/zk twice");
        assertThat(plan("kind: Service", "--detailed-exit-code", ExitCode.OK).out())
                .contains("no Ensemble");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "json"})
    void printsNoSecret(String format) {
        String spec =
                "'podTemplate': {'env': [{'name': 'A', 'value': 'hunter'}, {'name': 'PIN', 'value': 471108}], 'annotations': {'name': 'hunter'}},"
                        + " 'jvm': {'options': ['-Dkey=hunter']}";
        replies.put("GET zk", new Reply(200, ensemble("shop", spec)));
        String changed = spec.replace("hunter", "hunter2").replace("-Dkey=", "");
        assertThat(plan(ensemble("", changed), "-o " + format, ExitCode.OK).out())
                .contains("spec.podTemplate.env", "is not a JVM option")
                .doesNotContain("hunter", "471108");
    }

    @Test
    void warnsOfAnOperatorOfAnotherRelease() {
        replies.put("GET deployments", new Reply(200, """
                {'items': [{'metadata': {'namespace': 'ops'}, 'spec': {'template': {'spec': {'containers': [
                  {'image': 'example.com:5000/operator:9.1.0', 'env': [{'name': 'QUORATE_NAMESPACES', 'value': 'a,shop'}]}]}}}}]}"""));
        assertThat(plan(ensemble("", "future: 1"), "", ExitCode.OK).out())
                .contains("release is 9.1.0", "ignores spec.future");
    }

    @Test
    void warnsOnceOfAPolicyThatDeletesData() {
        String deleting = ensemble("shop", "'storage': {'claimPolicy': 'Delete'}");
        replies.put("GET zk", new Reply(200, ensemble("shop", "")));
        assertThat(plan(deleting, "--detailed-exit-code", ExitCode.PLAN_LIVE).out())
                .contains("also deletes its data");
        replies.put("GET zk", new Reply(200, deleting));
        assertThat(plan(deleting, "", ExitCode.OK).out()).doesNotContain("also deletes its data");
    }

    @Test
    void newEnsembleHasNoClientsToShutOut() {
        assertThat(plan(ensemble("", "replicas: 2, networkPolicy: {}"), "--detailed-exit-code", ExitCode.PLAN_LIVE)
                        .out())
                .contains("admits no client", "Afterwards:\n  The ensemble tolerates 0 failed voters");
    }

    @Test
    void folderIsReadWithoutItsSubfolders(@TempDir Path folder) throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("sub")).resolve("c.yaml"), ensemble("c", ""));
        Files.writeString(folder.resolve("d.yaml.orig"), ensemble("d", ""));
        Files.writeString(folder.resolve("empty.yaml"), "# switched off");
        Files.writeString(folder.resolve("kustomization.yaml"), "kind: Kustomization");
        assertThat(plugin.fails(ExitCode.USAGE, "plan", "-f", folder.toString()))
                .contains("no Kubernetes manifest");

        Files.writeString(folder.resolve("b.json"), ensemble("b", ""));
        Files.writeString(folder.resolve("a.yml"), ensemble("a", ""));
        JsonNode result =
                plugin.ok("plan", "-f", folder.toString(), "-o", "json").json();
        assertThat(result.findValuesAsText("namespace")).containsExactly("a", "b");
        assertThat(result.path("notChecked").toString()).contains("/sub", "empty.yaml", "kustomization.yaml");
    }

    @Test
    void namesTheQuorateObjectsThatItDoesNotCheck() {
        String manifests = """
                {apiVersion: quorate.dev/v1alpha1, kind: EnsembleTenant, metadata: {name: kafka, namespace: a}}
                ---
                {apiVersion: quorate.dev/v1alpha1, kind: Ensembel, metadata: {name: zk}}
                ---
                {apiVersion: quorate.dev/v1alpha1, kind: EnsembleBackup, metadata: {name: ${NAME}}}
                ---
                {kind: HelmRelease, metadata: {name: q}, spec: {chart: {spec: {chart: quorate-operator}}}}
                ---
                {kind: Application, metadata: {name: zk}, spec: {source: {chart: quorate-ensemble}}}
                ---
                {apiVersion: v1, kind: Service, metadata: {name: other, labels: {quorate.dev/ensemble: zk}}}
                """;
        assertThat(plan(manifests, "--detailed-exit-code", ExitCode.OK).out())
                .contains("not checked:", "EnsembleTenant a/kafka", "Ensembel zk", "at line 5", "HelmRelease q")
                .contains("Application zk")
                .doesNotContain("other");
    }

    @Test
    void firstInstallOfTheChartNeedsNoCrd() {
        replies.put("POST ensembles", Reply.error(404, "the server could not find the requested resource"));
        String hook =
                "{kind: Pod, spec: {containers: [{command: [dev.quorate.operator.EnsembleInstaller], args: [\"%s\"]}]}}"
                        .formatted(ensemble("shop", ""));
        assertThat(plan(hook, "--detailed-exit-code", ExitCode.PLAN_LIVE).out())
                .contains("shop/zk: new", "has not installed the CRD");
    }

    private static String rollout(String spec) {
        return ensemble("ops", spec).replace("Ensemble", "EnsembleRollout").replace("zk", "main");
    }

    private void storeRollout(String rollout) {
        String follower =
                ensemble("shop", "'rolloutName': 'main'").replace("'spec'", "'status': {'image': 'i:1'}, 'spec'");
        replies.put("GET ensembles", new Reply(200, "{'items': [" + follower + "]}"));
        replies.put("GET ensemblerollouts", new Reply(200, "{'items': [" + rollout + "]}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image: i:1                                       | OK              | ops/main: no change
            image: i:1, deadlineSeconds: 60                  | PLAN_LIVE       | would take image i:1: 0
            image: i:2                                       | PLAN_DISRUPTIVE | would take image i:2: 1
            image: i:2, waves: 3                             | PLAN_REFUSED    | waves
            image: i:2, waves: [{name: a, maxConcurrent: 0}] | PLAN_REFUSED    | maxConcurrent
            """)
    void previewsARollout(String spec, ExitCode expected, String text) {
        storeRollout(rollout("'image': 'i:1', 'approvals': {'production': 'i:1'}"));
        assertThat(plan(rollout(spec), "--detailed-exit-code", expected).out()).contains(text);
    }

    @ParameterizedTest
    @CsvSource({"kustomize-controller, PLAN_DISRUPTIVE", "kubectl-patch, PLAN_DISRUPTIVE", "quorate, OK"})
    void omittedPauseResumesARolloutIfFluxRemovesIt(String pausedBy, ExitCode expected) {
        String both = "'f:image': {}, 'f:paused': {}";
        String managers = pausedBy.equals("kustomize-controller")
                ? manager(pausedBy, both)
                : manager("kustomize-controller", "'f:image': {}") + "," + manager(pausedBy, "'f:paused': {}");
        storeRollout(rollout("'image': 'i:2', 'paused': true")
                .replace("'name'", "'managedFields': [" + managers + "], 'name'"));
        assertThat(plan(rollout("image: 'i:2'"), "-o json --detailed-exit-code", expected)
                        .json()
                        .at("/rollouts/0/preview/paused")
                        .asBoolean())
                .isEqualTo(expected == ExitCode.OK);
    }

    @ParameterizedTest
    @CsvSource({"ensembles, i:1, OK", "ensembles, i:2, PLAN_DISRUPTIVE", "ensemblerollouts, i:1, PLAN_DISRUPTIVE"})
    void rolloutWithoutAPreviewPassesOnlyIfItIsUnchanged(String forbidden, String image, ExitCode expected) {
        storeRollout(rollout("'image': 'i:1'"));
        replies.put("GET " + forbidden, Reply.error(403, "no"));
        assertThat(plan(rollout("image: " + image), "--detailed-exit-code", expected)
                        .out())
                .contains("cannot list");
    }

    private static String manager(String name, String specFields) {
        return "{'manager': '%s', 'operation': '%s', 'fieldsV1': {'f:spec': {%s}}}"
                .formatted(name, name.endsWith("controller") ? "Apply" : "Update", specFields);
    }

    @ParameterizedTest
    @CsvSource({
        "kustomize-controller, Override, true",
        "kustomize-controller, Merge, false",
        "argocd-controller, Override, false"
    })
    void fluxRemovesWhatKubectlHasSet(String tool, String policy, boolean removes) {
        String managers = String.join(
                ",",
                manager(tool, "'f:maxVoters': {}"),
                manager("kubectl-patch", "'f:maxVoters': {}, 'f:config': {'.': {}, 'f:snapCount': {}}"),
                manager("quorate", "'f:config': {'f:tickTime': {}}"),
                manager("kubectl", "'f:replicas': {}").replace("'operation'", "'subresource': 'scale', 'operation'"));
        var stored = new Reply(
                200,
                ensemble("shop", "'maxVoters': 3, 'replicas': 5, 'config': {'snapCount': '500', 'tickTime': '900'}")
                        .replace(
                                "'name'",
                                "'annotations': {'kustomize.toolkit.fluxcd.io/ssa': '%s'}, 'managedFields': [%s], 'name'"
                                        .formatted(policy, managers)));
        replies.put("GET zk", stored);
        replies.put("PATCH zk", stored);
        assertThat(plan(ensemble("", "maxVoters: 3"), "-o json", ExitCode.OK)
                        .json()
                        .findValuesAsText("path"))
                .isEqualTo(removes ? List.of("spec.config.snapCount") : List.of());
    }

    @Test
    void saysWhatItMayNotRead() {
        replies.put("GET deployments", Reply.error(403, "no"));
        replies.put("GET storageclasses", Reply.error(403, "no"));
        assertThat(plan(ensemble("", ""), "", ExitCode.OK).out())
                .contains("The operator's release and restrictions", "may not list StorageClasses");
    }

    @ParameterizedTest
    @CsvSource({
        "POST ensembles, 403, User ci cannot create resource, DENIED",
        "POST ensembles, 403, admission webhook denied the request, PLAN_REFUSED",
        "POST ensembles, 404, the server could not find the requested resource, NOT_FOUND",
        "POST ensembles, 500, failed calling webhook, FAILED",
        "POST ensembles, 0, '', UNREACHABLE",
        "GET pods, 403, User ci cannot list resource, DENIED",
        "GET pods, 429, too many requests, FAILED"
    })
    void onlyAJudgmentOfTheManifestIsARefusal(String request, int code, String message, ExitCode expected) {
        replies.put(request, Reply.error(code, message));
        plan(ensemble("", ""), "--detailed-exit-code --timeout " + (code == 0 ? "300ms" : "1m"), expected);
    }
}
