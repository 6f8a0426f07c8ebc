package dev.quorate.ensemble.member.client;

import static java.util.Objects.requireNonNull;

import dev.quorate.ensemble.auth.SaslService;
import dev.quorate.ensemble.auth.SaslSettings;
import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import org.jspecify.annotations.Nullable;

/** A member's client table with real logins, for tests in other packages. The calling thread is the loop. */
public final class ConnectedClients extends ClientRig implements AutoCloseable {
    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private final SaslService sasl;
    private final Supplier<@Nullable Password> superPassword;
    private final Predicate<X509Certificate> isRevoked;

    public ConnectedClients(
            SaslSettings settings, Supplier<@Nullable Password> superPassword, Predicate<X509Certificate> isRevoked) {
        this.sasl = new SaslService(settings, loop::add);
        this.superPassword = superPassword;
        this.isRevoked = isRevoked;
        bootstrap();
    }

    @Override
    ClientSecurity security() {
        return new ClientSecurity(
                tenants -> sasl.start(tenants), () -> superPassword.get(), each -> isRevoked.test(each), null);
    }

    public RecordedConnection withDigest(String user, String password) {
        var connection = connect();
        send(connection, new Request.Auth(0, "digest", Bytes.utf8(user + ":" + password)));
        return connection;
    }

    public RecordedConnection withSasl(String user, String password) throws Exception {
        var connection = connect();
        var client = Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"}, null, "zookeeper", "zk-sasl-md5", null, callbacks -> {
                    for (Callback callback : callbacks) {
                        if (callback instanceof NameCallback name) {
                            name.setName(user);
                        } else if (callback instanceof PasswordCallback secret) {
                            secret.setPassword(password.toCharArray());
                        } else if (callback instanceof RealmCallback realm) {
                            realm.setText(realm.getDefaultText());
                        }
                    }
                });
        byte[] token = {};
        while (!client.isComplete()) {
            send(connection, new Request.Sasl(new Bytes(token)));
            loop.take().run();
            clients.flush();
            var reply = (Response.Sasl) connection.replies().getLast().response();
            token = client.evaluateChallenge(requireNonNull(reply.token()).toArray());
        }
        return connection;
    }

    public RecordedConnection withCertificate(X509Certificate certificate) {
        var connection = new RecordedConnection();
        connection.certificates = List.of(certificate);
        return connect(connection, 0, new byte[16]);
    }

    public void closeRevoked() {
        clients.closeRevoked();
        clients.flush();
    }

    /** A write that is submitted can only be the close of a session. */
    public int openSessions() {
        return replica.tree().sessionCount() - forwarder.size();
    }

    @Override
    public void close() {
        sasl.close();
    }
}
