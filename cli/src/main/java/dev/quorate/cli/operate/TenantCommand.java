package dev.quorate.cli.operate;

import dev.quorate.admin.DeleteTenantRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.backup.restore.TenantExposure;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.InPlugin;
import dev.quorate.cli.command.OpenDataOption;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate tenant}: lists the tenants, and shows, creates, changes or deletes one. */
@Command(
        name = "tenant",
        header = "List the tenants, or create, change or delete one.",
        description = {
            "A tenant's clients can use only its subtree, and no other client but a superuser can use that subtree.",
            "Options that are not given keep their values. It needs the admin token and feature level 3."
        })
@Connects(Connects.Port.ADMIN)
@Examples({
    "quorate tenant --token-file /etc/quorate/admin.token",
    "quorate tenant kafka --path /apps/kafka --add-password-file kafka.password --max-znodes 100000",
    "quorate tenant solr --path /solr --adopt --add-identity x509:CN=solr",
    "quorate tenant kafka --revoke-old-passwords",
    "quorate tenant kafka --delete --delete-data"
})
@InPlugin(
        description = "List the tenants, or show one.",
        without = {
            "--path",
            "--adopt",
            "--add-password-file",
            "--revoke-old-passwords",
            "--add-identity",
            "--remove-identity",
            "--lock",
            "--max-znodes",
            "--max-bytes",
            "--max-connections",
            "--max-watches",
            "--max-requests-per-second",
            "--delete",
            "--delete-data",
            OpenDataOption.NAME,
            "--yes"
        },
        examples = "kubectl quorate tenant zk")
public final class TenantCommand extends CliCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The tenant. Default: list all.")
    private @Nullable String name;

    @Mixin
    private TenantOptions changes = new TenantOptions();

    @Option(
            names = "--delete",
            description = "Delete the tenant. If it has data, also give --delete-data or " + OpenDataOption.NAME + ".")
    private boolean delete;

    @Option(names = "--delete-data", description = "With --delete, also delete the subtree.")
    private boolean deleteData;

    @Mixin
    private OpenDataOption openData = new OpenDataOption();

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    record Deleted(String name, boolean dataDeleted) {}

    @Override
    protected void run() {
        if (name == null && (delete || changes.isGiven())) {
            throw CliException.usage("Name the tenant to change");
        }
        if (delete && changes.isGiven()) {
            throw CliException.usage("--delete cannot be combined with another change");
        }
        if (deleteData && !delete) {
            throw CliException.usage("--delete-data needs --delete");
        }
        Admin admin = target().admin();
        String token = admin.token();
        List<Admin.Member> members = admin.serving();
        Endpoint first = members.getFirst().endpoint();
        TenantsResponse current = Admin.read(first, admin.client().tenants(first.uri(), token));
        if (name == null) {
            TenantReport.print(reports(members), terminal(), output.isJson());
        } else if (delete) {
            delete(first, find(current, name).orElseThrow(this::notFound), current.version());
        } else {
            if (changes.isGiven()) {
                change(first, name, current);
            }
            // The first member has applied the change.
            reports(members).stream()
                    .filter(report -> report.name().equals(name))
                    .findFirst()
                    .orElseThrow(this::notFound)
                    .print(terminal(), output.isJson());
        }
    }

    private static Optional<TenantsResponse.Tenant> find(TenantsResponse response, String name) {
        return response.tenants().stream()
                .filter(each -> each.spec().name().equals(name))
                .findFirst();
    }

    private CliException notFound() {
        return new CliException(ExitCode.NOT_FOUND, "There is no tenant " + name);
    }

    private List<TenantReport> reports(List<Admin.Member> members) {
        Admin admin = target().admin();
        List<String> uncounted = members.getFirst().status().members().stream()
                .map(MemberStatus.Member::id)
                .filter(id ->
                        members.stream().noneMatch(member -> member.status().id() == id))
                .map(String::valueOf)
                .toList();
        if (!uncounted.isEmpty()) {
            terminal()
                    .note("Warning: the connections and watches of " + (uncounted.size() == 1 ? "member " : "members ")
                            + String.join(", ", uncounted)
                            + " are not counted, because only members that respond and serve are asked");
        }
        return TenantReport.of(members.stream()
                .map(member -> Admin.read(
                        member.endpoint(),
                        admin.client().tenants(member.endpoint().uri(), admin.token())))
                .toList());
    }

    private void change(Endpoint member, String tenant, TenantsResponse current) {
        TenantSpec before =
                find(current, tenant).map(TenantsResponse.Tenant::spec).orElse(null);
        TenantSpec after = changes.applyTo(tenant, before);
        if (before == null && changes.adopts()) {
            confirm.require(
                    terminal(),
                    "Adopt " + after.path() + "? Clients without a credential of " + tenant
                            + " then lose access to it.");
        } else if (before != null
                && !(after.identities().containsAll(before.identities())
                        && after.passwordHashes().containsAll(before.passwordHashes()))) {
            confirm.require(terminal(), "Revoke credentials of " + tenant + "? The sessions that use them are closed.");
        }
        Admin admin = target().admin();
        var request = new SetTenantRequest(after, changes.adopts(), current.version());
        Admin.change(member, admin.client().setTenant(member.uri(), admin.token(), request));
    }

    private void delete(Endpoint member, TenantsResponse.Tenant tenant, long version) {
        TenantSpec spec = tenant.spec();
        if (!deleteData && TenantExposure.hasData(tenant)) {
            openData.require("Nothing was deleted. Without tenant " + spec.name() + ", only ACLs would protect its "
                    + Units.count(tenant.znodes(), "znode") + " at " + spec.path()
                    + ". --lock keeps the data closed, and --delete-data deletes it");
        }
        confirm.require(
                terminal(),
                deleteData
                        ? "Delete tenant " + spec.name() + " and " + Units.count(tenant.znodes(), "znode") + " at "
                                + spec.path() + "?"
                        : "Delete tenant " + spec.name() + "? Every client that its ACLs admit can then use "
                                + spec.path() + ". --lock would keep it closed.");
        Admin admin = target().admin();
        var remaining = new TenantsResponse(version, List.of(tenant));
        while (!remaining.tenants().isEmpty()) {
            var request = new DeleteTenantRequest(spec.name(), deleteData, remaining.version());
            remaining = Admin.change(member, admin.client().deleteTenant(member.uri(), admin.token(), request));
        }
        output.print(
                terminal(),
                new Deleted(spec.name(), deleteData),
                "Deleted tenant " + spec.name() + (deleteData ? " and " : ", and kept ") + spec.path());
    }
}
