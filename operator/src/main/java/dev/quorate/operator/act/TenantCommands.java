package dev.quorate.operator.act;

import dev.quorate.admin.DeleteTenantRequest;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.operator.act.AdminClients.Endpoint;
import dev.quorate.operator.client.ReconcileThreads;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.tenant.TenantListing;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists and changes the tenants of one ensemble through a fixed set of members. A listing has all tenants, so their
 * reconciliations share it for a few seconds. Thread-safe.
 */
public final class TenantCommands {
    private static final long TIMEOUT_SECONDS = 12;
    private static final Duration MAX_LISTING_AGE = Duration.ofSeconds(4);
    private static final Logger LOG = LoggerFactory.getLogger(TenantCommands.class);

    /** @param responder a member that has responded, and gets the changes that are based on this listing */
    public record Listed(TenantListing listing, Endpoint responder) {}

    private record Fetch(long startedNanos, CompletableFuture<Optional<Listed>> result) {}

    private record Response(Endpoint member, TenantsResponse body) {}

    private final KubernetesClient client;
    private final ResourceNames names;
    private final List<Endpoint> members;
    private final boolean allMembers;
    private @Nullable Fetch last;

    /**
     * @param members those that are in sync
     * @param allMembers whether no other member has a Pod
     */
    public TenantCommands(KubernetesClient client, ResourceNames names, List<Endpoint> members, boolean allMembers) {
        this.client = client;
        this.names = names;
        this.members = List.copyOf(members);
        this.allMembers = allMembers;
    }

    /** Whether this object asks exactly these members. */
    public boolean asks(List<Endpoint> others, boolean all) {
        return members.equals(others) && allMembers == all;
    }

    /** Returns a recent listing, or empty if no member responds. */
    public Optional<Listed> list() {
        try {
            return await(fetch());
        } catch (StaleViewException | StepRefusedException e) {
            LOG.info("Failed to list the tenants of {}: {}", names, e.getMessage());
            return Optional.empty();
        }
    }

    private synchronized CompletableFuture<Optional<Listed>> fetch() {
        Fetch fetch = last;
        if (fetch == null
                || (fetch.result.isDone() && System.nanoTime() - fetch.startedNanos > MAX_LISTING_AGE.toNanos())) {
            String token = AdminToken.read(client, names);
            List<CompletableFuture<Optional<Response>>> responses =
                    members.stream().map(member -> ask(member, token)).toList();
            fetch = new Fetch(
                    System.nanoTime(),
                    CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                            .thenApply(done -> merge(responses.stream()
                                    .flatMap(response -> response.join().stream())
                                    .toList())));
            last = fetch;
        }
        return fetch.result;
    }

    private CompletableFuture<Optional<Response>> ask(Endpoint member, String token) {
        return member.client()
                .tenants(member.address(), token)
                .thenApply(body -> Optional.of(new Response(member, body)))
                .exceptionally(failure -> {
                    LOG.info("Failed to list the tenants at {}: {}", member.address(), failure.getMessage());
                    return Optional.empty();
                });
    }

    private Optional<Listed> merge(List<Response> responses) {
        boolean complete = allMembers && responses.size() == members.size();
        List<TenantsResponse> bodies = responses.stream().map(Response::body).toList();
        return responses.stream()
                .findFirst()
                .map(first -> new Listed(TenantListing.of(bodies, complete), first.member));
    }

    /** Creates a tenant or replaces its definition. It never adopts a znode, which could hold another client's data. */
    public void set(TenantSpec tenant, Listed basis) {
        var request = new SetTenantRequest(tenant, false, basis.listing.version());
        Endpoint member = basis.responder;
        change(member.client().setTenant(member.address(), AdminToken.read(client, names), request));
    }

    /** Deletes the next part of a tenant's data, and the tenant with the last part. */
    void deleteData(String tenant, Listed basis) {
        var request = new DeleteTenantRequest(tenant, true, basis.listing.version());
        Endpoint member = basis.responder;
        change(member.client().deleteTenant(member.address(), AdminToken.read(client, names), request));
    }

    private void change(CompletableFuture<TenantsResponse> response) {
        try {
            await(response);
        } finally {
            synchronized (this) {
                last = null;
            }
        }
    }

    private static <T> T await(CompletableFuture<T> response) {
        try {
            return ReconcileThreads.await(response, TIMEOUT_SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof RequestRefusedException refused
                    && refused.status() < HttpURLConnection.HTTP_INTERNAL_ERROR
                    && !"BadVersion".equals(refused.response().code())) {
                throw new StepRefusedException(
                        Problem.Reason.MemberRefused,
                        "The ensemble refused the change: " + refused.response().error());
            }
            throw new StaleViewException("The tenants have changed, or a member did not respond: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StaleViewException("Interrupted while waiting for a member");
        }
    }
}
