package dev.quorate.cli.operate;

import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One tenant as {@code quorate tenant} shows it. It holds no hash of a password.
 *
 * @param passwordConnections for each password, oldest first, the connections to all members that use it
 * @param connections those to the member that has the most, because the limit applies to each; likewise the watches
 */
public record TenantReport(
        String name,
        String path,
        List<String> identities,
        List<Long> passwordConnections,
        long znodes,
        long bytes,
        long connections,
        long watches,
        TenantSpec.Limits limits) {

    /** Combines the responses of the members. The first one decides which tenants exist. */
    public static List<TenantReport> of(List<TenantsResponse> responses) {
        Map<String, List<TenantsResponse.Tenant>> byName = responses.stream()
                .flatMap(response -> response.tenants().stream())
                .collect(Collectors.groupingBy(tenant -> tenant.spec().name()));
        return responses.getFirst().tenants().stream()
                .map(tenant -> of(tenant, byName.getOrDefault(tenant.spec().name(), List.of())))
                .toList();
    }

    private static TenantReport of(TenantsResponse.Tenant tenant, List<TenantsResponse.Tenant> onMembers) {
        TenantSpec spec = tenant.spec();
        return new TenantReport(
                spec.name(),
                spec.path(),
                spec.credentialIdentities().stream()
                        .map(TenantReport::withoutHash)
                        .toList(),
                spec.passwordHashes().stream()
                        .map(hash -> onMembers.stream()
                                .mapToLong(each -> connectionsUsing(hash, each))
                                .sum())
                        .toList(),
                tenant.znodes(),
                tenant.bytes(),
                onMembers.stream()
                        .mapToLong(TenantsResponse.Tenant::connections)
                        .max()
                        .orElse(0),
                onMembers.stream()
                        .mapToLong(TenantsResponse.Tenant::watches)
                        .max()
                        .orElse(0),
                spec.limits());
    }

    private static long connectionsUsing(String passwordHash, TenantsResponse.Tenant onMember) {
        int index = onMember.spec().passwordHashes().indexOf(passwordHash);
        return index < 0 || index >= onMember.passwordConnections().size()
                ? 0
                : onMember.passwordConnections().get(index);
    }

    static String withoutHash(String identity) {
        return identity.replaceFirst("^(digest:[^:]*):.*", "$1");
    }

    static void print(List<TenantReport> reports, Terminal terminal, boolean json) {
        if (json) {
            terminal.printJson(reports);
            return;
        }
        var table =
                new Table("NAME", "PATH", "CREDENTIALS", "ZNODES", "SIZE", "CONNECTIONS", "WATCHES", "MAX REQUESTS/S");
        for (TenantReport each : reports) {
            int credentials = each.identities.size() + each.passwordConnections.size();
            table.row(
                    each.name,
                    each.path,
                    credentials == 0 ? "locked" : credentials,
                    usage(each.znodes, each.limits.znodes()),
                    each.size(),
                    usage(each.connections, each.limits.connections()),
                    usage(each.watches, each.limits.watches()),
                    each.maxRate());
        }
        terminal.print(table);
    }

    void print(Terminal terminal, boolean json) {
        if (json) {
            terminal.printJson(this);
            return;
        }
        var table = new Table().row("Name", name).row("Path", path);
        identities.forEach(identity -> table.row("Identity", identity));
        for (int i = 0; i < passwordConnections.size(); i++) {
            table.row(
                    i == passwordConnections.size() - 1 ? "Password" : "Old password",
                    Units.count(passwordConnections.get(i), "connection"));
        }
        if (identities.isEmpty() && passwordConnections.isEmpty()) {
            table.row("Credentials", "none, so only superusers can use the subtree");
        }
        terminal.print(table.row("Znodes", usage(znodes, limits.znodes()))
                .row("Size", size())
                .row("Connections per member", usage(connections, limits.connections()))
                .row("Watches per member", usage(watches, limits.watches()))
                .row("Max requests/s per member", maxRate()));
    }

    private String size() {
        return Units.bytes(bytes) + (limits.bytes() == 0 ? "" : " of " + Units.bytes(limits.bytes()));
    }

    private @Nullable Long maxRate() {
        return limits.requestsPerSecond() == 0 ? null : limits.requestsPerSecond();
    }

    private static String usage(long used, long limit) {
        return limit == 0 ? Long.toString(used) : used + " of " + limit;
    }
}
