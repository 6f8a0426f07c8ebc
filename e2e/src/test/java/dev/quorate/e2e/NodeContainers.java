package dev.quorate.e2e;

import com.github.dockerjava.api.command.CreateContainerCmd;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Network;

/** Keeps the privileged containers that stand for nodes from harming this machine. */
final class NodeContainers {
    /** By this label, {@code .ci/run} removes what a killed JVM has left. */
    private static final Map<String, String> OWNER =
            Map.of("dev.quorate.test.pid", Long.toString(ProcessHandle.current().pid()));

    /** Enough for the control plane beside the largest member of any test. */
    static final long MEMORY_BYTES = 6L << 30;

    /** Threads count too. */
    static final long MAX_PROCESSES = 8192;

    /**
     * A kubelet sets these for the whole kernel, after which any oops would reboot the machine. It gets copies instead,
     * so there is nothing to put back if the test is killed.
     */
    static final List<String> KERNEL_SETTINGS = List.of(
            "kernel/panic",
            "kernel/panic_on_oops",
            "vm/overcommit_memory",
            "vm/panic_on_oom",
            "kernel/keys/root_maxkeys",
            "kernel/keys/root_maxbytes");

    private static final String MASK_AND_START = """
            for name in %s; do
              [ ! -f /proc/sys/$name ] || {
                cat /proc/sys/$name >/run/${name##*/}
                mount --bind /run/${name##*/} /proc/sys/$name
              }
            done
            exec "$@"
            """.formatted(String.join(" ", KERNEL_SETTINGS));

    private NodeContainers() {}

    static Network newNetwork() {
        return Network.builder()
                .createNetworkCmdModifier(command -> command.withLabels(OWNER))
                .build();
    }

    /**
     * Keeps a node's Pods within its container's cgroup, so that its limits cover them, and each node gets its share of
     * a busy machine. Removes all binds: K3sContainer mounts the host's cgroups, where kubelets kill each other's Pods.
     */
    static void confine(CreateContainerCmd command, int cpuShares) {
        Objects.requireNonNull(command.getHostConfig())
                .withCgroupnsMode("private")
                .withBinds(List.of())
                .withCpuShares(cpuShares)
                .withMemory(MEMORY_BYTES)
                .withMemorySwap(MEMORY_BYTES)
                .withPidsLimit(MAX_PROCESSES);

        var labels = new HashMap<>(OWNER);
        labels.putAll(Objects.requireNonNullElse(command.getLabels(), Map.of()));
        command.withLabels(labels);

        var image = DockerClientFactory.lazyClient()
                .inspectImageCmd(Objects.requireNonNull(command.getImage()))
                .exec();
        var entrypoint = new ArrayList<>(List.of("sh", "-ec", MASK_AND_START, "node"));
        entrypoint.addAll(List.of(
                Objects.requireNonNull(Objects.requireNonNull(image.getConfig()).getEntrypoint())));
        command.withEntrypoint(entrypoint);
    }
}
