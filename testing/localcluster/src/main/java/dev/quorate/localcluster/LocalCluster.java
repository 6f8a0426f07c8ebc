package dev.quorate.localcluster;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.localcluster.apiserver.ApiServer;
import dev.quorate.localcluster.kubelet.Kubelet;
import dev.quorate.operator.Settings;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An imitation of Kubernetes: API server, kubelet and operator run in this JVM, and members are child processes. */
public final class LocalCluster implements Cluster {
    private static final String NAMESPACE = "default";
    private static final int CLIENT_PORT = 2181;
    private static final int ADMIN_PORT = 8080;
    /** The kubelet and the scenarios handle failed calls themselves. */
    private static final int OWN_RETRIES = 3;
    /** fabric8 backs off to 32 times this, and a test's watches must resume soon after an outage of the API server. */
    private static final int WATCH_RECONNECT_MS = 100;

    /** The first write of a kind compiles its CEL rules. On a busy machine, a retry would find its own object. */
    private static final int REQUEST_TIMEOUT_MS = 120_000;

    private static final int OPERATORS_RETRIES = Config.DEFAULT_REQUEST_RETRY_BACKOFFLIMIT;

    /** As the operator's. It includes a TLS handshake. */
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(2);

    /** By the CAs that they trust, which are empty for plain HTTP. */
    private final Map<String, HttpClient> adminClients = new ConcurrentHashMap<>();

    private final ApiServer api;
    private final KubernetesClient client;
    private final Kubelet kubelet;
    private final LocalImages images;
    private List<String> watched = List.of(NAMESPACE);
    private @Nullable RunningOperator operator;
    private @Nullable RunningOperator secondOperator;

    private LocalCluster(ApiServer api, KubernetesClient client, Kubelet kubelet, LocalImages images) {
        this.images = images;
        this.api = api;
        this.client = client;
        this.kubelet = kubelet;
    }

    /**
     * Starts the API server and the kubelet, and installs the CRDs. The operator is started separately.
     *
     * @param folder holds all objects and volumes; a later cluster on the same folder continues with them
     */
    public static LocalCluster start(Path folder) throws IOException {
        var api = ApiServer.start(Files.createDirectories(folder).resolve("objects.json"));
        var client = newClient(config(api, OWN_RETRIES)
                .withWatchReconnectInterval(WATCH_RECONNECT_MS)
                .withRequestTimeout(REQUEST_TIMEOUT_MS));
        for (String definition :
                List.of(Ensemble.definitionYaml(), EnsembleRollout.definitionYaml(), EnsembleTenant.definitionYaml())) {
            client.resource(Serialization.unmarshal(definition, CustomResourceDefinition.class))
                    .createOr(existing -> existing.update());
        }
        var images = new LocalImages();
        return new LocalCluster(api, client, Kubelet.start(client, folder, images), images);
    }

    private KubernetesClient newOperatorClient() {
        return newClient(config(api, OPERATORS_RETRIES));
    }

    private static KubernetesClient newClient(ConfigBuilder config) {
        return new KubernetesClientBuilder().withConfig(config.build()).build();
    }

    private static ConfigBuilder config(ApiServer api, int retries) {
        return new ConfigBuilder()
                .withAutoConfigure(false)
                .withMasterUrl(api.url())
                .withNamespace(NAMESPACE)
                .withRequestRetryBackoffLimit(retries);
    }

    @Override
    public KubernetesClient client() {
        return client;
    }

    @Override
    public String namespace() {
        return NAMESPACE;
    }

    @Override
    public String image() {
        return "quorate/ensemble:local";
    }

    @Override
    public String imageWithJvmOption(String tag, String option) {
        return images.withJvmOption(tag, option);
    }

    @Override
    public void killProcess(String pod) {
        kubelet.killProcess(NAMESPACE, pod);
    }

    @Override
    public String connectString(List<String> pods) {
        return pods.stream().map(pod -> address(pod) + ":" + CLIENT_PORT).collect(Collectors.joining(","));
    }

    /** Returns the cluster's DNS, as a file for {@code -Djdk.net.hosts.file}. */
    public Path hostsFile() {
        return kubelet.hostsFile();
    }

