package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.IssuedPasswords;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a restore brings back the credentials of tenants only as the user chooses. */
@Tag("integration")
class TenantCredentialsTest {
    private static final String OPTION = "--tenant-credentials";
    private static final String DIGEST_HASH = "c2VjcmV0c2VjcmV0c2VjcmV0MTI=";

    @TempDir
    Path folder;

    private static String password(String tenant) {
        return "the-password-of-" + tenant;
    }

    private static TenantSpec tenant(String name, boolean hasPassword, String... identities) {
        List<String> hashes = hasPassword ? List.of(TenantSpec.passwordHash(name, password(name))) : List.of();
        return new TenantSpec(name, "/" + name, List.of(identities), hashes, TenantSpec.Limits.NONE);
    }

    private Path backUp(List<TenantSpec> tenants) throws Exception {
        Path backup = folder.resolve("zk.qbk");
        try (var source = new InProcessEnsemble(folder.resolve("source"), 1);
                var admin = new AdminClient()) {
            for (TenantSpec tenant : tenants) {
                admin.setTenant(address(source), InProcessEnsemble.TOKEN, new SetTenantRequest(tenant, false, null))
                        .join();
            }
            source.cli().ok(line("backup", backup));
        }
        return backup;
    }

    private static URI address(InProcessEnsemble ensemble) {
        return URI.create("http://" + ensemble.adminAddress(1));
    }

    @Test
    void restoreRefusesUntilTheUserChooses() throws Exception {
        Path backup = backUp(List.of(tenant("shop", true, "digest:old:" + DIGEST_HASH), tenant("locked", false)));
        Path data = folder.resolve("data");

        assertThat(new Cli().fails(ExitCode.CONFLICT, line("restore", backup, "--data-dir", data, "--yes")))
                .contains("shop (1 password, digest:old)", OPTION + " keep", OPTION + " drop")
                .doesNotContain("locked (", DIGEST_HASH);
        assertThat(data.toFile().list()).containsExactly("lock");
        assertThat(new Cli().fails(ExitCode.USAGE, line("restore", backup, "--data-dir", data, OPTION, "yes")))
                .contains("keep, drop or drop-issued");
        new Cli().fails(ExitCode.USAGE, line("restore", backup, "--path", "/shop", OPTION, "drop"));
    }

    @Test
    void restoreNamesWhatItDropsAndKeeps() throws Exception {
        Path backup = backUp(
                List.of(tenant("shop", true), tenant("ns.app", true, "sasl:app").withOwner("uid")));

        assertThat(new Cli()
                        .ok(line("restore", backup, "--data-dir", folder.resolve("a"), OPTION, "drop-issued"))
                        .err())
                .containsPattern("Dropped .*: ns.app \\(1 password\\)\\.")
                .containsPattern("Kept .*: ns.app \\(sasl:app\\), shop \\(1 password\\)");
        assertThat(new Cli()
                        .ok(line("restore", backup, "--data-dir", folder.resolve("b"), OPTION, "drop"))
                        .err())
                .containsPattern("Dropped .*: ns.app \\(1 password, sasl:app\\), shop \\(1 password\\)")
                .doesNotContain("Kept");
    }

    @Test
    void backupWithoutCredentialsNeedsNoOption() throws Exception {
        Path backup = backUp(List.of(tenant("shop.app", false).withOwner("uid")));
        new Cli().ok(line("restore", backup, "--data-dir", folder.resolve("data")));
    }

    /** Their votes then do not count for each other. */
    @Test
    void membersThatChoseDifferentlyGetDifferentIncarnations() throws Exception {
        Path backup =
                backUp(List.of(tenant("shop", true), tenant("shop.app", true).withOwner("uid")));
        var incarnations = new ArrayList<Long>();
        for (String choice : List.of("keep", "drop", "drop-issued", "drop")) {
            Path data = folder.resolve("data" + incarnations.size());
            new Cli().ok(line("restore", backup, "--data-dir", data, "--cluster-id=new", OPTION, choice));
            incarnations.add(new OfflineDataDir(data, null).owner().incarnation());
        }
        assertThat(incarnations.subList(0, 3)).doesNotHaveDuplicates();
        assertThat(incarnations.get(3)).isEqualTo(incarnations.get(1));
    }

