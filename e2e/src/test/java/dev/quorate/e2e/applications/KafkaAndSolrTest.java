package dev.quorate.e2e.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Apache Kafka and Apache Solr as two tenants of one ensemble, while a third tenant floods it. */
@Tag("full")
class KafkaAndSolrTest {
    private static final String TOKEN = "the-admin-token-of-this-test";
    private static final int SESSION_TIMEOUT_MS = 120_000;
    private static final long FLOOD_ZNODES = 2_000;
    private static final String STARTED = "Waiting for the file go";

    @AutoClose
    private final AdminClient admin = new AdminClient(Duration.ofMinutes(1), Duration.ofMinutes(1));

    @Test
    void applicationsWorkWhileAThirdTenantFloodsAndFillsItsQuota(@TempDir Path folder) throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder.resolve("ensemble"), 3)
                .withAdminToken(TOKEN)
                .with(Map.of("maxSessionTimeout", Integer.toString(SESSION_TIMEOUT_MS)));

        try (var kafka = new Application("kafka");
                var solr = new Application("solr");
                var ensemble = EnsembleProcesses.start(options);
                var flood = new WriteFlood()) {
            var roomy = new TenantSpec.Limits(10_000, 16 << 20, 20, 10_000, 1_000);
            set(ensemble, "kafka", roomy);
            set(ensemble, "solr", roomy);
            set(ensemble, "flood", new TenantSpec.Limits(FLOOD_ZNODES, 0, 0, 0, 10));
            for (MemberProcess member : ensemble.members()) {
                flood.addClient(member.clientAddress() + "/apps/flood", SESSION_TIMEOUT_MS, login("flood"));
            }

            // Kafka logs in by SASL, and lets everyone read most of its znodes. Solr logs in by digest, and sets no
            // ACLs.
            Files.writeString(kafka.folder("home").resolve("jaas.conf"), jaas("kafka"));
            ChildProcess brokers = start(kafka, "KafkaWorkload", ensemble.connectString() + "/apps/kafka");
            ChildProcess nodes = start(solr, "SolrWorkload", ensemble.connectString() + "/apps/solr");
            kafka.awaitOutput(brokers, STARTED);
            solr.awaitOutput(nodes, STARTED);
            assertThat(sum(ensemble, "tenant_requests_delayed", "flood")).isPositive();

            set(ensemble, "flood", new TenantSpec.Limits(FLOOD_ZNODES, 0, 0, 0, 0));
            await().atMost(Application.LIMIT).until(() -> flood.count(Code.QUOTAEXCEEDED) > 0);
            long refusedBefore = flood.count(Code.QUOTAEXCEEDED);
            Files.createFile(kafka.folder("home").resolve("go"));
            Files.createFile(solr.folder("home").resolve("go"));
            kafka.awaitSuccess(brokers);
            solr.awaitSuccess(nodes);
            assertThat(flood.count(Code.QUOTAEXCEEDED)).isGreaterThan(refusedBefore);

            // On a busy machine, an election may disconnect a client. No session may expire.
            assertThat(flood.results()).isSubsetOf(Code.OK, Code.QUOTAEXCEEDED, Code.CONNECTIONLOSS);
            assertThat(tenant(ensemble, "flood").znodes()).isEqualTo(FLOOD_ZNODES);
            for (String application : List.of("kafka", "solr")) {
                assertThat(sum(ensemble, "tenant_requests", application)).isPositive();
                assertThat(sum(ensemble, "tenant_requests_denied", application)).isZero();
            }
            checkOnlyOwnerReads(ensemble, "kafka", "/apps/kafka/brokers/topics");
            checkOnlyOwnerReads(ensemble, "solr", "/apps/solr/collections");
        }
    }

    private static ChildProcess start(Application application, String workload, String connectString)
            throws IOException {
        return application.start(
                application.folder("home"),
                workload,
                connectString,
                Integer.toString(SESSION_TIMEOUT_MS),
                Integer.toString(FreePorts.next()),
                Integer.toString(FreePorts.next()));
    }

    private static void checkOnlyOwnerReads(EnsembleProcesses ensemble, String owner, String path) throws Exception {
        for (String user : List.of("kafka", "solr", "flood", "outsider")) {
            try (var client = new ZooKeeper(ensemble.connectString(), SESSION_TIMEOUT_MS, event -> {})) {
                client.addAuthInfo("digest", login(user).getBytes(StandardCharsets.UTF_8));
                if (user.equals(owner)) {
                    assertThat(client.getChildren(path, false)).isNotEmpty();
                    assertThat(client.getACL(path, null))
                            .anyMatch(acl -> acl.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE));
                } else {
                    assertThatThrownBy(() -> client.getChildren(path, false))
                            .isInstanceOf(KeeperException.NoAuthException.class);
                }
            }
        }
    }

    private void set(EnsembleProcesses ensemble, String name, TenantSpec.Limits limits) {
        var spec = new TenantSpec(
                name, "/apps/" + name, List.of(), List.of(TenantSpec.passwordHash(name, password(name))), limits);
        var request = new SetTenantRequest(spec, false, null);
        await().atMost(Application.LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> admin.setTenant(ensemble.member(1).adminAddress(), TOKEN, request)
                        .join());
    }

    private TenantsResponse.Tenant tenant(EnsembleProcesses ensemble, String name) {
        return admin.tenants(ensemble.member(1).adminAddress(), TOKEN).join().tenants().stream()
                .filter(tenant -> tenant.spec().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the sum of a tenant's metric over the members. */
    private double sum(EnsembleProcesses ensemble, String metric, String tenant) {
        String prefix = metric + "{tenant=\"" + tenant + "\",} ";
        return ensemble.members().stream()
                .map(member -> admin.metrics(member.adminAddress()).join())
                .map(page -> page.lines()
                        .filter(line -> line.startsWith(prefix))
                        .findFirst()
                        .orElseThrow())
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .sum();
    }

    private static String jaas(String tenant) {
        return """
                Client {
                  org.apache.zookeeper.server.auth.DigestLoginModule required username="%s" password="%s";
                };
                """.formatted(tenant, password(tenant));
    }

    private static String login(String tenant) {
        return tenant + ":" + password(tenant);
    }

    /** Solr's is also in its {@code jvm.options}. */
    private static String password(String tenant) {
        return "the-password-of-" + tenant;
    }
}
