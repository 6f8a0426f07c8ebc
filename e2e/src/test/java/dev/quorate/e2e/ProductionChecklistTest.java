package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.TestS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the production checklist's commands with the release's chart on three zones, and then those of the pages
 * that it leads to. Only the StorageClass, the CPU request, the registry and the S3 server differ from the manual.
 */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class ProductionChecklistTest {
    private static final String BACKUPS = "operate/backup-restore.md";
    private static final String MANIFEST = "docs/examples/production.yaml";
    private static final String CHECK = "docs/examples/production-check.yaml";
    private static final String PRIORITY_CLASS = "docs/examples/priority-class.yaml";
    private static final String DELETE_CRDS =
            "kubectl delete --ignore-not-found crd/ensemble{,backup,rollout,tenant}s.quorate.dev"
                    + " validatingadmissionpolicy{,binding}/{claim,size}-policy.quorate.dev";

    private final KubernetesNodes nodes = KubernetesNodes.running();
    private final Path folder;
    private final NamespaceShell shell;

    ProductionChecklistTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        shell = new NamespaceShell("default", folder);
    }

    @BeforeEach
    void startWithoutQuorate() throws Exception {
        assumeTrue(nodes.gateway().isPresent(), "skipped: this needs nodes of its own, which reach this machine");
        shell.run(DELETE_CRDS + "\nkubectl create namespace shop\nkubectl create namespace monitoring");
        shell.run("kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted");
        PrometheusPod.createCrds(shell);
    }

    @AfterEach
    void cleanUp() throws Exception {
        if (nodes.gateway().isPresent()) {
            shell.run("helm uninstall quorate -n quorate-system --ignore-not-found\n" + DELETE_CRDS);
            shell.run("kubectl delete --ignore-not-found priorityclass/quorate namespace/{shop,quorate-system}");
            PrometheusPod.delete(shell);
        }
    }

    @Test
    void checklistEndsWithAClientABackupAndAlerts() throws Exception {
        List<String> steps =
                ManualPage.blocks("handbook/kubernetes/production-checklist.md", "1. Install the operator", "sh");
        assertThat(steps).hasSize(4);
        try (var s3 = new TestS3(folder, nodes.gateway().orElseThrow(), null)) {
            copyExamples(s3);
            shell.run(steps.get(0));
            shell.run(withS3Credentials(steps.get(1)));
            PrometheusPod.start(nodes, shell, folder);
            shell.run(steps.get(2));
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(5))
                    .untilAsserted(() -> assertThat(shell.run(steps.get(3)).lines())
                            .contains("QuorateNoQuorum", "zk-1", "zk-2", "zk-3"));

            shell.run("kubectl config set-context --current --namespace=quorate-system");
            assertManifestTookEffect();
            assertThat(shell.run("kubectl logs -n shop job/zk-check")).containsIgnoringCase("czxid");
            runWithPlugin(ManualPage.blocks("handbook/kubernetes/secure.md", "Steps", "sh")
                    .getLast());
            assertThat(runWithPlugin("kubectl quorate acl zk /")).doesNotContain("cdrwa");

            String file = get("ensemblebackup/zk-check", "{.status.file}");
            assertThat(s3.bucket().resolve("zk").resolve(file)).isNotEmptyFile();
            assertBackupRestoresBesideTheOriginal(file, s3);
            assertBackupReplacesTheOriginal();
        }
    }

    private void assertManifestTookEffect() throws Exception {
        assertThat(get("ens/zk", "{.status.members[*].zone}").split(" ")).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(get("pods -l 'app.kubernetes.io/component in (member,operator)'", "{..priorityClassName}")
                        .split(" "))
                .hasSize(5)
                .containsOnly("quorate");
        assertThat(get("ens/zk", "{.status.tls['clients','peers','admin']}")).isEqualTo("Required Required Required");
        assertThat(get("ens/zk", "{.status.problems[*].code}")).isEmpty();
        shell.run("kubectl get networkpolicy/zk-members cronjob/zk-backup");
    }

    private void assertBackupRestoresBesideTheOriginal(String file, TestS3 s3) throws Exception {
        String commands = withEndpoint(
                        ManualPage.blocks(BACKUPS, "Test a backup", "sh").getFirst(), s3)
                .replace("FILE", file)
                .replace("className: fast", "className: local-path");
        assertThat(runWithPlugin(commands)).contains("/tenants");
    }

    /** The application's Secret, with its password and the CA, must still work. */
    private void assertBackupReplacesTheOriginal() throws Exception {
        String czxid = "kubectl logs -n shop job/zk-check | grep -i czxid";
        String before = shell.run(czxid);
        runWithPlugin(ManualPage.blocks("handbook/kubernetes/restore.md", "Steps", "sh")
                .get(1)
                .replace("--latest", "--latest --yes"));
        assertThat(get("ens/zk", "{.status.members[*].pod}")).isEqualTo("zk-4 zk-5 zk-6");
        shell.run("kubectl get pvc data-zk-1 data-zk-2 data-zk-3");
        shell.run("kubectl replace --force -f " + CHECK);
        shell.run("kubectl wait -n shop job/zk-check --for=condition=Complete --timeout=5m");
        assertThat(shell.run(czxid)).contains(before);
    }

    private String runWithPlugin(String commands) throws Exception {
        return shell.run(
                "export PATH='%s':$PATH\n%s".formatted(Path.of("../bin").toAbsolutePath(), commands));
    }

    private String get(String objects, String jsonPath) throws Exception {
        return shell.run("kubectl get " + objects + " -o \"jsonpath=" + jsonPath + "\"");
    }

    /** Makes the folder look like a checkout in which the reader has edited the manifests. */
    private void copyExamples(TestS3 s3) throws IOException {
        Files.createSymbolicLink(folder.resolve("dist"), Path.of("../dist").toAbsolutePath());
        Files.createDirectories(folder.resolve("docs/examples"));
        copy(PRIORITY_CLASS, Map.of());
        copy(
                MANIFEST,
                Map.of(
                        "className: fast", "className: local-path",
                        "cpu: \"1\"", "cpu: 250m",
                        "# endpoint: https://s3.example.com", "endpoint: " + s3.endpoint(),
                        "# pathStyle", "pathStyle"));
        // Only the registry is replaced, so that a stale version in the example fails.
        String image = Objects.requireNonNull(System.getProperty("quorate.test.toolsImage"));
        copy(CHECK, Map.of("REGISTRY", image.substring(0, image.lastIndexOf('/'))));
    }

    private void copy(String example, Map<String, String> edits) throws IOException {
        String text = Files.readString(Path.of("..", example));
        for (var edit : edits.entrySet()) {
            assertThat(text).containsOnlyOnce(edit.getKey());
            text = text.replace(edit.getKey(), edit.getValue());
        }
        Files.writeString(folder.resolve(example), text);
    }

    private static String withEndpoint(String manifest, TestS3 s3) {
        assertThat(manifest).containsOnlyOnce("region:");
        return manifest.replace("region:", "endpoint: '" + s3.endpoint() + "', pathStyle: true, region:");
    }

    private static String withS3Credentials(String commands) {
        return commands.replace("=ID", "=" + TestS3.ACCESS_KEY).replace("=KEY", "=" + TestS3.SECRET_KEY);
    }
}
