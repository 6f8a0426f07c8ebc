package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.EventType;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.tree.model.WatcherType;
import dev.quorate.testkit.TestCa;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a member admits the clients of tenants, limits them, and revokes their credentials. */
class TenantClientsTest extends TenantRig {
    private static final Request READ = new Request.GetData("/t/a", false);

    private boolean skipsAcl;

    @Override
    SettingValues adjust(SettingValues values) {
        return super.adjust(values).with(Settings.SKIP_ACL, skipsAcl);
    }

    @Test
    void aclOfAnOldPasswordAdmitsTheNewOneButNoOtherUser() {
        set(tenant("a", Tenant.Limits.NONE, "old"));
        RecordedConnection old = logIn("a:old");
        var ofOldPassword = List.of(new Acl(Acl.ALL, new AuthIdentity("digest", "a:hashOfOld")));
        var ofOtherUser = List.of(new Acl(Acl.ALL, new AuthIdentity("digest", "ab:hash")));
        call(old, write(creation("/t/a/own", CreateMode.PERSISTENT, ofOldPassword)));
        call(old, write(creation("/t/a/other", CreateMode.PERSISTENT, ofOtherUser)));

        set(tenant("a", Tenant.Limits.NONE, "old", "new"));
        RecordedConnection rotated = logIn("a:new");
        assertThat(call(old, READ).error()).isEqualTo(ErrorCode.OK);
        assertThat(clients.tenants().getFirst().passwordConnections()).containsExactly(1L, 1L);
        set(tenant("a", Tenant.Limits.NONE, "new"));

        assertThat(call(rotated, new Request.GetData("/t/a/own", false)).error())
                .isEqualTo(ErrorCode.OK);
        assertThat(call(rotated, new Request.GetData("/t/a/other", false)).error())
                .isEqualTo(ErrorCode.NO_AUTH);
        assertThat(old.closed).isTrue();
    }

    @Test
    void revocationClosesTheSessionAndFailsItsWritesInFlight() {
        Tenant tenant = tenant("a", Tenant.Limits.NONE, "password");
        set(tenant);
        RecordedConnection byPassword = logIn("a:password");
        RecordedConnection bySasl = connect();
        call(bySasl, new Request.Sasl(Bytes.utf8("a-user")));
        call(bySasl, write(creation("/t/a/lock", CreateMode.EPHEMERAL, Acl.OPEN)));
        RecordedConnection anonymous = connect();

        forwarder.submit(Caller.ENSEMBLE, new Command.SetTenant(tenant.locked(), false, -1), (zxid, outcome) -> {});
        send(byPassword, create("/t/a/late"), create("/late"));
        commitAll();

        assertThat(List.of(byPassword, bySasl)).allMatch(connection -> connection.closed);
        assertThat(replica.tree().sessions()).map(Session::id).containsExactly(anonymous.sessionId);
        assertThat(clients.tenants().getFirst().usage().znodes()).isOne();
        assertThat(replica.tree().znodes().find("/late")).isNull();
        assertThat(call(anonymous, READ).error()).isEqualTo(ErrorCode.NO_AUTH);
    }

    @Test
    void wrongPasswordAndASecondTenantFailAuthentication() {
        set(tenant("a", Tenant.Limits.NONE, "password"));
        set(tenant("b", Tenant.Limits.NONE, "password"));

        for (Request second : List.of(digest("b:password"), new Request.Sasl(Bytes.utf8("b-user")))) {
            RecordedConnection both = logIn("a:password");
            assertThat(call(both, second).error()).isEqualTo(ErrorCode.AUTH_FAILED);
            assertThat(both.closed).isTrue();
        }
        assertThat(call(connect(), digest("a:wrong")).error()).isEqualTo(ErrorCode.AUTH_FAILED);
        assertThat(clients.tenants()).map(TenantStatus::connections).containsOnly(0);
    }

