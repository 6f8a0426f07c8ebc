package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Main;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.localcluster.Cluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs {@code kubectl quorate} in this JVM, on the namespace of a real Kubernetes. */
record KubectlQuorate(Cluster cluster, Path kubeconfig, String namespace) {
    KubectlQuorate(Cluster cluster, Path kubeconfig) {
        this(cluster, kubeconfig, cluster.namespace());
    }

    KubectlQuorate(Cluster cluster) {
        this(cluster, KubernetesNodes.running().kubeconfig());
    }

    KubectlQuorate in(String other) {
        return new KubectlQuorate(cluster, kubeconfig, other);
    }

    record Result(int exitCode, byte[] bytes, String err) {
        String out() {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    Result ok(String... args) {
        Result result = run(args);
        assertThat(result.exitCode())
                .as("%s%n%s%s", List.of(args), result.out(), result.err())
                .isZero();
        return result;
    }

    Result run(String... args) {
        return run(new byte[0], args);
    }

    Result run(byte[] input, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        int exitCode = run(input, out, err, args);
        return new Result(exitCode, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    RunningConsole console(String ensemble) throws IOException, InterruptedException {
        return new RunningConsole(out -> run(new byte[0], out, OutputStream.nullOutputStream(), "ui", ensemble));
    }

    private int run(byte[] input, OutputStream out, OutputStream err, String... args) {
        var pipes = new Terminal.Devices(Terminal.Device.PIPE, Terminal.Device.PIPE, Terminal.Device.PIPE);
        var terminal = new Terminal(new ByteArrayInputStream(input), out, err, pipes, Map.of("QUORATE_TIMEOUT", "30s"));
        String[] all = Stream.concat(Stream.of(args), Stream.of("--kubeconfig=" + kubeconfig, "-n", namespace))
                .toArray(String[]::new);
        return Main.run(terminal, true, all);
    }
}
