package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.MountableFile;

/** A Kubernetes of one node, for a test that needs a cluster to itself and drives it with kubectl and helm. */
final class OneNode implements AutoCloseable {
    private final K3sContainer node = KubernetesNodes.newServer().withStartupTimeout(Duration.ofMinutes(5));
    private final Path folder;

    OneNode(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        KubernetesNodes.start(node);
        Files.writeString(folder.resolve("kubeconfig"), node.getKubeConfigYaml());
        // A packet for a cluster IP that no Service has would leave the cluster.
        runInNode("iptables", "-w", "-I", "FORWARD", "-d", KubernetesNodes.SERVICE_RANGE, "-j", "REJECT");
    }

    void load(Path image) throws IOException, InterruptedException {
        node.copyFileToContainer(MountableFile.forHostPath(image), "/image.tar");
        runInNode("ctr", "-n", "k8s.io", "images", "import", "/image.tar");
    }

    /** Loads this build's server and operator. */
    void loadOwnImages() throws IOException, InterruptedException {
        load(Path.of("../dist/images/target/ensemble.tar"));
        load(Path.of("../dist/images/target/operator.tar"));
    }

    Path folder() {
        return folder;
    }

    String containerId() {
        return node.getContainerId();
    }

    String address() {
        return KubernetesNodes.address(node);
    }

    private void runInNode(String... command) throws IOException, InterruptedException {
        var result = node.execInContainer(command);
        assertThat(result.getExitCode()).as(result.getStderr()).isZero();
    }

    /** Runs a script in the folder and returns its output. A failed command throws, with the output. */
    String run(String script) throws IOException, InterruptedException {
        var shell = new ProcessBuilder("bash", "-eo", "pipefail", "-c", script).directory(folder.toFile());
        shell.environment().put("KUBECONFIG", folder.resolve("kubeconfig").toString());
        return Programs.succeed(shell);
    }

    String apply(String options, String manifest) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("manifest.yaml"), manifest);
        return run("kubectl apply " + options + " -f manifest.yaml");
    }

    @Override
    public void close() {
        node.stop();
    }
}
