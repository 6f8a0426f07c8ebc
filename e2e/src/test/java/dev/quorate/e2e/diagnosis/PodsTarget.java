package dev.quorate.e2e.diagnosis;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.KnownTenants;
import dev.quorate.cli.connect.Target;
import dev.quorate.cli.connect.Tls;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.Pod;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;

/** Reaches Pods as the plugin does, but by their addresses, because the local cluster forwards no ports. */
final class PodsTarget implements Target {
    private final Admin admin;

    PodsTarget(List<Pod> pods, String token, Tls tls) {
        List<Endpoint> endpoints = pods.stream()
                .map(pod -> new Endpoint(
                        pod.getMetadata().getName(),
                        URI.create("https://" + pod.getStatus().getPodIP() + ":" + EnsembleNames.ADMIN_PORT),
                        pod.getSpec().getNodeName(),
                        pod.isMarkedForDeletion()))
                .toList();
        admin = new Admin(endpoints, false, () -> token, tls, Duration.ofSeconds(30));
    }

    @Override
    public List<Object> options(boolean clientPort, boolean adminPort) {
        return List.of();
    }

    @Override
    public ZooKeeper zooKeeper() {
        throw new CliException(ExitCode.UNREACHABLE, "A diagnosis must need no session");
    }

    @Override
    public Denials denials(ZooKeeper session, KnownTenants tenants) {
        throw new UnsupportedOperationException("There is no session");
    }

    @Override
    public Duration timeout() {
        return admin.timeout();
    }

    @Override
    public void dropEndedSession() {}

    @Override
    public Admin admin() {
        return admin;
    }

    @Override
    public void close() {
        admin.close();
    }
}
