package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.GenericContainer;

/**
 * Runs a program from {@code .ci/install-tools} in the network of a {@link OneNode}, where it reaches the Pods and opens
 * no port on this machine. The drop-in image provides a shell and the C library, so no registry is needed.
 */
final class NodeCompanion implements AutoCloseable {
    /** A file in the node's folder, for use within its network. */
    static final String KUBECONFIG = "inner-kubeconfig";

    private final GenericContainer<?> container;

    /** Starts a Bash script in the node's folder, with its output in {@code PROGRAM.log} there. */
    NodeCompanion(OneNode node, String program, String script) throws IOException, InterruptedException {
        String tools = tools(program).toString();
        Path folder = node.folder();
        Files.writeString(
                folder.resolve(KUBECONFIG),
                Files.readString(folder.resolve("kubeconfig"))
                        .replaceFirst("https://[\\w.:-]+", "https://127.0.0.1:6443"));
        String image = node.run("docker load -qi '%s' | sed -n 's/^Loaded image: //p'"
                .formatted(Path.of("../dist/images/target/drop-in.tar").toAbsolutePath()));
        String user = Files.getAttribute(folder, "unix:uid").toString();
        container = new GenericContainer<>(image)
                .withNetworkMode("container:" + node.containerId())
                .withFileSystemBind(tools, tools, BindMode.READ_ONLY)
                .withFileSystemBind(folder.toString(), folder.toString(), BindMode.READ_WRITE)
                .withWorkingDirectory(folder.toString())
                .withEnv("PATH", tools + "/bin:/usr/bin")
                .withEnv("KUBECONFIG", folder.resolve(KUBECONFIG).toString())
                .withCreateContainerCmdModifier(
                        command -> command.withUser(user).withEntrypoint("bash"))
                .withCommand("-ec", "exec &>" + program + ".log\n" + script);
        container.start();
    }

    /** Returns the folder into which {@code .ci/install-tools} has installed the program. */
    static Path tools(String program) {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
        Path tools = Path.of(cache, "quorate/tools/." + program);
        assertThat(tools.resolve("bin").resolve(program))
                .as("run .ci/install-tools kubernetes kubernetes-%s", program)
                .isExecutable();
        return tools;
    }

    @Override
    public void close() {
        container.stop();
    }
}
