package dev.quorate.bench.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files of both versions of control groups, in a plain directory. */
class CgroupsTest {
    @TempDir
    Path mount;

    @Test
    void versionOneHasAGroupBelowTheOwnOneForEachController() throws Exception {
        Path cpu = Files.createDirectories(mount.resolve("cpu"));
        Path memory = Files.createDirectories(mount.resolve("memory/user"));
        var memberships = List.of("4:memory:/user", "3:cpuset:/other", "1:cpu,cpuacct:/", "0::/");

        var group = Cgroups.locate(mount, memberships).create(1024, 0.5);

        assertThat(group.directories()).extracting(Path::getParent).containsExactly(cpu, memory);
        assertThat(group.directories().getFirst().resolve("cpu.cfs_quota_us")).hasContent("50000");
        assertThat(group.directories().getLast().resolve("memory.limit_in_bytes"))
                .hasContent("1024");
        Process process = new ProcessBuilder(group.enter(List.of("echo", "two words", "--"))).start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("two words --\n");
        assertThat(group.directories())
                .allSatisfy(directory ->
                        assertThat(directory.resolve("cgroup.procs")).hasContent(Long.toString(process.pid())));
    }

    @Test
    void versionTwoHasOneGroup() throws Exception {
        Files.createFile(mount.resolve("cgroup.controllers"));
        Path own = Files.createDirectories(mount.resolve("user.slice/run.scope"));
        var cgroups = Cgroups.locate(mount, List.of("0::/user.slice/run.scope"));

        var directories = cgroups.create(1024, 0.5).directories();

        assertThat(directories).extracting(Path::getParent).containsExactly(own);
        assertThat(directories.getFirst().resolve("cpu.max")).hasContent("50000 100000");
        assertThat(directories.getFirst().resolve("memory.max")).hasContent("1024");
        assertThat(cgroups.create(1024, 0).directories().getFirst().resolve("cpu.max"))
                .doesNotExist();
    }

    @Test
    void missingControllerIsNamed() {
        assertThatThrownBy(() -> Cgroups.locate(mount, List.of("1:cpu:/"))).hasMessageContaining("'memory'");
    }
}
