package dev.quorate.e2e.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.AdminJson;
import dev.quorate.admin.DeleteTenantRequest;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.e2e.process.MemberProcess;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Writes every kind of data and command that feature level 3 adds, and checks that a member enforces the result. */
final class SampleTenants {
    /** The admin token that the members need. */
    static final String TOKEN = "the token of this ensemble";

    private static final String PASSWORD = "the password of the tenant";

    private SampleTenants() {}

    /** Leaves the tenant {@code name} at its limit of znodes, a locked tenant, and the subtree of a deleted one. */
    static void write(MemberProcess member, String name) throws Exception {
        URI address = member.adminAddress();
        try (var admin = new AdminClient()) {
            var spec = new TenantSpec(
                    name,
                    "/" + name,
                    List.of("sasl:" + name + "-user", "x509:CN=" + name),
                    List.of(
                            TenantSpec.passwordHash(name, "an earlier password"),
                            TenantSpec.passwordHash(name, PASSWORD)),
                    new TenantSpec.Limits(2, 1_000_000, 30, 400, 5_000));
            commit(() -> admin.setTenant(address, TOKEN, new SetTenantRequest(spec, false, null)));
            try (ZooKeeper tenant = logIn(member, name)) {
                SampleData.create(tenant, "/" + name + "/own", CreateMode.PERSISTENT);
            }
            for (String suffix : List.of("-locked", "-deleted", "-erased")) {
                var locked = new TenantSpec(
                        name + suffix, "/" + name + suffix, List.of(), List.of(), TenantSpec.Limits.NONE);
                commit(() -> admin.setTenant(address, TOKEN, new SetTenantRequest(locked, false, null)));
            }
            commit(() -> admin.deleteTenant(address, TOKEN, new DeleteTenantRequest(name + "-deleted", false, null)));
            commit(() -> admin.deleteTenant(address, TOKEN, new DeleteTenantRequest(name + "-erased", true, null)));
        }
        // The refused writes are logged too, and must fail again on replay.
        assertEnforced(member, name);
    }

    /** Repeats a change across an election, which is safe because a change that was already made succeeds. */
    private static void commit(Supplier<CompletableFuture<?>> change) {
        await().atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(CompletionException.class)
                .until(() -> change.get().join() != null);
    }

    static void assertEnforced(MemberProcess member, String name) throws Exception {
        String root = "/" + name;
        try (ZooKeeper other = SampleData.connect(member.clientAddress())) {
            other.sync("/");
            assertThat(other.getChildren("/", false))
                    .contains(name + "-deleted")
                    .doesNotContain(name + "-erased");
            assertThat(other.getChildren(root + "-deleted", false)).isEmpty();
            for (String closed : List.of(root, root + "-locked")) {
                assertThatThrownBy(() -> other.setData(closed, null, -1))
                        .isInstanceOf(KeeperException.NoAuthException.class);
            }
        }
        try (ZooKeeper tenant = logIn(member, name)) {
            assertThat(tenant.getChildren(root, false)).containsExactly("own");
            assertThatThrownBy(() -> SampleData.create(tenant, root + "/more", CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.QuotaExceededException.class);
            assertThatThrownBy(() -> SampleData.create(tenant, "/outside", CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
    }

    /** Returns one line for each tenant: its definition and its usage. */
    static List<String> dump(MemberProcess member) {
        try (var admin = new AdminClient()) {
            return admin.tenants(member.adminAddress(), TOKEN).join().tenants().stream()
                    .map(tenant ->
                            AdminJson.write(tenant.spec()) + " znodes=" + tenant.znodes() + " bytes=" + tenant.bytes())
                    .toList();
        }
    }

    private static ZooKeeper logIn(MemberProcess member, String name) throws IOException {
        var client = new ZooKeeper(member.clientAddress(), SampleData.SESSION_TIMEOUT_MS, event -> {});
        client.addAuthInfo("digest", (name + ":" + PASSWORD).getBytes(UTF_8));
        return client;
    }
}