    @Test
    void resumedSessionGivesAnotherClientNothingOfTheTenant() {
        set(tenant("a", Tenant.Limits.NONE, "password"));
        set(tenant("b", Tenant.Limits.NONE, "password"));
        RecordedConnection first = logIn("a:password");
        call(first, write(creation("/t/a/lock", CreateMode.EPHEMERAL, Acl.OPEN)));
        call(first, new Request.AddWatch("/t/a", AddWatchMode.PERSISTENT_RECURSIVE));

        for (String credentials : List.of("nobody:password", "b:password", "a:password")) {
            RecordedConnection resumed = connect(first.sessionId, first.password);
            call(resumed, digest(credentials));
            boolean isOwner = credentials.startsWith("a:");

            assertThat(call(resumed, new Request.GetEphemerals("")))
                    .isEqualTo(new Response.Ephemerals(isOwner ? List.of("/t/a/lock") : List.of()));
            assertThat(call(resumed, READ).error()).isEqualTo(isOwner ? ErrorCode.OK : ErrorCode.NO_AUTH);
            administer(new Command.SetData("/t/a", Bytes.EMPTY, -1));
            assertThat(events(resumed)).isEmpty();
        }
    }

    @Test
    void watchesFromAboveAndFromBeforeTheAdoptionStaySilent() {
        RecordedConnection outsider = connect();
        List.of("/t", "/t/a", "/t/a/x").forEach(path -> call(outsider, create(path)));
        call(outsider, new Request.AddWatch("/", AddWatchMode.PERSISTENT_RECURSIVE));
        call(outsider, new Request.GetChildren("/t/a", true, false));
        set(tenant("a", Tenant.Limits.NONE, "password"));

        call(logIn("a:password"), create("/t/a/secret"));
        administer(creation("/t/visible", CreateMode.PERSISTENT, Acl.OPEN));
        administer(new Command.DeleteTenant("a", true, -1, List.of("/t/a/x", "/t/a/secret")));

        assertThat(clients.tenants()).isEmpty();
        assertThat(events(outsider)).containsExactly("/t/visible");
    }

