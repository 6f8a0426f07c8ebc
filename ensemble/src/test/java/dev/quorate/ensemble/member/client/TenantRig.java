package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.TenantSpec;
import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A member at feature level 3 whose clients log in by digest. The SASL token of a client is the user that it proves. */
class TenantRig extends ClientRig {
    static final String SUPERUSER = "super:secret";

    @Override
    int featureLevel() {
        return FeatureLevel.THREE;
    }

    @Override
    SettingValues adjust(SettingValues values) {
        return values.with(Settings.RECONFIG_ENABLED, true)
                .with(Settings.EXTENDED_TYPES_ENABLED, true)
                .with(Settings.WATCH_BYTES, 1L << 20);
    }

    @Override
    ClientSecurity security() {
        return new ClientSecurity(
                tenants -> (token, onResult) ->
                        onResult.accept(new SaslAuthenticator.Authenticated(token.text(), false, null, null)),
                () -> new Password("secret", new FileLogin("never")),
                certificate -> false,
                null);
    }

    /** Returns a tenant at {@code /t/NAME}, which the SASL user {@code NAME-user} also belongs to. */
    static Tenant tenant(String name, Tenant.Limits limits, String... passwords) {
        return new Tenant(
                name,
                "/t/" + name,
                List.of(new AuthIdentity(AuthIdentity.SASL, name + "-user")),
                Stream.of(passwords)
                        .map(password -> TenantSpec.passwordHash(name, password))
                        .toList(),
                limits);
    }

    void set(Tenant tenant) {
        administer(new Command.SetTenant(tenant, true, Command.ANY_VERSION));
    }

    /** Applies a command as the admin API does, and everything that follows from it. */
    void administer(Command command) {
        var outcomes = new ArrayList<Outcome>();
        forwarder.submit(Caller.ENSEMBLE, command, (zxid, outcome) -> outcomes.add(outcome));
        commitAll();
        assertThat(outcomes).singleElement().isNotInstanceOfAny(Outcome.Failed.class, Outcome.TenantRefused.class);
    }

    /** @param credentials {@code user:password}, or empty for an anonymous client */
    RecordedConnection logIn(String credentials) {
        RecordedConnection connection = connect();
        if (!credentials.isEmpty()) {
            send(connection, digest(credentials));
        }
        return connection;
    }

    static Request digest(String credentials) {
        return new Request.Auth(0, "digest", Bytes.utf8(credentials));
    }

    /** Forgets what the connection has received before, and returns the reply. */
    Response call(RecordedConnection connection, Request request) {
        connection.sent.clear();
        send(connection, request);
        commitAll();
        for (long token : syncs.takeUnsent()) {
            syncs.onLeaderReply(token, lastZxid);
            syncs.releaseDue(lastZxid);
        }
        return connection.replies().getLast().response();
    }

    static List<String> events(RecordedConnection connection) {
        return connection.sent.stream()
                .filter(WatchEvent.class::isInstance)
                .map(event -> ((WatchEvent) event).path())
                .toList();
    }

    static Command.Create creation(String path, CreateMode mode, List<Acl> acl) {
        return new Command.Create(path, Bytes.utf8("x"), acl, mode);
    }

    static Request write(Command command) {
        return new Request.Write(command, Request.ReplyShape.PLAIN);
    }
}
