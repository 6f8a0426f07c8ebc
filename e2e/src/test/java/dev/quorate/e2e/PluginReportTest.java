package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.localcluster.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code kubectl quorate report} on the objects that the operator writes. The local cluster has no logs and no
 * port-forwards, so the report must say that these are missing; {@link KubectlPluginTest} covers them.
 */
@Tag("full")
class PluginReportTest {
    @Test
    void reportHasTheOperatorsObjectsAndNoSecret(@TempDir Path folder) throws IOException {
        Path archive = folder.resolve("report.zip");
        var secrets = new ArrayList<>(List.of("PLANTED"));
        try (var cluster = LocalCluster.start(folder.resolve("cluster"))) {
            cluster.startOperator();
            var client = cluster.client();
            client.resource("""
                    apiVersion: quorate.dev/v1alpha1
                    kind: Ensemble
                    metadata: {name: zk, annotations: {kubectl.kubernetes.io/last-applied-configuration: PLANTED}}
                    spec:
                      replicas: 1
                      image: "%s"
                      storage: {size: 1Gi}
                      jvm: {options: [-Dvault.role=PLANTED]}
                      commonAnnotations: {note: PLANTED}
                      podTemplate: {env: [{name: VAULT, value: PLANTED}]}
                    """.formatted(cluster.image())).create();
            await().atMost(Duration.ofMinutes(4))
                    .until(() -> client.pods().withName("zk-1").isReady()
                            && !client.v1().events().list().getItems().isEmpty());
            for (String value : client.secrets()
                    .withName(EnsembleNames.credentialsSecret("zk"))
                    .require()
                    .getData()
                    .values()) {
                secrets.addAll(
                        List.of(value, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8).strip()));
            }
            Path kubeconfig = Files.writeString(folder.resolve("kubeconfig"), """
                    current-context: test
                    clusters: [{name: test, cluster: {server: "%s"}}]
                    contexts: [{name: test, context: {cluster: test, user: test}}]
                    users: [{name: test, user: {}}]
                    """.formatted(client.getMasterUrl()));

            CliRun.ofPlugin("report", "zk", archive, "--kubeconfig=" + kubeconfig)
                    .assertExit(ExitCode.OK);
        }

        Map<String, String> files = read(archive);
        assertThat(String.join("", files.values())).doesNotContain(secrets);
        assertThat(files.get("kubernetes/ensemble.json")).contains("-Dvault.role=(omitted)", "conditions");
        assertThat(files.get("kubernetes/pods.json")).contains("zk-1", "JAVA_TOOL_OPTIONS");
        assertThat(files.get("kubernetes/pvcs.json")).contains("data-zk-1", "1Gi");
        assertThat(files.get("kubernetes/events.txt")).contains("Ensemble/zk");
        assertThat(files.get("README.txt")).contains("the log of Pod zk-1: ", "the operator's logs: ");
    }

    static Map<String, String> read(Path archive) throws IOException {
        var files = new TreeMap<String, String>();
        try (var zip = new ZipFile(archive.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                files.put(
                        entry.getName().replace("quorate-report/", ""),
                        new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
