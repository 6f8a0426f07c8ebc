package dev.quorate.ensemble.auth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * The Kerberos identity of a member. A server only decrypts tickets with its keytab, so it never contacts the KDC and
 * has no ticket to renew. The JDK reads the keytab again when the file changes.
 */
public final class KerberosService {
    /** Stands for all principals of the keytab whose service name is {@code zookeeper}. */
    public static final String ANY_PRINCIPAL = "*";

    private static final int MAX_KEYTAB_BYTES = 16 << 20;

    private final Subject subject = new Subject();
    private final String serviceName;
    private final Path keytab;

    /** @throws IllegalArgumentException if the principal is malformed, or if the keytab has no key for it */
    public KerberosService(String principal, Path keytab) {
        this.keytab = keytab;
        if (principal.equals(ANY_PRINCIPAL)) {
            serviceName = "zookeeper";
            subject.getPrivateCredentials().add(KeyTab.getUnboundInstance(keytab.toFile()));
            return;
        }
        var name = new KerberosPrincipal(principal);
        var keys = KeyTab.getInstance(name, keytab.toFile());
        if (keys.getKeys(name).length == 0) {
            throw new IllegalArgumentException("the keytab " + keytab + " has no usable key for " + name);
        }
        serviceName = principal.split("[/@]", -1)[0];
        subject.getPrincipals().add(name);
        subject.getPrivateCredentials().add(keys);
    }

    /** Returns the default realm of krb5.conf, or an empty string if there is none. */
    public static String defaultRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException noDefaultRealm) {
            return "";
        }
    }

    /** Returns why the JDK must not open this file, which it would read whole and under a lock; or null. */
    public static @Nullable String attributeProblem(Path keytab) throws IOException {
        var attributes = Files.readAttributes(keytab, BasicFileAttributes.class);
        return attributes.isRegularFile() && attributes.size() <= MAX_KEYTAB_BYTES
                ? null
                : "The keytab " + keytab + " is not a regular file of at most " + (MAX_KEYTAB_BYTES >> 20) + " MiB";
    }

    void requireSaneKeytab() throws SaslException {
        String problem;
        try {
            problem = attributeProblem(keytab);
        } catch (IOException leftToTheJdk) {
            return;
        }
        if (problem != null) {
            throw new SaslException(problem);
        }
    }

    Subject subject() {
        return subject;
    }

    String serviceName() {
        return serviceName;
    }
}
