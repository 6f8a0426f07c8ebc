package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.FileLogin;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Closes the connections whose password file or certificate this member has revoked. Their sessions stay open, so a
 * mistake on one member frees no lock. {@link TenantClients} does the same for tenants, and also closes the sessions.
 */
final class RevokedClients {
    private final Predicate<X509Certificate> isRevoked;
    private final Consumer<Client> closer;
    private final Logger log;

    RevokedClients(ClientContext context, Logger log) {
        this.isRevoked = context.settings().security().isRevoked();
        this.closer = context.closer();
        this.log = log;
    }

    /** Returns whether it has closed any. Each new login must pass here too: it may have been proved just before. */
    boolean closeAmong(List<Client> clients) {
        var counts = new TreeMap<String, Integer>();
        for (Client client : clients) {
            String revocation = revocationOf(client);
            if (revocation != null) {
                counts.merge(revocation, 1, Integer::sum);
                closer.accept(client);
            }
        }
        counts.forEach((revocation, count) -> log.warn(
                "Closed {} client {}, because {}. The sessions stay open until they expire",
                count,
                count == 1 ? "connection" : "connections",
                revocation));
        return !counts.isEmpty();
    }

    private @Nullable String revocationOf(Client client) {
        for (FileLogin login : client.fileLogins()) {
            if (login.isRevoked()) {
                return login.revocation();
            }
        }
        for (X509Certificate certificate : client.connection().certificateChain()) {
            if (isRevoked.test(certificate)) {
                return "the certificate of "
                        + LogText.quote(certificate.getSubjectX500Principal().getName()) + " is revoked";
            }
        }
        return null;
    }
}
