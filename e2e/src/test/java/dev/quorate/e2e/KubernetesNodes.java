package dev.quorate.e2e;

import com.github.dockerjava.api.DockerClient;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * Starts the Kubernetes cluster that the tests of this JVM share, and can freeze, partition or kill its nodes. The
 * cluster is three k3s nodes in containers, loaded with this checkout's images.
 *
 * <p>With {@code -Dkubeconfig=FILE} it is an existing cluster, which must be able to pull the images named by
 * {@code -Dquorate.test.image} and {@code -Dquorate.test.operatorImage}.
 */
public final class KubernetesNodes {
    private static final List<String> AGENTS = List.of("agent1", "agent2");
    static final String SERVICE_RANGE = "10.43.0.0/16";
    private static final int API_PORT = 6443;
    private static final long LIMIT_SECONDS = 120;
    private static final int RETRIES = 5;
    /** fabric8 backs off to 32 times this, and a test's watches must resume soon after an outage of the API server. */
    private static final int WATCH_RECONNECT_MS = 100;

    private static final Duration REACHABLE = Duration.ofSeconds(1);
    private static final int AGENT_CPU_SHARES = 1024;
    /** The server runs the control plane as well as Pods. */
    private static final int SERVER_CPU_SHARES = 2 * AGENT_CPU_SHARES;

    private static @Nullable KubernetesNodes shared;

    private final Path kubeconfig;
    private final @Nullable K3sContainer server;
    private final Map<String, GenericContainer<?>> agents = new LinkedHashMap<>();

    private KubernetesNodes(Path kubeconfig, @Nullable K3sContainer server) {
        this.kubeconfig = kubeconfig;
        this.server = server;
    }

