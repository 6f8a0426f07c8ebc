package dev.quorate.cli.migrate.kube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.Cli;
import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the alias Service of a stopped server leads to a member before a migration continues, and never to the dead Pod. */
class AliasRedirectTest {
    private static final MigrationNames NAMES = new MigrationNames("ns", "zk");
    private static final InetAddress CLUSTER_IP = InetAddress.getLoopbackAddress();
    private static final Duration LONG = Duration.ofMinutes(5);

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ServerSocket member = new ServerSocket(0, 50, CLUSTER_IP);
    private final SourceServer server =
            new SourceServer(1, "zookeeper-0.zookeeper-headless", 2888, 3888, member.getLocalPort(), true);
    private final StubHttpServer api = new StubHttpServer();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final KubernetesClient client;

    AliasRedirectTest() throws IOException {
        Config config = Config.empty();
        config.setMasterUrl(api.url());
        config.setNamespace(NAMES.namespace());
        client = new KubernetesClientBuilder().withConfig(config).build();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        api.close();
        member.close();
    }

    @Test
    void aliasThatAcceptsConnectionsEndsTheWait() {
        StatefulSetControl control = control(LONG);
        await().atMost(LONG).until(() -> control.redirect(server) == null);
        assertThat(output.toString(UTF_8)).contains("Checked: the Service zk-alias-0 leads to Quorate");
    }

    @Test
    void aliasWithoutEndpointsIsWaitedFor() throws IOException {
        StatefulSetControl control = control(LONG);
        member.close();
        assertThat(control.redirect(server)).contains("zk-alias-0", "refuses connections");
    }

    @Test
    void aliasThatNeverLeadsToAMemberAbortsTheMigration() throws IOException {
        StatefulSetControl control = control(Duration.ZERO);
        member.close();
        assertThatThrownBy(() -> control.redirect(server))
                .hasMessageContainingAll("Clients cannot reach Quorate", "zk-alias-0", "members' Pods are Ready")
                .isInstanceOfSatisfying(
                        CliException.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.UNREACHABLE));
    }

    @Test
    void abortGivesTheAliasBackOnlyWhenTheDeletedPodIsGone() throws Exception {
        serveDeletedPod(3);
        control(LONG).restore();
        assertThat(events).containsSubsequence("The Pod is gone", "PATCH zk-alias-0");
    }

    @Test
    @Tag("integration")
    void podOnADeadNodeDoesNotBlockAnAbort() throws Exception {
        serveDeletedPod(Integer.MAX_VALUE);
        control(LONG).restore();
        assertThat(events).contains("PATCH zk-alias-0");
    }

    private void serveDeletedPod(int reads) {
        var remaining = new AtomicInteger(reads);
        api.on("/api/v1/namespaces/ns/pods/zookeeper-0", exchange -> {
            boolean exists = remaining.getAndDecrement() > 0;
            events.add(exists ? "The Pod terminates" : "The Pod is gone");
            String pod = """
                    {"metadata": {"name": "zookeeper-0", "deletionTimestamp": "2027-01-01T00:00:00Z"}}""";
            StubHttpServer.respond(exchange, exists ? 200 : 404, (exists ? pod : "{}").getBytes(UTF_8));
        });
        api.on("/apis/apps/v1/namespaces/ns/statefulsets", exchange -> {
            String listOrObject = """
                    {"metadata": {"resourceVersion": "1"}, "items": []}""";
            StubHttpServer.respond(exchange, 200, listOrObject.getBytes(UTF_8));
        });
    }

    private StatefulSetControl control(Duration redirectLimit) {
        var source = new SourceStatefulSet(
                "zookeeper",
                "zookeeper-headless",
                "zookeeper",
                List.of(server),
                server.clientPort(),
                0,
                Map.of(),
                Map.of());
        var plan = new MigrationPlan(
                source,
                List.of(),
                List.of(),
                List.of(),
                new BridgeSpec("tools", 1, null, null, null),
                0,
                false,
                null,
                null);
        Service alias = new Routes(NAMES, source).alias(new ZooKeeperPod(server));
        alias.getSpec().setClusterIP(CLUSTER_IP.getHostAddress());
        serve(alias);
        serve(MigrationState.initial(client, NAMES, plan, List.of())
                .edit()
                .addToData("phase", "PREPARED")
                .build());
        var terminal = Cli.pipedTo(output);
        MigrationState state = Objects.requireNonNull(MigrationState.read(client, NAMES));
        return new StatefulSetControl(client, NAMES, state, redirectLimit, terminal);
    }

    /** Answers every request for the object with the object. */
    private void serve(HasMetadata object) {
        byte[] body = client.getKubernetesSerialization().asJson(object).getBytes(UTF_8);
        String path = "/api/v1/namespaces/ns/" + object.getPlural() + "/"
                + object.getMetadata().getName();
        api.on(path, exchange -> {
            events.add(exchange.getRequestMethod() + " " + object.getMetadata().getName());
            StubHttpServer.respond(exchange, 200, body);
        });
    }
}
