package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;

/** Runs containers of the drop-in image on an internal network, and removes them with their volumes. */
final class Containers {
    static final String DROP_IN =
            System.getProperty("quorate.registry") + "/drop-in:" + System.getProperty("quorate.version");
    static final Duration LIMIT = Duration.ofMinutes(5);

    private final Docker docker = new Docker(Map.of());
    private final String prefix = "quorate-test-" + UUID.randomUUID();
    private final SequencedSet<String> names = new LinkedHashSet<>();
    private final Set<String> volumes = new LinkedHashSet<>();

    static void loadImage() throws Exception {
        new Docker(Map.of()).run(List.of("load", "-i", "target/drop-in.tar"));
    }

    /** Returns the engine's name of a container. */
    String id(String name) {
        return prefix + "-" + name;
    }

    /** Returns the option that mounts this test's named volume. */
    String volume(String path) {
        return volume("data", path);
    }

    String volume(String name, String path) {
        volumes.add(id(name));
        return "--volume=" + id(name) + ":" + path;
    }

    /** Replaces a container of the same name. Without an option for the network, the name is its host name. */
    void start(String name, List<String> options, String... command) throws Exception {
        if (names.isEmpty()) {
            docker.run(List.of("network", "create", "--internal", prefix));
        }
        if (!names.add(name)) {
            docker.run(List.of("stop", id(name)));
            docker.run(List.of("rm", "--volumes", id(name)));
        }
        var run = new ArrayList<>(List.of("run", "--detach", "--name", id(name)));
        if (options.stream().noneMatch(option -> option.startsWith("--network"))) {
            run.addAll(List.of("--network", prefix, "--network-alias", name, "--hostname", name));
        }
        if (Docker.ENGINE.equals("podman")) {
            // Its defaults exceed the hard limits of some machines.
            run.addAll(List.of("--ulimit=nofile=16384", "--ulimit=nproc=16384"));
        }
        run.addAll(options);
        run.add(DROP_IN);
        docker.run(run, command);
    }

    /** Returns the log once it has the text. */
    String awaitLog(String name, String text) throws Exception {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> !runs(name) || log(name).contains(text));
        var log = log(name);
        assertThat(log).contains(text);
        return log;
    }

    private boolean runs(String name) throws Exception {
        return Boolean.parseBoolean(docker.run(List.of("inspect", "--format={{.State.Running}}", id(name))));
    }

    private String log(String name) throws Exception {
        return docker.run(List.of("logs", id(name)));
    }

    /** Runs a command as a health check of the form {@code CMD-SHELL} does. It must succeed. */
    String shell(String name, String command) throws Exception {
        return docker.run(List.of("exec", id(name), "/bin/sh", "-c", command));
    }

    void removeAll() throws Exception {
        // Podman keeps a container whose network a later one shares.
        for (var name : names.reversed()) {
            docker.attempt(List.of("rm", "--force", "--volumes", id(name)));
        }
        for (var volume : volumes) {
            docker.attempt(List.of("volume", "rm", volume));
        }
        docker.attempt(List.of("network", "rm", prefix));
    }
}
