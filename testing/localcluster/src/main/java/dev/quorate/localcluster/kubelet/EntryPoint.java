package dev.quorate.localcluster.kubelet;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Tether;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts the child JVM that stands in for one run of a member's container. */
final class EntryPoint {
    private static final String MAIN = "dev.quorate.ensemble.Main";
    private static final String CONFIG = "/etc/quorate/zoo.cfg";

    private EntryPoint() {}

    /**
     * Starts the server as the image's entry point would.
     *
     * @param java the command that runs a JVM with the server on its class path
     * @param environment variables to add to the inherited ones
     */
    static ChildProcess start(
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
        var builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().putAll(environment);
        return new ChildProcess(builder, folder.resolve("log"));
    }
}
