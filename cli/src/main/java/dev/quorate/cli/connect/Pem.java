package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.encoders.DecoderException;
import org.jspecify.annotations.Nullable;

/** Reads PEM certificates and keys into key stores. */
public final class Pem {
    private Pem() {}

    /** @param source names the text in an error message */
    public static KeyStore trustStore(String source, String pem) {
        try {
            KeyStore store = emptyStore();
            for (Certificate certificate : certificates(source, pem)) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            return store;
        } catch (GeneralSecurityException | IOException | DecoderException e) {
            throw invalid(source, e);
        }
    }

    /** Reads the files of {@code --cert} and {@code --key}. Returns null if neither is given. */
    public static @Nullable KeyStore keyStore(@Nullable Path certificateFile, @Nullable Path keyFile) {
        if (certificateFile == null) {
            if (keyFile != null) {
                throw CliException.usage("--key needs --cert");
            }
            return null;
        }
        String chain = SecretFiles.read("--cert", certificateFile);
        String key = keyFile == null ? chain : SecretFiles.read("--key", keyFile);
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry(
                    "client",
                    key(keyFile == null ? "--cert " + certificateFile : "--key " + keyFile, key),
                    Tls.STORE_PASSWORD.toCharArray(),
                    certificates("--cert " + certificateFile, chain).toArray(Certificate[]::new));
            return store;
        } catch (GeneralSecurityException | IOException | DecoderException e) {
            throw invalid("--cert or --key", e);
        }
    }

    private static List<Certificate> certificates(String source, String pem) throws IOException, CertificateException {
        var certificates = new ArrayList<Certificate>();
        for (Object object : parse(pem)) {
            if (object instanceof X509CertificateHolder holder) {
                certificates.add(new JcaX509CertificateConverter().getCertificate(holder));
            }
        }
        if (certificates.isEmpty()) {
            throw CliException.usage(source + " contains no PEM certificate");
        }
        return certificates;
    }

    private static PrivateKey key(String source, String pem) throws IOException {
        for (Object object : parse(pem)) {
            if (object instanceof PEMKeyPair pair) {
                return new JcaPEMKeyConverter().getPrivateKey(pair.getPrivateKeyInfo());
            } else if (object instanceof PrivateKeyInfo info) {
                return new JcaPEMKeyConverter().getPrivateKey(info);
            }
        }
        throw CliException.usage(source + " contains no unencrypted PEM private key");
    }

    private static List<Object> parse(String pem) throws IOException {
        var objects = new ArrayList<Object>();
        try (var parser = new PEMParser(new StringReader(pem))) {
            for (Object object = parser.readObject(); object != null; object = parser.readObject()) {
                objects.add(object);
            }
        }
        return objects;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static CliException invalid(String source, Exception cause) {
        return new CliException(ExitCode.USAGE, source + " is not valid PEM: " + CliException.describe(cause), cause);
    }
}
