package dev.quorate.admin.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads key stores and trust stores in PEM, PKCS12 or JKS. An empty password also stands for one that is not set. The
 * error messages name the cause, and never quote the input.
 */
public final class StoreFiles {
    private static final String NEEDS_PASSWORD = "it needs a password, and none is set";
    private static final int SIGNATURE_BYTES = 8;

    private StoreFiles() {}

    /** Returns the private keys with their chains. The list is not empty. */
    public static List<KeyStore.PrivateKeyEntry> keys(byte[] file, char[] password) throws GeneralSecurityException {
        if (isForPem(file)) {
            return List.of(Pem.keyEntry(file, file, password));
        }
        var store = open(file, password);
        if (store == null) {
            throw new KeyException(NEEDS_PASSWORD);
        }
        var keys = new ArrayList<KeyStore.PrivateKeyEntry>();
        for (var alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add(key(store, alias, password));
            }
        }
        if (keys.isEmpty()) {
            throw new KeyException(
                    store.size() > 0
                            ? "the key store has no private key: it looks like a trust store"
                            : "the key store has no private key, or only one that is not encrypted, which Java skips");
        }
        return keys;
    }

    private static KeyStore.PrivateKeyEntry key(KeyStore store, String alias, char[] password)
            throws GeneralSecurityException {
        if (store.getCertificate(alias) == null) {
            throw new KeyException("the key store has a private key without its certificate");
        }
        try {
            return (KeyStore.PrivateKeyEntry) store.getEntry(alias, new KeyStore.PasswordProtection(password));
        } catch (UnrecoverableKeyException otherPassword) {
            throw new KeyException(
                    "the private key has another password than the store: make them equal, with keytool -keypasswd"
                            + " for JKS",
                    otherPassword);
        }
    }

    /** Returns the certificates to trust. The list is not empty. */
    public static List<X509Certificate> authorities(byte[] file, char[] password) throws GeneralSecurityException {
        if (isForPem(file)) {
            return Pem.certificates(file);
        }
        var unlocked = open(file, password);
        // Without its password, a store still yields the certificates that are not encrypted, as all in JKS.
        var store = unlocked == null ? load(file, null) : unlocked;
        var authorities = new ArrayList<X509Certificate>();
        for (var alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                authorities.add(certificate);
            }
        }
        if (authorities.isEmpty()) {
            throw new CertificateException(
                    unlocked == null
                            ? NEEDS_PASSWORD
                            : "the trust store has no certificate that is marked as trusted, and openssl pkcs12 does"
                                    + " not mark any by default: name the CA's PEM file instead, or import it with"
                                    + " keytool -importcert");
        }
        return List.copyOf(authorities);
    }

    static boolean isJks(byte[] file) {
        return signature(file).startsWith("feedfeed");
    }

    /** A PKCS12 store is a sequence that starts with its version, 3. */
    static boolean isPkcs12(byte[] file) {
        return signature(file).matches("30([0-7].|80|81..|82....|83......)020103.*");
    }

    private static String signature(byte[] file) {
        return HexFormat.of().formatHex(file, 0, Math.min(file.length, SIGNATURE_BYTES));
    }

    /** Returns whether {@link Pem} reads the file, or explains what is wrong with it. */
    private static boolean isForPem(byte[] file) {
        return Pem.isPem(file) || Pem.isDerCertificate(file) || Pem.isEncodedTwice(file);
    }

    /** Returns null if the password is empty and the store has another one. */
    private static @Nullable KeyStore open(byte[] file, char[] password) throws GeneralSecurityException {
        try {
            return load(file, password);
        } catch (UnrecoverableKeyException wrongPassword) {
            if (password.length > 0) {
                throw wrongPassword;
            }
            return null;
        }
    }

    /** The JDK's PKCS12 store also reads JKS. */
    private static KeyStore load(byte[] file, char @Nullable [] password) throws GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(file), password);
            return store;
        } catch (IOException unreadable) {
            if (unreadable.getCause() instanceof UnrecoverableKeyException) {
                throw new UnrecoverableKeyException("the password is wrong");
            }
            throw new GeneralSecurityException(
                    file.length == 0
                            ? "the file is empty"
                            : "it is damaged, or is not in PEM, PKCS12 or JKS format. If it is PEM, save it as UTF-8",
                    unreadable);
        }
    }
}
