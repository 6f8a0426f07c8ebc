package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Tenant;
import org.junit.jupiter.api.Test;

/** Tests that a tenant without limits leaves watches and connections for the others. */
class TenantReserveTest extends TenantRig {
    private static final Tenant.Limits NO_LIMITS = new Tenant.Limits(0, 0, 0, 0, 0);
    private static final int WATCHES = 900;
    private static final int CONNECTIONS = 90;
    private static final String PATH = "/t/%s/%04d";

    @Override
    SettingValues adjust(SettingValues values) {
        long watchBytes =
                (long) ReadLimits.HEAP_BYTES_PER_WATCH + PATH.formatted("a", 0).length();
        return super.adjust(values)
                .with(Settings.MEMBER_WATCH_BYTES, WATCHES * watchBytes)
                .with(Settings.MAX_CNXNS, CONNECTIONS);
    }

    @Test
    void soleTenantHasAllOfEachLimit() {
        set(tenant("a", NO_LIMITS, "password"));
        assertThat(watchUntilRefused("a")).isEqualTo(WATCHES);
        assertThat(connectUntilRefused("a", CONNECTIONS - 1)).isEqualTo(CONNECTIONS - 1);
    }

    @Test
    void tenantLeavesWatchesForAnother() {
        addTwoTenants();
        assertThat(watchUntilRefused("a")).isEqualTo(801);
        assertThat(watchUntilRefused("b")).isEqualTo(89);
        assertThat(log.lines())
                .anyMatch(line -> line.contains("tenant a has most of") && line.contains("quorate.watchBytesLimit"));
        assertThat(clients.tenants().getFirst().counts().refusedWatches()).isOne();
    }

    @Test
    void tenantLeavesConnectionsForAnother() {
        addTwoTenants();
        assertThat(connectUntilRefused("a", CONNECTIONS)).isEqualTo(81);
        assertThat(connectUntilRefused("b", 8)).isEqualTo(8);
        assertThat(clients.tenants().getFirst().counts().refusedConnections()).isOne();
    }

    @Test
    void buffersOfOpenConnectionsLeaveAReserveOnceThereIsASecondTenant() {
        set(tenant("a", NO_LIMITS, "password"));
        RecordedConnection connection = logIn("a:password");
        assertThat(connection.leavesReserve).isFalse();
        set(tenant("b", NO_LIMITS, "password"));
        assertThat(connection.leavesReserve).isTrue();
    }

    private void addTwoTenants() {
        set(tenant("a", NO_LIMITS, "password"));
        set(tenant("b", NO_LIMITS, "password"));
    }

    private int watchUntilRefused(String tenant) {
        RecordedConnection connection = logIn(tenant + ":password");
        int watches = 0;
        while (call(connection, new Request.Exists(PATH.formatted(tenant, watches), true))
                        .error()
                == ErrorCode.NO_NODE) {
            watches++;
        }
        return watches;
    }

    private int connectUntilRefused(String tenant, int atMost) {
        int connections = 0;
        while (connections < atMost && !logIn(tenant + ":password").closed) {
            connections++;
        }
        return connections;
    }
}
