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

/** Maps the users of a history to identities of ZooKeeper's {@code digest} scheme. */
final class DigestUsers {
    private static final String SCHEME = "digest";

    private DigestUsers() {}

    static Request.Auth authRequest(String user) {
        return new Request.Auth(0, SCHEME, Bytes.utf8(secret(user)));
    }

    static List<Acl> acl(List<AclEntry> grants) {
        return grants.stream()
                .map(grant -> new Acl(grant.perms(), identity(grant.user())))
                .toList();
    }

    static List<AclEntry> grants(List<Acl> acl) {
        return acl.stream()
                .map(line -> new AclEntry(user(line.identity()), line.perms()))
                .toList();
    }

    private static AuthIdentity identity(String user) {
        return user.equals(AclEntry.ANYONE)
                ? AuthIdentity.ANYONE
                : new AuthIdentity(SCHEME, user + ":" + hash(secret(user)));
    }

    private static String user(AuthIdentity identity) {
        return identity.equals(AuthIdentity.ANYONE)
                ? AclEntry.ANYONE
                : identity.id().substring(0, identity.id().indexOf(':'));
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
