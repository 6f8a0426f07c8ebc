package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no command opens a tenant's data without {@code --allow-open-data}. */
@Tag("integration")
class TenantExposureTest {
    @TempDir
    Path folder;

    private InProcessEnsemble ensemble;
    private Cli anyone;
    private Cli superuser;
    private Cli superuserWithoutToken;
    private Path backup;

    @BeforeEach
    void start() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "the-password-of-the-superuser-123");
        ensemble = new InProcessEnsemble(folder, 1, "quorate.superPasswordFile=" + password);
        anyone = ensemble.cli();
        superuser = anyone.env("QUORATE_DIGEST_USER", "super").env("QUORATE_PASSWORD_FILE", password.toString());
        superuserWithoutToken = superuser.env("QUORATE_TOKEN", "");
        anyone.ok("tenant", "shop", "--path", "/apps/shop");
        superuser.ok("create", "/apps/shop/secret", "text");
        backup = folder.resolve("zk.qbk");
        anyone.ok(line("backup", backup));
    }

    @AfterEach
    void stop() {
        ensemble.close();
    }

    @Test
    void onlyAnEmptyTenantIsDeletedWithoutAnOption() {
        assertThat(anyone.fails(ExitCode.CONFLICT, "tenant", "shop", "--delete", "--yes"))
                .contains("2 znodes at /apps/shop", "--allow-open-data");
        anyone.fails(ExitCode.DENIED, "get", "/apps/shop/secret");
        anyone.ok("tenant", "shop", "--delete", "--yes", "--allow-open-data");
        anyone.ok("get", "/apps/shop/secret");

        anyone.ok("tenant", "new", "--path", "/apps/new");
        superuser.ok("set", "/apps/new", "1");
        anyone.fails(ExitCode.CONFLICT, "tenant", "new", "--delete", "--yes");
        superuser.ok("set", "/apps/new", "");
        anyone.ok("tenant", "new", "--delete", "--yes");
    }

    @Test
    void copyMustGoIntoATenant() {
        for (Cli cli : new Cli[] {superuser, superuserWithoutToken, anyone}) {
            for (String from : new String[] {"/", "/apps", "/apps/shop", "/apps/shop/secret"}) {
                assertThat(cli.fails(
                                ExitCode.CONFLICT, line("restore", backup, "--path", from, "--to", "/copy", "--yes")))
                        .contains("of tenant shop", "--allow-open-data");
            }
        }
        anyone.fails(ExitCode.NOT_FOUND, "get", "/copy");

        superuser.ok(line("restore", backup, "--path", "/apps/shop", "--to", "/apps/shop/before"));
        anyone.ok("tenant", "newer", "--path", "/newer");
        superuser.ok(line("restore", backup, "--path", "/apps/shop", "--to", "/newer"));
        anyone.ok(line("restore", backup, "--path", "/apps/shop", "--to", "/copy", "--allow-open-data"));
    }

    @Test
    void undoInPlaceNeedsATenantThatIsKnownToExist() {
        superuser.ok("delete", "/apps/shop/secret", "--yes");
        assertThat(superuser.ok(line("restore", backup, "--path", "/")).err()).isEmpty();
        anyone.fails(ExitCode.DENIED, "get", "/apps/shop/secret");

        anyone.ok("tenant", "shop", "--delete", "--delete-data", "--yes");
        anyone.ok("create", "/apps/shop");
        for (Cli cli : List.of(superuser, superuserWithoutToken, anyone.env("QUORATE_TOKEN", ""))) {
            assertThat(cli.fails(ExitCode.CONFLICT, line("restore", backup, "--path", "/apps")))
                    .contains("QUORATE_ENDPOINTS");
        }
        anyone.fails(ExitCode.NOT_FOUND, "get", "/apps/shop/secret");

        anyone.ok("tenant", "shop", "--path", "/apps/shop", "--adopt", "--yes");
        superuser.ok(line("restore", backup, "--path", "/apps"));
    }

    @Test
    void exportNeedsAclsOnTheTenantsZnodes() {
        Path target = folder.resolve("exported");
        assertThat(anyone.fails(ExitCode.CONFLICT, line("export", backup, "--to", target)))
                .contains("2 znodes of tenant shop", "--allow-open-data");
        assertThat(anyone.fails(ExitCode.CONFLICT, line("export", "--live", "--to", target, "--yes")))
                .doesNotContain("Fencing");
        assertThat(ensemble.status(1).migration()).returns(MigrationStatus.Phase.NONE, MigrationStatus::phase);
        anyone.ok(line("export", backup, "--to", target, "--allow-open-data"));

        superuser.ok("acl", "/apps/shop", "--set=sasl:shop:cdrwa", "--yes");
        superuser.ok("acl", "/apps/shop/secret", "--set=sasl:shop:cdrwa", "--yes");
        assertThat(anyone.ok(line("export", "--live", "--to", folder.resolve("closed"), "--yes"))
                        .err())
                .contains("only ACLs protect /apps/shop");
    }
}
