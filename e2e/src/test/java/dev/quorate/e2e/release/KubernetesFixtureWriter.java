package dev.quorate.e2e.release;

import static dev.quorate.e2e.release.Fixtures.JSON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleRolloutSpec;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.e2e.Conditions;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.Rollout;
import dev.quorate.localcluster.apiserver.ApiServer;
import dev.quorate.localcluster.kubelet.Kubelet;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Tether;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.core.ConditionFactory;

/**
 * Writes a fixture for {@link KubernetesObjectsTest}: the objects that a release's operator leaves on the imitation of
 * Kubernetes, and the volumes of the Ensemble {@code custom}. That has replaced its member once, and has a tenant, a
 * rollout and a finished backup. The Ensemble {@code plain} has only defaults. The Ensemble {@code restored} came from
 * that backup, and its second restore has failed.
 */
final class KubernetesFixtureWriter {
    /** The only Pod of the Ensemble {@code custom}. */
    static final String MEMBER = "custom-2";

    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** The kubelet writes these again, or nothing reads them. */
    private static final Set<String> OMITTED = Set.of("Node", "StorageClass", "PersistentVolume", "Event", "Lease");

    private final Release release;
    private final Path work;
    private final KubernetesClient client;

    private KubernetesFixtureWriter(Release release, Path work, KubernetesClient client) {
        this.release = release;
        this.work = work;
        this.client = client;
    }

    static void write(Release release, Path work, FileSystem zip) throws Exception {
        Path objects = work.resolve("objects.json");
        List<String> server = Jvm.command("-Xmx256m", "-cp", release.serverClassPath());
        try (var api = ApiServer.start(objects)) {
            String kubeconfig = """
                    {"apiVersion": "v1", "kind": "Config", "current-context": "test",
                     "clusters": [{"name": "test", "cluster": {"server": "%s"}}],
                     "contexts": [{"name": "test", "context": {"cluster": "test", "namespace": "default"}}]}
                    """.formatted(api.url());
            try (var client = new KubernetesClientBuilder()
                            .withConfig(new ConfigBuilder(Config.fromKubeconfig(kubeconfig))
                                    .withRequestTimeout((int) LIMIT.toMillis())
                                    .build())
                            .build();
                    var kubelet = Kubelet.start(client, work, _ -> server)) {
                var writer = new KubernetesFixtureWriter(release, work, client);
                writer.installCrds();
                try (var _ = writer.startOperator(kubeconfig, kubelet.hostsFile())) {
                    writer.use(zip.getPath("tree.txt"));
                }
            }
        }
        var kept = JSON.createArrayNode();
        for (JsonNode object : Fixtures.json(objects)) {
            String kind = object.required("kind").asText();
            String name = object.at("/metadata/name").asText();
            if (!OMITTED.contains(kind) && !name.endsWith(".quorate.dev")) {
                kept.add(object);
            }
            if (kind.equals("PersistentVolumeClaim") && (name.endsWith(MEMBER) || name.equals("data-restored-2"))) {
                String volume = "claims/" + object.at("/spec/volumeName").asText();
                Files.createDirectories(zip.getPath("claims"));
                Folders.copy(work.resolve(volume), zip.getPath(volume));
            }
        }
        Files.writeString(zip.getPath("objects.json"), kept.toPrettyString());
    }

    /** A release's CRD drops the fields that it lacks. The test must not depend on a certificate that can expire. */
    private static String manifest(String image) {
        return """
            apiVersion: v1
            kind: Secret
            metadata: {name: superuser}
            stringData: {password: secret}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: backups}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: quorate.dev/v1alpha1
            kind: Ensemble
            metadata: {name: custom}
            spec:
              image: '%s'
              replicas: 1
              resources: {requests: {cpu: 100m}, limits: {memory: 768Mi}}
              storage: {size: 2Gi, className: local, log: {size: 1Gi}}
              config: {maxClientCnxns: '100', tickTime: '2500'}
              jvm: {heapPercent: 50, options: [-Xss512k]}
              podTemplate: {labels: {team: a}, env: [{name: TZ, value: UTC}], tolerations: [{operator: Exists}]}
              commonLabels: {cost-center: b}
              commonAnnotations: {owner: c}
              auth: {superUserSecret: superuser}
              tls: {clients: Optional, admin: Disabled, certificateValidityDays: 3650, caValidityDays: 7300}
              networkPolicy: {}
              services: {client: {annotations: {purpose: d}}}
              tenants: {namespaces: [default]}
              backup: {schedule: 0 3 * * *, destination: {pvc: {claimName: backups}}}
            """.formatted(image);
    }

    /** The imitation has no Jobs and CronJobs, so a CRD makes it store them. */
    private static String batchCrd(String kind) {
        return """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: %2$s.batch}
            spec:
              group: batch
              scope: Namespaced
              names: {kind: %1$s, plural: %2$s}
              versions:
                - name: v1
                  served: true
                  storage: true
                  subresources: {status: {}}
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """.formatted(kind, kind.toLowerCase(Locale.ROOT) + "s");
    }