    /** Returns the shared cluster, and starts it on first use. */
    public static synchronized KubernetesNodes running() {
        var nodes = shared;
        if (nodes == null) {
            try {
                nodes = System.getProperty("kubeconfig") == null
                        ? startK3s()
                        : new KubernetesNodes(Path.of(System.getProperty("kubeconfig")), null);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            shared = nodes;
        }
        return nodes;
    }

    @SuppressWarnings("resource") // All tests share the containers; Testcontainers stops them.
    private static KubernetesNodes startK3s() throws IOException {
        if (!DockerClientFactory.instance().isDockerAvailable()) {
            throw new IllegalStateException("-Pkubernetes needs a Docker engine, or a cluster in -Dkubeconfig=FILE");
        }
        var image = image();
        var token = UUID.randomUUID().toString();
        var network = NodeContainers.newNetwork();
        var server = newServer()
                .withStartupTimeout(Duration.ofMinutes(5))
                .withNetwork(network)
                .withEnv("K3S_TOKEN", token);
        start(server);
        var nodes = new KubernetesNodes(
                Files.writeString(Path.of("target", "kubeconfig"), server.getKubeConfigYaml()), server);
        for (var name : AGENTS) {
            var agent = agent(image, network, token, name, address(server));
            start(agent);
            nodes.agents.put(name, agent);
        }
        nodes.awaitReady();
        nodes.assignZones();
        nodes.containServiceTraffic();
        for (var name : List.of("ensemble.tar", "operator.tar", "tools.tar")) {
            nodes.loadBuilt(name);
        }
        var member = System.getProperty("quorate.test.image", "");
        nodes.tag(member, member + "-next");
        return nodes;
    }

    /** Returns a control plane's container. With a local engine, only this machine can reach its ports. */
    public static K3sContainer newServer() {
        var server = new K3sContainer(image())
                .withCreateContainerCmdModifier(command -> NodeContainers.confine(command, SERVER_CPU_SHARES));
        if (server.getHost().equals("localhost")) {
            server.setPortBindings(server.getExposedPorts().stream()
                    .map(port -> "127.0.0.1::" + port)
                    .toList());
        }
        return server;
    }

    /** An agent node, privileged like K3sContainer. */
    private static GenericContainer<?> agent(
            DockerImageName image, Network network, String token, String name, String serverAddress) {
        return new GenericContainer<>(image)
                .withPrivilegedMode(true)
                .withNetwork(network)
                .withEnv("K3S_TOKEN", token)
                .withTmpFs(Map.of("/run", "", "/var/run", ""))
                .withCreateContainerCmdModifier(command -> NodeContainers.confine(command, AGENT_CPU_SHARES))
                .withCommand("agent", "--server", "https://" + serverAddress + ":" + API_PORT, "--node-name", name);
    }

    static String address(GenericContainer<?> node) {
        return Objects.requireNonNull(node.getContainerInfo()
                .getNetworkSettings()
                .getNetworks()
                .values()
                .iterator()
                .next()
                .getIpAddress());
    }

    private void awaitReady() {
        try (var client = newClient()) {
            for (var name : AGENTS) {
                client.nodes()
                        .withName(name)
                        .waitUntilCondition(KubernetesNodes::isReady, LIMIT_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    /** A packet for a cluster IP and port that no Service has would follow the default route out of the cluster. */
    private void containServiceTraffic() {
        Stream.concat(Stream.of(server()), agents.values().stream())
                .forEach(node -> run(node, "iptables", "-w", "-I", "FORWARD", "-d", SERVICE_RANGE, "-j", "REJECT"));
    }

    /** Puts each node into a zone of its own. */
    private void assignZones() {
        try (var client = newClient()) {
            char zone = 'a';
            for (var node : client.nodes().list().getItems()) {
                client.resource(node)
                        .patch(
                                PatchContext.of(PatchType.JSON_MERGE),
                                "{\"metadata\":{\"labels\":{\"topology.kubernetes.io/zone\":\"" + zone++ + "\"}}}");
            }
        }
    }

    private static boolean isReady(@Nullable Node node) {
        return node != null
                && node.getStatus().getConditions().stream()
                        .anyMatch(condition -> condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }

    /** Loads an image of this build into every node. */
    private void loadBuilt(String name) {
        load(Path.of("../dist/images/target", name));
    }

    /** Loads an image into every node. An existing cluster has to pull it. */
    public void load(Path image) {
        if (server == null) {
            return;
        }
        if (!Files.exists(image)) {
            throw new IllegalStateException("no " + image + ": mvn verify -Pkubernetes builds it");
        }
        Stream.concat(Stream.of(server), agents.values().stream()).forEach(node -> {
            node.copyFileToContainer(MountableFile.forHostPath(image), "/image.tar");
            run(node, "ctr", "-n", "k8s.io", "images", "import", "/image.tar");
        });
    }

    /** Starts a node whose kubelet neither evicts Pods nor deletes the loaded images while Docker's disk is nearly full. */
    static void start(GenericContainer<?> node) {
        var command = new ArrayList<>(List.of(node.getCommandParts()));
        command.add("--kubelet-arg=eviction-hard=imagefs.available<100Mi,nodefs.available<100Mi");
        command.add("--kubelet-arg=image-gc-high-threshold=100");
        if (System.getenv("K3S_IMAGE") == null) {
            command.add("--kubelet-arg=fail-cgroupv1=false"); // Another image may be too old to know this flag.
        }
        node.setCommand(command.toArray(String[]::new));
        node.start();
    }

    /** Returns the image of a node. */
    public static DockerImageName image() {
        return DockerImageName.parse(System.getenv().getOrDefault("K3S_IMAGE", "rancher/k3s:v1.36.5-k3s1"))
                .asCompatibleSubstituteFor("rancher/k3s");
    }

    /** Builds an image from this build's server image, and loads it. Skips the test on an existing cluster. */
    void deriveServerImage(String name, String dockerfile) {
        DockerClient docker = server().getDockerClient();
        Path tar = Path.of("target", "derived-ensemble.tar");
        try (InputStream base = Files.newInputStream(Path.of("../dist/images/target", "ensemble.tar"))) {
            docker.loadImageCmd(base).exec();
            new ImageFromDockerfile(name, false)
                    .withFileFromString("Dockerfile", dockerfile)
                    .get();
            try (InputStream saved = docker.saveImageCmd(name).exec()) {
                Files.copy(saved, tar, StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        docker.removeImageCmd(name).exec();
        load(tar);
    }

    /** Adds a tag to a loaded image. */
    private void tag(String image, String other) {
        if (server != null) {
            Stream.concat(Stream.of(server), agents.values().stream())
                    .forEach(node -> run(
                            node,
                            "ctr",
                            "-n",
                            "k8s.io",
                            "images",
                            "tag",
                            "--force",
                            "docker.io/" + image,
                            "docker.io/" + other));
        }
    }

    KubernetesClient newClient() {
        try {
            var config = Config.fromKubeconfig(Files.readString(kubeconfig));
            config.setRequestRetryBackoffLimit(RETRIES);
            config.setWatchReconnectInterval(WATCH_RECONNECT_MS);
            return new KubernetesClientBuilder().withConfig(config).build();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** The kubeconfig for other programs, such as Helm. */
    Path kubeconfig() {
        return kubeconfig;
    }

    /** The address at which this machine reaches NodePorts, or empty if it must go through the API server. */
    public Optional<String> address() {
        if (server == null) {
            return Optional.empty();
        }
        var address = address(server);
        try (var probe = new Socket()) {
            probe.connect(new InetSocketAddress(address, API_PORT), (int) REACHABLE.toMillis());
            return Optional.of(address);
        } catch (IOException elsewhere) {
            return Optional.empty();
        }
    }

    /** The address of this machine in the nodes' network, or empty if the nodes run elsewhere. */
    Optional<String> gateway() {
        return address()
                .map(reachable -> server().getContainerInfo()
                        .getNetworkSettings()
                        .getNetworks()
                        .values()
                        .iterator()
                        .next()
                        .getGateway());
    }

    /** The nodes that a test may take down. */
    List<String> spare() {
        return List.copyOf(agents.keySet());
    }

    /** Freezes the node and its Pods. Pods have cgroups of their own, which pausing the node's container may miss. */
    void freeze(String node) {
        var agent = agent(node);
        forEachTask(agent, "RUNNING", "pause");
        agent.getDockerClient().pauseContainerCmd(agent.getContainerId()).exec();
    }

    /** Resumes a paused node. */
    void thaw(String node) {
        var agent = agent(node);
        agent.getDockerClient().unpauseContainerCmd(agent.getContainerId()).exec();
        forEachTask(agent, "PAUSED", "resume");
    }

    /** A task may exit between the listing and the command, which is then no failure. */
    private static void forEachTask(GenericContainer<?> node, String status, String command) {
        for (var task : tasks(node, status)) {
            try {
                run(node, "ctr", "-n", "k8s.io", "tasks", command, task);
            } catch (IllegalStateException failed) {
                if (tasks(node, status).contains(task)) {
                    throw failed;
                }
            }
        }
    }

    private static List<String> tasks(GenericContainer<?> node, String status) {
        return run(node, "ctr", "-n", "k8s.io", "tasks", "ls")
                .lines()
                .filter(line -> line.strip().endsWith(status))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    /** Drops all packets between the node, including its Pods, and the other nodes. Its processes keep running. */
    void cutOff(String node) {
        dropPackets(agent(node), "-I");
    }

    /** Undoes {@link #cutOff}. */
    void reconnect(String node) {
        dropPackets(agent(node), "-D");
    }

    private static void dropPackets(GenericContainer<?> node, String action) {
        run(node, "iptables", "-w", "-t", "mangle", action, "PREROUTING", "-i", "eth0", "-j", "DROP");
        run(node, "iptables", "-w", "-t", "mangle", action, "POSTROUTING", "-o", "eth0", "-j", "DROP");
    }

    /** Kills all processes of the node. */
    void switchOff(String node) {
        var agent = agent(node);
        agent.getDockerClient().killContainerCmd(agent.getContainerId()).exec();
    }

    /** Restarts a killed node with its disk intact. */
    void switchOn(String node) {
        var agent = agent(node);
        agent.getDockerClient().startContainerCmd(agent.getContainerId()).exec();
        awaitReady();
    }

    private GenericContainer<?> agent(String node) {
        var agent = agents.get(node);
        if (agent == null) {
            throw new IllegalArgumentException("not a spare node: " + node);
        }
        return agent;
    }

    /** Copies a file of this machine to a spare node. */
    void copy(Path file, String node, String path) {
        agent(node).copyFileToContainer(MountableFile.forHostPath(file), path);
    }

    /** Creates a world-writable directory on a spare node. */
    void makeFolder(String node, String path) {
        run(agent(node), "mkdir", "-m", "777", path);
    }

    /** Creates a folder that only root may write, like the root of a new file system. */
    void makeRootFolder(String node, String path) {
        run(agent(node), "mkdir", "-m", "755", path);
    }

    /** Sends a signal, such as SIGKILL, to a container's process. Skips the test on an existing cluster. */
    void signal(String node, String containerId, String signal) {
        run(node, "ctr", "-n", "k8s.io", "tasks", "kill", "-s", signal, containerId);
    }

    /** Blocks the API server for all but the server node's own components. Skips the test on an existing cluster. */
    void cutOffApi(Duration away) throws InterruptedException {
        var rule = new String[] {
            "INPUT",
            "!",
            "-i",
            "lo",
            "-p",
            "tcp",
            "--dport",
            Integer.toString(API_PORT),
            "-j",
            "REJECT",
            "--reject-with",
            "tcp-reset"
        };
        iptables("-I", rule);
        try {
            Thread.sleep(away);
        } finally {
            iptables("-D", rule);
        }
    }

    private void iptables(String action, String... rule) {
        var command = new String[rule.length + 2];
        command[0] = "iptables";
        command[1] = action;
        System.arraycopy(rule, 0, command, 2, rule.length);
        run(server(), command);
    }

    private K3sContainer server() {
        if (server == null) {
            throw new TestAbortedException("skipped: this needs nodes that the test started itself");
        }
        return server;
    }

    /** Runs a command in a node and returns its output. Skips the test on an existing cluster. */
    String run(String node, String... command) {
        return run(agents.containsKey(node) ? agent(node) : server(), command);
    }

    private static String run(GenericContainer<?> node, String... command) {
        try {
            var result = node.execInContainer(command);
            if (result.getExitCode() != 0) {
                throw new IllegalStateException(
                        String.join(" ", command) + ": " + result.getStdout() + result.getStderr());
            }
            return result.getStdout();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }
}
