package dev.quorate.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Creates Linux control groups with a CPU and a memory limit. They are children of this process's own groups, whose
 * limits therefore still apply.
 *
 * @param cpu the parent for the CPU limit
 * @param memory the parent for the memory limit
 * @param unified whether this is version 2, in which both are one directory
 */
public record Cgroups(Path cpu, Path memory, boolean unified) {
    /** The period that Kubernetes uses. */
    private static final int PERIOD_MICROS = 100_000;

    private static final long PID = ProcessHandle.current().pid();
    private static final AtomicInteger COUNT = new AtomicInteger();

    /** The directories of one member's group. */
    record Group(List<Path> directories) {
        /** Returns a command that joins the group, and then becomes the given command. */
        List<String> enter(List<String> command) {
            String script = "while [ \"$1\" != -- ]; do echo $$ >\"$1\" || exit; shift; done; shift; exec \"$@\"";
            var entering = new ArrayList<>(List.of("sh", "-c", script, "sh"));
            directories.forEach(
                    directory -> entering.add(directory.resolve("cgroup.procs").toString()));
            entering.add("--");
            entering.addAll(command);
            return entering;
        }

        /** The group's processes must have exited. */
        void delete() throws IOException {
            for (Path directory : directories) {
                Files.deleteIfExists(directory);
            }
        }
    }

    /** @throws IOException if this user may not create groups with these limits */
    public static Cgroups ofThisProcess() throws IOException {
        var cgroups = locate(Path.of("/sys/fs/cgroup"), Files.readAllLines(Path.of("/proc/self/cgroup")));
        if (cgroups.unified) {
            cgroups.enableControllers();
        }
        cgroups.create(1L << 30, 1).delete();
        return cgroups;
    }

    /** @param memberships the lines of {@code /proc/PID/cgroup}: {@code ID:CONTROLLERS:PATH} */
    static Cgroups locate(Path mount, List<String> memberships) throws IOException {
        boolean unified = Files.exists(mount.resolve("cgroup.controllers"));
        return new Cgroups(
                directory(mount, memberships, unified ? "" : "cpu"),
                directory(mount, memberships, unified ? "" : "memory"),
                unified);
    }

    private static Path directory(Path mount, List<String> memberships, String controller) throws IOException {
        for (String line : memberships) {
            String[] fields = line.split(":", 3);
            if (List.of(fields[1].split(",", -1)).contains(controller)) {
                return mount.resolve(controller).resolve(fields[2].substring(1));
            }
        }
        throw new IOException("this process is in no control group for '" + controller + "'");
    }

    /** Version 2 limits the children only of a group that has no process itself, so this process moves into a child. */
    private void enableControllers() throws IOException {
        Path control = cpu.resolve("cgroup.subtree_control");
        if (List.of(Files.readString(control).strip().split(" ", -1)).containsAll(List.of("cpu", "memory"))) {
            return;
        }
        Path leaf = Files.createDirectory(cpu.resolve("benchmark-" + PID));
        try {
            write(leaf, "cgroup.procs", PID);
            Files.writeString(control, "+cpu +memory");
        } catch (IOException refused) {
            write(cpu, "cgroup.procs", PID);
            Files.delete(leaf);
            throw new IOException("cannot enable cpu and memory in " + control + ": " + refused.getMessage(), refused);
        }
    }

    /** @param cpus the CPU limit, or 0 for none */
    Group create(long memoryBytes, double cpus) throws IOException {
        String name = "benchmark-" + PID + "-" + COUNT.incrementAndGet();
        Path cpuGroup = cpu.resolve(name);
        Path memoryGroup = memory.resolve(name);
        var group = new Group(Stream.of(cpuGroup, memoryGroup).distinct().toList());
        try {
            for (Path directory : group.directories()) {
                Files.createDirectory(directory);
            }
            write(memoryGroup, unified ? "memory.max" : "memory.limit_in_bytes", memoryBytes);
            // A Pod has no swap. The file exists only if the kernel accounts for swap.
            String swap = unified ? "memory.swap.max" : "memory.memsw.limit_in_bytes";
            if (Files.exists(memoryGroup.resolve(swap))) {
                write(memoryGroup, swap, unified ? 0 : memoryBytes);
            }
            long quotaMicros = Math.round(cpus * PERIOD_MICROS);
            if (cpus > 0 && unified) {
                write(cpuGroup, "cpu.max", quotaMicros + " " + PERIOD_MICROS);
            } else if (cpus > 0) {
                write(cpuGroup, "cpu.cfs_period_us", PERIOD_MICROS);
                write(cpuGroup, "cpu.cfs_quota_us", quotaMicros);
            }
            return group;
        } catch (IOException e) {
            group.delete();
            throw e;
        }
    }

    private static void write(Path group, String file, Object value) throws IOException {
        Files.writeString(group.resolve(file), value.toString());
    }
}