    private void installCrds() throws IOException {
        for (String kind : List.of("Job", "CronJob")) {
            client.resource(batchCrd(kind)).create();
        }
        try (var files =
                Files.newDirectoryStream(release.folder().resolve("quorate-operator/files"), "*.quorate.dev.yaml")) {
            for (Path file : files) {
                client.resource(Files.readString(file)).create();
            }
        }
    }

    private ChildProcess startOperator(String kubeconfig, Path hosts) throws Exception {
        var tether = Tether.class.getProtectionDomain().getCodeSource().getLocation();
        var command = new ProcessBuilder(Jvm.command(
                "-Duser.home=" + work,
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                release.classPath("operator") + File.pathSeparator + Path.of(tether.toURI()),
                Tether.class.getName(),
                "dev.quorate.operator.Main"));
        command.environment().clear();
        command.environment()
                .putAll(Map.of(
                        "KUBECONFIG",
                        Files.writeString(work.resolve("kubeconfig"), kubeconfig)
                                .toString(),
                        "QUORATE_HTTP",
                        "127.0.0.1:0",
                        "QUORATE_TOOLS_IMAGE",
                        "quorate/tools:" + release.version()));
        return new ChildProcess(command, work.resolve("operator.log"));
    }

    private void use(Path tree) throws Exception {
        String image = "quorate/ensemble:" + release.version();
        client.resourceList(manifest(image))
                .items()
                .forEach(object -> client.resource(object).create());
        awaitSettled(client, "custom");
        var custom = client.resources(Ensemble.class).withName("custom");
        custom.patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\": {\"annotations\": {\"quorate.dev/replace\": \"1\"}}}");
        eventually().until(() -> client.pods().withName("custom-1").get() == null);
        awaitSettled(client, "custom");

