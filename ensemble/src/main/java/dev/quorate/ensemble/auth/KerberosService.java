package dev.quorate.ensemble.auth;

import java.nio.file.Path;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;

/**
 * The Kerberos identity of a member. A server only decrypts tickets with its keytab, so it never contacts the KDC and
 * has no ticket to renew. The JDK reads the keytab again when the file changes.
 */
public final class KerberosService {
    /** Stands for all principals of the keytab whose service name is {@code zookeeper}. */
    public static final String ANY_PRINCIPAL = "*";

    private final Subject subject = new Subject();
    private final String serviceName;

    /** @throws IllegalArgumentException if the principal is malformed, or if the keytab has no key for it */
    public KerberosService(String principal, Path keytab) {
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

    Subject subject() {
        return subject;
    }

    String serviceName() {
        return serviceName;
    }
}
