package dev.quorate.testkit;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;

/** A certificate with its private key, and the file formats in which servers and clients read them. */
public record Credential(X509Certificate certificate, PrivateKey key, TestCa issuer) {
    public String certificatePem() {
        return pem(certificate);
    }

    /** Returns the key in PKCS#8. */
    public String keyPem() {
        try {
            return pem(new JcaPKCS8Generator(key, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the key in PKCS#1 or SEC1, which is the default of cert-manager. */
    public String traditionalKeyPem() {
        return pem(key);
    }

    /** Returns a context that presents this credential and trusts its issuer. */
    public SSLContext context() {
        return issuer.context(this);
    }

    /** Writes {@code tls.crt}, {@code tls.key} and {@code ca.crt} into the directory, which it creates and returns. */
    public Path writePem(Path directory) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("tls.crt"), certificatePem());
            Files.writeString(directory.resolve("tls.key"), keyPem());
            Files.writeString(directory.resolve("ca.crt"), issuer.pem());
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param type {@code PKCS12} or {@code JKS} */
    public Path writeKeyStore(Path file, String type, String password) {
        try {
            var store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setKeyEntry("own", key, password.toCharArray(), new X509Certificate[] {certificate});
            return write(store, file, password);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Cannot create a key store", e);
        }
    }

    static Path write(KeyStore store, Path file, String password) {
        try (var out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
            return file;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Cannot write " + file, e);
        }
    }

    static String pem(Object value) {
        var text = new StringWriter();
        try (var writer = new JcaPEMWriter(text)) {
            writer.writeObject(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
