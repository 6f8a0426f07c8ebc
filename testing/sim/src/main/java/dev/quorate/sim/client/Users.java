package dev.quorate.sim.client;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.sim.history.AclEntry;
import dev.quorate.sim.member.SimProcess;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;

/**
 * Converts the user names and ACL entries of a client history to and from ZooKeeper's {@code digest}, {@code sasl} and
 * {@code x509} identities, and builds a user's authentication requests.
 */
final class Users {
    private static final String SCHEME = "digest";
    private static final String SUBJECT_PREFIX = "CN=";

    private Users() {}

    /** Returns the requests that prove the user's digest and SASL identities. */
    static List<Request> authRequests(String user) {
        return List.of(new Request.Auth(0, SCHEME, Bytes.utf8(secret(user))), new Request.Sasl(Bytes.utf8(user)));
    }

    static List<Acl> acl(List<AclEntry> grants) {
        return grants.stream()
                .map(grant -> new Acl(grant.perms(), identity(grant)))
                .toList();
    }

    static List<AclEntry> grants(List<Acl> acl) {
        return acl.stream().map(Users::grant).toList();
    }

    /** Returns the identity by which a tenant names a client. It is always the same, so no client has two tenants. */
    static AuthIdentity identityOf(int client) {
        return identity(new AclEntry(
                Workload.user(client), 0, client % 2 == 0 ? AclEntry.Scheme.SASL : AclEntry.Scheme.DIGEST));
    }

    static String user(AuthIdentity identity) {
        return grant(new Acl(0, identity)).user();
    }

    private static AuthIdentity identity(AclEntry grant) {
        String user = grant.user();
        if (user.equals(AclEntry.ANYONE)) {
            return AuthIdentity.ANYONE;
        }
        return switch (grant.scheme()) {
            case DIGEST -> new AuthIdentity(SCHEME, user + ":" + hash(secret(user)));
            case SASL -> new AuthIdentity(AuthIdentity.SASL, user);
            case X509 -> new AuthIdentity(AuthIdentity.X509, SUBJECT_PREFIX + user);
        };
    }

    private static AclEntry grant(Acl line) {
        String id = line.identity().id();
        return switch (line.identity().scheme()) {
            case SCHEME -> new AclEntry(id.substring(0, id.indexOf(':')), line.perms());
            case AuthIdentity.SASL -> new AclEntry(id, line.perms(), AclEntry.Scheme.SASL);
            case AuthIdentity.X509 ->
                new AclEntry(id.substring(SUBJECT_PREFIX.length()), line.perms(), AclEntry.Scheme.X509);
            default -> new AclEntry(AclEntry.ANYONE, line.perms());
        };
    }

    private static String secret(String user) {
        return user.equals(AclEntry.SUPERUSER) ? SimProcess.SUPER_CREDENTIALS : user + ":secret of " + user;
    }

    private static String hash(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-1 is unavailable", e);
        }
    }
}