    @Override
    public String adminGet(String pod, String path) {
        Pod member = withAddress(pod);
        String scheme =
                member.getMetadata().getAnnotations().getOrDefault(EnsembleNames.ADMIN_SCHEME_ANNOTATION, "http");
        var uri = URI.create(scheme + "://" + member.getStatus().getPodIP() + ":" + ADMIN_PORT + path);
        String ensemble = member.getMetadata().getLabels().getOrDefault(Labels.ENSEMBLE, "");
        String authorities = scheme.equals("https") ? memberCa(ensemble).orElse("") : "";
        HttpClient http = adminClients.computeIfAbsent(authorities, _ -> {
            var builder = HttpClient.newBuilder().connectTimeout(ADMIN_TIMEOUT);
            return (authorities.isEmpty() ? builder : builder.sslContext(adminTls(ensemble))).build();
        });
        try {
            return http.send(HttpRequest.newBuilder(uri).timeout(ADMIN_TIMEOUT).build(), BodyHandlers.ofString())
                    .body();
        } catch (IOException unanswered) {
            throw new UncheckedIOException(unanswered);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    @Override
    public void startOperator() {
        startOperator(watched.toArray(String[]::new));
    }

    @Override
    public String createNamespace(String suffix) {
        String name = NAMESPACE + "-" + suffix;
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .build())
                .create();
        return name;
    }

    @Override
    public void startOperatorAlsoFor(List<String> namespaces) {
        watched = Stream.concat(Stream.of(NAMESPACE), namespaces.stream()).toList();
        startOperator();
    }

    /** Starts an operator that gives this build's server to an Ensemble without an image, as the chart's does. */
    public void startOperatorWithDefaultImage() {
        operator = RunningOperator.start(
                newOperatorClient(), Settings.forNamespaces(NAMESPACE).withServerImage(image()));
    }

    /** Starts an operator for these namespaces, which must exist. */
    public void startOperator(String... namespaces) {
        operator = RunningOperator.start(newOperatorClient(), Settings.forNamespaces(namespaces));
    }

    @Override
    public void stopOperator() {
        if (operator != null) {
            operator.crash();
            operator = null;
        }
    }

    @Override
    public void replaceOperator() {
        stopOperator();
        startOperator();
    }

    @Override
    public void reinstallOperator() {
        replaceOperator();
    }

    @Override
    public void upgradeOperator() {
        stopOperator();
        var before = Settings.forNamespaces(NAMESPACE);
        operator = RunningOperator.start(
                newOperatorClient(),
                new Settings(
                        before.namespaces(),
                        before.lease(),
                        before.http(),
                        before.busyPoll().plusMillis(1),
                        before.settledPoll()));
    }

    @Override
    public void startOlderOperator(String version) {
        throw new UnsupportedOperationException("Only this build is on the class path");
    }

    @Override
    public void startSecondOperator() {
        secondOperator = RunningOperator.start(newOperatorClient(), Settings.forNamespaces(NAMESPACE));
    }

    @Override
    public void stopSecondOperator() {
        if (secondOperator != null) {
            secondOperator.crash();
            secondOperator = null;
        }
    }

    @Override
    public void cutOffApi(Duration outage) throws InterruptedException {
        api.unreachable();
        try {
            Thread.sleep(outage);
        } finally {
            api.open();
        }
    }

    /** Names are resolved from a hosts file. */
    @Override
    public boolean setDnsCache(Duration ttl) {
        return false;
    }

    /** Every PVC gets a volume anyway. */
    @Override
    public void offerVolumes(String storageClass) {}

    /** There is one node, which is this machine. */
    @Override
    public List<String> spareNodes() {
        return List.of();
    }

    @Override
    public void freeze(String node) {
        throw notSpare(node);
    }

    @Override
    public void thaw(String node) {
        throw notSpare(node);
    }

    @Override
    public void cutOff(String node) {
        throw notSpare(node);
    }

    @Override
    public void reconnect(String node) {
        throw notSpare(node);
    }

    @Override
    public void switchOff(String node) {
        throw notSpare(node);
    }

    @Override
    public void switchOn(String node) {
        throw notSpare(node);
    }

    private static IllegalArgumentException notSpare(String node) {
        return new IllegalArgumentException("not a spare node: " + node);
    }

    @Override
    public void close() {
        stopSecondOperator();
        stopOperator();
        kubelet.close();
        client.close();
        api.close();
        adminClients.values().forEach(HttpClient::shutdownNow);
    }

    private String address(String pod) {
        return withAddress(pod).getStatus().getPodIP();
    }

    private Pod withAddress(String pod) {
        var current = client.pods().inNamespace(NAMESPACE).withName(pod).get();
        if (current == null || current.getStatus().getPodIP() == null) {
            throw new IllegalStateException("Pod " + pod + " has no address yet");
        }
        return current;
    }
}
