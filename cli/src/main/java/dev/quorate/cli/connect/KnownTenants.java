package dev.quorate.cli.connect;

import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.terminal.CliException;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lists the tenants, if the admin port and its token are at hand. One list serves for a few seconds. */
public final class KnownTenants {
    private static final Duration KEPT = Duration.ofSeconds(5);
    private static final Duration WAIT = Duration.ofSeconds(5);

    private final Supplier<Admin> admins;
    private Optional<List<TenantsResponse.Tenant>> tenants = Optional.empty();
    private long fetchedNs = System.nanoTime() - KEPT.toNanos();

    public KnownTenants(Supplier<Admin> admins) {
        this.admins = admins;
    }

    /** Returns nothing if the members cannot be asked. */
    synchronized Optional<List<TenantsResponse.Tenant>> get() {
        if (System.nanoTime() - fetchedNs >= KEPT.toNanos()) {
            tenants = fetch();
            fetchedNs = System.nanoTime();
        }
        return tenants;
    }

    private Optional<List<TenantsResponse.Tenant>> fetch() {
        try {
            Admin admin = admins.get();
            String token = admin.token(); // first, so that no port is contacted without one
            Endpoint member = admin.serving().getFirst().endpoint();
            var response =
                    admin.client().tenants(member.uri(), token).orTimeout(WAIT.toMillis(), TimeUnit.MILLISECONDS);
            return Optional.of(Admin.read(member, response).tenants());
        } catch (CliException | KubernetesClientException notAtHand) {
            return Optional.empty();
        }
    }
}