        try (ZooKeeper zooKeeper = SampleData.connect(host(client) + ":2181")) {
            SampleData.write(zooKeeper, "/sample");
        }
        try (ZooKeeper zooKeeper = SampleData.connect(host(client) + ":2181")) {
            Files.write(tree, SampleData.dump(zooKeeper, "/sample"));
        }
        addTenant();
        var rollout = new Rollout(client, "default");
        rollout.create(EnsembleRolloutSpec.of(image));
        rollout.add("custom", "any");
        rollout.awaitComplete(1);
        backUp();
        awaitSettled(client, "custom");
        client.resource("""
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: plain}
                spec: {image: '%s'}
                """.formatted(image)).create();
        awaitSettled(client, "plain");
        restoreTwice(image);
    }

    private void restoreTwice(String image) throws Exception {
        client.resource("""
        apiVersion: quorate.dev/v1alpha1
        kind: Ensemble
        metadata: {name: restored}
        spec: {image: '%s', replicas: 1, tls: {admin: Disabled, certificateValidityDays: 3650, caValidityDays: 7300}}
        """.formatted(image)).create();
        awaitSettled(client, "restored");

        Job job = requestRestore("manual.qbk");
        // Any Pod that mounts the PVC gets it a volume.
        var consumer = client.resource(new PodBuilder()
                .withNewMetadata()
                .withName("consumer")
                .endMetadata()
                .withSpec(job.getSpec().getTemplate().getSpec())
                .build());
        consumer.create();
        String volume = eventually()
                .until(
                        () -> client.persistentVolumeClaims()
                                .withName("data-restored-2")
                                .require()
                                .getSpec()
                                .getVolumeName(),
                        Objects::nonNull);
        consumer.withGracePeriod(0).delete();
        DataAndBackupsTest.runOf(
                release,
                job.getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs().stream()
                        // The Job has this choice as a variable.
                        .map(argument -> argument.replaceFirst("^--result-file.*", "--tenant-credentials=drop-issued"))
                        .map(argument -> argument.replace("/backups", work.toString())
                                .replace("=/data", "=" + work.resolve("claims/" + volume)))
                        .toArray());
        finish(job, "Complete");
        eventually()
                .until(() -> Labels.annotation(
                                client.resources(Ensemble.class)
                                        .withName("restored")
                                        .require(),
                                Labels.EPOCH)
                        .isPresent());
        awaitSettled(client, "restored");

        finish(requestRestore("missing.qbk"), "Failed");
        eventually().until(() -> readyCondition(client, "restored").reason().equals("RestoreFailed"));
    }

    private Job requestRestore(String file) {
        var ensemble = client.resources(Ensemble.class).withName("restored");
        ensemble.patch(PatchContext.of(PatchType.JSON_MERGE), """
        {"spec": {"restore": {"replacesClusterId": "%s",
          "fromBackup": {"file": "%s", "source": {"pvc": {"claimName": "backups"}}}}}}
        """.formatted(
                        ensemble.require().getStatus().clusterId(), file));
        return eventually()
                .until(
                        client.batch().v1().jobs().withName("restored-restore")::get,
                        job -> job != null
                                && job.toString().contains(file)
                                && !Boolean.TRUE.equals(job.getSpec().getSuspend()));
    }

    private void finish(Job job, String condition) {
        client.batch()
                .v1()
                .jobs()
                .withName(job.getMetadata().getName())
                .editStatus(running -> new JobBuilder(running)
                        .withNewStatus()
                        .addNewCondition()
                        .withType(condition)
                        .withStatus("True")
                        .withMessage(condition)
                        .endCondition()
                        .endStatus()
                        .build());
    }

    static Condition readyCondition(KubernetesClient client, String name) {
        return Conditions.get(
                client.resources(Ensemble.class).withName(name).require().getStatus(), "Ready");
    }

    private void addTenant() throws Exception {
        client.resource("""
                apiVersion: quorate.dev/v1alpha1
                kind: EnsembleTenant
                metadata: {name: app}
                spec: {ensemble: default/custom, deletionPolicy: Delete, limits: {znodes: 100}}
                """).create();
        awaitTenant(client);
        try (ZooKeeper tenant = logInAsTenant(client)) {
            SampleData.create(tenant, "/own", CreateMode.PERSISTENT);
        }
    }

    /** Plays the Job controller. The result is that of the release's tool. */
    private void backUp() throws Exception {
        client.resource("""
                apiVersion: quorate.dev/v1alpha1
                kind: EnsembleBackup
                metadata: {name: manual}
                spec: {ensemble: custom}
                """).create();
        var job = eventually().until(client.batch().v1().jobs().withName("manual")::get, Objects::nonNull);
        Path token =
                Files.writeString(work.resolve("token"), secret(client, "custom-credentials", Credentials.ADMIN_TOKEN));
        String result = DataAndBackupsTest.runOf(
                release,
                "backup",
                work.resolve("manual.qbk"),
                "--endpoints=" + host(client) + ":8080",
                "--token-file=" + token,
                "-o",
                "json");
        var pod = client.resource(new PodBuilder()
                        .withNewMetadata()
                        .withName("manual")
                        .addToLabels(
                                "batch.kubernetes.io/controller-uid",
                                job.getMetadata().getUid())
                        .endMetadata()
                        .withNewSpecLike(job.getSpec().getTemplate().getSpec())
                        .withSchedulerName("none")
                        .endSpec()
                        .build())
                .create();
        ObjectNode status = JSON.createObjectNode();
        status.putObject("status")
                .put("phase", "Succeeded")
                .putArray("containerStatuses")
                .addObject()
                .put("name", "backup")
                .putObject("state")
                .putObject("terminated")
                .put("exitCode", 0)
                .put("message", result.substring(result.indexOf('{')).replace(work.toString(), "/backups"));
        client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), status.toString());
        finish(job, "Complete");
        eventually()
                .until(
                        client.resources(EnsembleBackup.class).withName("manual")::require,
                        backup ->
                                backup.getStatus() != null && backup.getStatus().file() != null);
        client.resource(pod).withGracePeriod(0).delete();
    }

    /** Changes a field that affects no member, and waits until the operator has seen it and has nothing to do. */
    static void awaitSettled(KubernetesClient client, String name) {
        var ensemble = client.resources(Ensemble.class).withName(name);
        long generation = ensemble.patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"spec\": {\"readyTimeoutSeconds\": "
                                + (ensemble.require().getSpec().readyTimeoutSeconds() + 1) + "}}")
                .getMetadata()
                .getGeneration();
        eventually()
                .until(
                        () -> ensemble.require().getStatus(),
                        status -> Conditions.isReady(status)
                                && status.observedGeneration() == generation
                                && Conditions.get(status, "Progressing").status() == Condition.Status.False);
    }

    static void awaitTenant(KubernetesClient client) {
        eventually()
                .until(
                        client.resources(EnsembleTenant.class).withName("app")::require,
                        tenant -> tenant.getStatus() != null
                                && tenant.getStatus().conditions().stream()
                                        .anyMatch(condition -> condition.type().equals("Ready")
                                                && condition.status() == Condition.Status.True
                                                && tenant.getMetadata()
                                                        .getGeneration()
                                                        .equals(condition.observedGeneration())));
    }

    /** Opens a session in the tenant's subtree, with the credentials in its Secret. */
    static ZooKeeper logInAsTenant(KubernetesClient client) throws IOException {
        var session = new ZooKeeper(
                host(client) + ":2181" + secret(client, "app-tenant", "path"), SampleData.SESSION_TIMEOUT_MS, _ -> {});
        String login = secret(client, "app-tenant", "username") + ":" + secret(client, "app-tenant", "password");
        session.addAuthInfo("digest", login.getBytes(UTF_8));
        return session;
    }

    static String host(KubernetesClient client) {
        return client.pods().withName(MEMBER).require().getStatus().getPodIP();
    }

    static ConditionFactory eventually() {
        return await().atMost(LIMIT).pollInterval(Duration.ofMillis(250));
    }

    private static String secret(KubernetesClient client, String name, String key) {
        return new String(
                Base64.getDecoder()
                        .decode(client.secrets()
                                .withName(name)
                                .require()
                                .getData()
                                .get(key)),
                UTF_8);
    }
}
