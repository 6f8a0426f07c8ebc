package dev.quorate.localcluster.kubelet;

import dev.quorate.localcluster.process.Tether;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Starts and stops the child JVM that stands in for one run of a member's container, and reports its exit code. */
final class ContainerProcess {
    private static final String MAIN = "dev.quorate.ensemble.Main";
    private static final String CONFIG = "/etc/quorate/zoo.cfg";

    private final Process process;

    private ContainerProcess(Process process) {
        this.process = process;
    }

    /**
     * Starts the server as the image's entry point would.
     *
     * @param java the command that runs a JVM with the server on its class path
     * @param environment variables to add to the inherited ones
     */
    static ContainerProcess start(
            List<String> java,
            Map<String, String> environment,
            Container container,
            String address,
            Path hosts,
            Map<String, Path> mounts,
            Path folder)
            throws IOException {
        var config = Path.of(Volumes.rewrite(CONFIG, mounts));
        if (Files.exists(config)) {
            Volumes.rewriteFile(config, mounts);
        }
        var command = new ArrayList<>(java);
        command.addAll(List.of(
                "-Dquorate.bind=" + address,
                "-Djdk.net.hosts.file=" + hosts,
                "-Djava.io.tmpdir=" + Volumes.rewrite("/tmp", mounts),
                Tether.class.getName(),
                MAIN));
        var args = container.getArgs().isEmpty() ? List.of(CONFIG) : container.getArgs();
        args.forEach(arg -> command.add(Volumes.rewrite(arg, mounts)));
        var builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()));
        builder.environment().putAll(environment);
        return new ContainerProcess(builder.start());
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** The exit code as a container runtime reports it: 128 plus the signal number if a signal killed the process. */
    int exitCode() {
        return process.exitValue();
    }

    /** SIGTERM. */
    void terminate() {
        process.toHandle().destroy(); // Process.destroy would also close the pipe that Tether watches.
    }

    /** SIGKILL; returns when the process is gone. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Waits for the process to exit, and kills it after the limit. */
    void awaitExit(long limitMs) {
        process.onExit()
                .completeOnTimeout(process, limitMs, TimeUnit.MILLISECONDS)
                .join();
        kill();
    }
}