    /** The operator's Job chooses with the variable. */
    @SeededTest(fixed = 1, from = 1)
    void exactlyTheChosenCredentialsWork(Seeds seeds, @TempDir Path parent) {
        seeds.run(seed -> {
            folder = Files.createDirectory(parent.resolve("seed-" + seed));
            restoreDrawnTenants(new Random(seed));
        });
    }

    private void restoreDrawnTenants(Random random) throws Exception {
        List<TenantSpec> tenants = IntStream.range(0, 16)
                .mapToObj(i -> {
                    String[] identities = random.nextBoolean() ? new String[] {"sasl:user" + i} : new String[0];
                    TenantSpec tenant = tenant("ns.app" + i, random.nextInt(4) > 0, identities);
                    return random.nextBoolean() ? tenant.withOwner("uid") : tenant;
                })
                .toList();
        Path backup = backUp(tenants);

        for (String choice : List.of("keep", "drop", "drop-issued")) {
            try (var restored = new InProcessEnsemble(folder.resolve(choice), 0);
                    var admin = new AdminClient()) {
                String member = restored.serverLine(1);
                restored.configure(member);
                new Cli()
                        .env("QUORATE_TENANT_CREDENTIALS", choice)
                        .ok(line("restore", backup, "--data-dir", restored.dataDir(1), "--member", member));
                restored.start(1);
                restored.awaitServing();

                List<TenantSpec> expected =
                        tenants.stream().map(each -> model(each, choice)).toList();
                assertThat(admin.tenants(address(restored), InProcessEnsemble.TOKEN)
                                .join()
                                .tenants())
                        .extracting(TenantsResponse.Tenant::spec)
                        .containsExactlyInAnyOrderElementsOf(expected);
                for (TenantSpec tenant : expected) {
                    boolean hasPassword = !tenant.passwordHashes().isEmpty();
                    Path file = Files.writeString(folder.resolve("password"), password(tenant.name()));
                    restored.cli()
                            .start(line("ls", tenant.path(), "--digest-user", tenant.name(), "--password-file", file))
                            .exits(hasPassword ? ExitCode.OK : ExitCode.DENIED);
                }
            }
        }
    }

    @Test
    void operatorsPasswordsReplaceThoseOfTheBackup() throws Exception {
        Path backup = backUp(List.of(tenant("ns.app", true).withOwner("uid")));
        String current = "the-current-password";
        Path issued = Files.writeString(folder.resolve("issued"), "ns.app uid\n");
        try (var restored = new InProcessEnsemble(folder.resolve("restored"), 0)) {
            String member = restored.serverLine(1);
            restored.configure(member);
            Cli job = new Cli()
                    .env("QUORATE_TENANT_CREDENTIALS", "drop-issued")
                    .env(IssuedPasswords.VARIABLE, issued.toString());
            var restore = line("restore", backup, "--data-dir", restored.dataDir(1), "--member", member);
            assertThat(job.fails(ExitCode.USAGE, restore)).contains(IssuedPasswords.VARIABLE, "NAME OWNER HASH");

            Files.writeString(issued, "ns.app uid " + TenantSpec.passwordHash("ns.app", current) + "\n");
            job.ok(restore);
            restored.start(1);
            restored.awaitServing();
            for (String password : List.of(password("ns.app"), current)) {
                Path file = Files.writeString(folder.resolve("password"), password);
                restored.cli()
                        .start(line("ls", "/ns.app", "--digest-user", "ns.app", "--password-file", file))
                        .exits(password.equals(current) ? ExitCode.OK : ExitCode.DENIED);
            }
        }
    }

    private static TenantSpec model(TenantSpec tenant, String choice) {
        if (choice.equals("drop-issued") && tenant.owner().isPresent()) {
            return new TenantSpec(tenant.name(), tenant.path(), tenant.identities(), List.of(), tenant.limits());
        }
        return choice.equals("drop") ? tenant.locked() : tenant;
    }
}