    /** A client that could tell which of its watches are gone would learn the names of the tenant's znodes. */
    @ParameterizedTest
    @ValueSource(strings = {"", "b:password"})
    void hiddenChangeConsumesNoWatch(String credentials) {
        set(tenant("b", Tenant.Limits.NONE, "password"));
        List.of("/t/a", "/t/a/adopted", "/t/a/data", "/t/a/parent")
                .forEach(path -> administer(creation(path, CreateMode.PERSISTENT, Acl.OPEN)));
        RecordedConnection spy = connect();
        call(spy, new Request.GetData("/t/a/adopted", true));
        call(spy, new Request.GetChildren("/t/a/adopted", true, false));
        set(tenant("a", Tenant.Limits.NONE, "password"));
        if (!credentials.isEmpty()) {
            call(spy, digest(credentials));
        }
        call(
                spy,
                new Request.SetWatches(
                        0,
                        List.of("/t/a/data"),
                        List.of("/t/a/parent/new"),
                        List.of("/t/a/parent"),
                        List.of(),
                        List.of()));
        long watchesOfB = clients.tenants().getLast().usage().watches();

        administer(new Command.Delete("/t/a/adopted", -1));
        administer(new Command.SetData("/t/a/data", Bytes.EMPTY, -1));
        administer(creation("/t/a/parent/new", CreateMode.PERSISTENT, Acl.OPEN));

        assertThat(events(spy)).isEmpty();
        assertThat(clients.tenants().getLast().usage().watches()).isEqualTo(watchesOfB);
        for (String path : List.of("/t/a/adopted", "/t/a/data", "/t/a/parent/new")) {
            assertThat(call(spy, new Request.CheckWatches(path, WatcherType.DATA))
                            .error())
                    .isEqualTo(ErrorCode.OK);
        }
        for (String path : List.of("/t/a/adopted", "/t/a/parent")) {
            assertThat(call(spy, new Request.RemoveWatches(path, WatcherType.CHILDREN))
                            .error())
                    .isEqualTo(ErrorCode.OK);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientThatRestoresWatchesBeforeItsLoginMissesNoEvent(boolean inOneBatch) {
        set(tenant("a", Tenant.Limits.NONE, "password"));
        set(tenant("b", Tenant.Limits.NONE, "password"));
        List.of("/t/a/changed", "/t/a/deleted", "/t/a/same")
                .forEach(path -> administer(creation(path, CreateMode.PERSISTENT, Acl.OPEN)));
        var restore = new Request.SetWatches(
                lastZxid,
                List.of("/t/a/changed", "/t/a/deleted", "/t/a/same", "/t/b/other"),
                List.of("/t/a/absent", "/t/a/created"),
                List.of("/t/a"),
                List.of(),
                List.of());
        administer(new Command.SetData("/t/a/changed", Bytes.EMPTY, -1));
        administer(new Command.Delete("/t/a/deleted", -1));
        RecordedConnection client = connect();

        if (!inOneBatch) {
            call(client, restore);
        }
        administer(creation("/t/a/created", CreateMode.PERSISTENT, Acl.OPEN));
        if (inOneBatch) {
            send(client, restore, digest("a:password"));
        } else {
            send(client, new Request.Sasl(Bytes.utf8("a-user")));
        }

        assertThat(client.sent)
                .filteredOn(WatchEvent.class::isInstance)
                .containsExactly(
                        new WatchEvent(client.sessionId, EventType.DATA_CHANGED, "/t/a/changed", -1),
                        new WatchEvent(client.sessionId, EventType.DELETED, "/t/a/deleted", -1),
                        new WatchEvent(client.sessionId, EventType.CREATED, "/t/a/created", -1),
                        new WatchEvent(client.sessionId, EventType.CHILDREN_CHANGED, "/t/a", -1));
        client.sent.clear();
        List.of("/t/a/changed", "/t/a/same", "/t/a/same")
                .forEach(path -> administer(new Command.SetData(path, Bytes.EMPTY, -1)));
        administer(creation("/t/a/absent", CreateMode.PERSISTENT, Acl.OPEN));
        assertThat(events(client)).containsExactly("/t/a/same", "/t/a/absent");
    }

    /** A write waits behind reads with large replies, and its client can measure that wait. */
    @Test
    void refusedReadDelaysNoWriteWhateverTheSizeOfItsZnode() {
        set(tenant("a", Tenant.Limits.NONE, "password"));
        set(tenant("b", Tenant.Limits.NONE, "password"));
        administer(new Command.SetData("/t/a", new Bytes(new byte[600_000]), -1));

        send(logIn("b:password"), create("/t/b/first"), READ, READ, create("/t/b/second"));

        assertThat(forwarder.size()).isEqualTo(2);
    }

    /** A new stats znode counts the subtree that it is about. */
    @Test
    void quotaOnAQuotaRevealsNothingOfATenant() {
        set(tenant("a", Tenant.Limits.NONE, "password"));
        RecordedConnection outsider = connect();
        String quotas = "/zookeeper/quota/zookeeper";
        for (String path : List.of(quotas, quotas + "/quota", quotas + "/quota/t")) {
            assertThat(call(outsider, create(path)).error()).isEqualTo(ErrorCode.OK);
        }

        for (String path : List.of(quotas + "/quota/t/a", quotas + "/quota/t/zookeeper_stats")) {
            assertThat(call(outsider, create(path)).error()).isEqualTo(ErrorCode.NO_AUTH);
        }
    }

    @Test
    void tenantFindsItsRootAndKeepersFlagsWhateverTheAclsAboveIt() {
        set(tenant("a", Tenant.Limits.NONE, "password"));
        call(connect(), write(new Command.SetAcl("/t", List.of(new Acl(Acl.ALL, new AuthIdentity("sasl", "x"))), -1)));
        RecordedConnection client = logIn("a:password");

        for (String path : List.of("/", "/t", "/t/a")) {
            assertThat(call(client, new Request.Exists(path, false)).error()).isEqualTo(ErrorCode.OK);
            assertThat(call(client, create(path)).error()).isEqualTo(ErrorCode.NODE_EXISTS);
        }
        assertThat(call(client, new Request.GetData("/keeper/feature_flags", false)))
                .isInstanceOf(Response.Data.class);
        assertThat(call(client, new Request.GetData("/keeper/api_version", false))
                        .error())
                .isEqualTo(ErrorCode.NO_NODE);
        // A client with ADMIN on the root may replace the first ACL of /zookeeper.
        assertThat(call(client, write(new Command.SetAcl("/zookeeper", Acl.OPEN, -1)))
                        .error())
                .isEqualTo(ErrorCode.NO_AUTH);
    }

    @Test
    void connectionAboveTheLimitIsClosedWithoutLosingItsSession() {
        set(tenant("a", new Tenant.Limits(0, 0, 1, 0, 0), "password"));
        RecordedConnection first = logIn("a:password");

        RecordedConnection second = logIn("a:password");
        assertThat(second.closed).isTrue();
        assertThat(second.replies()).isEmpty();
        assertThat(clients.tenants().getFirst().counts().refusedConnections()).isOne();

        clients.onDisconnected(first);
        RecordedConnection resumed = connect(second.sessionId, second.password);
        call(resumed, digest("a:password"));
        assertThat(call(resumed, READ).error()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void certificateCountsTowardTheConnectionLimit() {
        var certificate = new TestCa("ca").issue("CN=app").certificate();
        set(new Tenant(
                "a", "/t/a", List.of(new AuthIdentity("x509", "CN=app")), List.of(), new Tenant.Limits(0, 0, 1, 0, 0)));
        var connections = List.of(new RecordedConnection(), new RecordedConnection());

        for (RecordedConnection connection : connections) {
            connection.certificates = List.of(certificate);
            connect(connection, 0, new byte[16]);
        }

        assertThat(call(connections.getFirst(), READ).error()).isEqualTo(ErrorCode.OK);
        assertThat(connections.getLast().closed).isTrue();
    }

    @Test
    void watchLimitCoversAllSessionsOfTheTenantAndNoOthers() {
        set(tenant("a", new Tenant.Limits(0, 0, 0, 2, 0), "password"));
        RecordedConnection one = logIn("a:password");
        RecordedConnection other = logIn("a:password");
        call(connect(), restore("/t/a/1", "/t/a/2", "/t/a/3"));
        call(one, watch("/t/a/1"));
        call(other, watch("/t/a/2"));

        assertThat(call(other, watch("/t/a/3")).error()).isEqualTo(ErrorCode.SYSTEM_ERROR);
        assertThat(call(other, watch("/t/a/2")).error()).isEqualTo(ErrorCode.NO_NODE);
        call(other, create("/t/a/2"));
        assertThat(call(other, watch("/t/a/3")).error()).isEqualTo(ErrorCode.NO_NODE);
        clients.onDisconnected(one);
        assertThat(clients.tenants().getFirst().usage().watches()).isOne();

        assertThat(call(other, restore("/t/a/4", "/t/a/5", "/t/a/6")).error()).isEqualTo(ErrorCode.OK);
        call(other, restore("/t/a/7"));
        assertThat(other.closed).isTrue();
        assertThat(clients.tenants().getFirst().usage().watches()).isZero();
    }

    @Test
    void memberThatSkipsAclsServesNoClientWhileThereAreTenants() {
        skipsAcl = true;
        var table =
                new ClientTable(settings(false), clock, forwarder, syncs, replica, tail, diskPressure, appends, log);
        table.onContactChanged(QuorumContact.State.IN_SYNC);
        var before = new RecordedConnection();
        table.onConnect(before, 0, TIMEOUT_MS, 0, new byte[16]);
        commitAll();
        assertThat(before.closed).isFalse();

        set(tenant("a", Tenant.Limits.NONE));
        table.onTenantsChanged();
        var after = new RecordedConnection();
        table.onConnect(after, 0, TIMEOUT_MS, 0, new byte[16]);

        assertThat(List.of(before, after)).allMatch(connection -> connection.closed);
    }

    private static Request watch(String path) {
        return new Request.Exists(path, true);
    }

    private static Request restore(String... absentPaths) {
        return new Request.SetWatches(0, List.of(), List.of(absentPaths), List.of(), List.of(), List.of());
    }
}
