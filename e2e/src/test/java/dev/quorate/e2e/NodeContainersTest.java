package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class NodeContainersTest {
    private final KubernetesNodes nodes = KubernetesNodes.running();

    @Test
    void kubeletWritesToCopiesOfTheKernelSettings() throws Exception {
        String mounts = nodes.run("agent1", "cat", "/proc/mounts");

        assertThat(NodeContainers.KERNEL_SETTINGS)
                .filteredOn(name -> Files.exists(Path.of("/proc/sys", name)))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(mounts).contains(" /proc/sys/" + name + " tmpfs "));
        assertThat(nodes.run("agent1", "cat", "/proc/sys/kernel/panic_on_oops").strip())
                .isEqualTo("1");
    }

    /** The files are those of cgroup v2 and v1. */
    @Test
    void nodeHasLimitsForMemoryAndProcesses() {
        String limits = nodes.run(
                "agent1",
                "sh",
                "-c",
                "cd /sys/fs/cgroup; cat memory.max pids.max || cat memory/memory.limit_in_bytes pids/pids.max");

        assertThat(limits.lines().map(Long::valueOf))
                .containsExactly(NodeContainers.MEMORY_BYTES, NodeContainers.MAX_PROCESSES);
    }
}
