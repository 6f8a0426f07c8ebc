package dev.quorate.admin.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Turns keys and certificates into the JDK's key and trust managers. */
public final class KeyStores {
    private static final char[] NO_PASSWORD = {};

    private KeyStores() {}

    public static KeyManager[] keyManagers(List<KeyStore.PrivateKeyEntry> keys) throws GeneralSecurityException {
        var store = empty();
        for (var key : keys) {
            store.setKeyEntry("key-" + store.size(), key.getPrivateKey(), NO_PASSWORD, key.getCertificateChain());
        }
        var factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    /** Returns a manager that trusts only these authorities, and nothing if the list is empty. */
    public static X509TrustManager trustManager(List<X509Certificate> authorities) throws GeneralSecurityException {
        var store = empty();
        for (var authority : authorities) {
            store.setCertificateEntry("ca-" + store.size(), authority);
        }
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    /** The store never leaves memory, and JKS spends no time on deriving a key from the password. */
    private static KeyStore empty() throws GeneralSecurityException {
        var store = KeyStore.getInstance("JKS");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException("Cannot create an empty key store", e);
        }
        return store;
    }
}
