package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate for the loopback address, which is its own CA in a training run. */
record TrainingCertificate(KeyStore keys, Path certificateFile, Path keyFile) {
    private static final String ALIAS = "training";
    private static final String PASSWORD = "training";

    /** @param algorithm that of the real certificates, whose classes the run must load */
    static TrainingCertificate generate(String algorithm, Path work) throws Exception {
        Path store = work.resolve(algorithm + ".p12");
        var keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/keytool").toString(),
                "-genkeypair",
                "-alias",
                ALIAS,
                "-keyalg",
                algorithm,
                "-keysize",
                algorithm.equals("EC") ? "256" : "2048",
                "-dname",
                "CN=training",
                "-ext",
                "san=ip:127.0.0.1",
                "-storepass",
                PASSWORD,
                "-keystore",
                store.toString());
        new TrainingProcess(keytool, work.resolve("keytool.log")).awaitSuccess();
        var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        return new TrainingCertificate(
                keys,
                writePem(
                        work.resolve(algorithm + ".crt"),
                        "CERTIFICATE",
                        keys.getCertificate(ALIAS).getEncoded()),
                writePem(
                        work.resolve(algorithm + ".key"),
                        "PRIVATE KEY",
                        keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded()));
    }

    private static Path writePem(Path file, String label, byte[] content) throws IOException {
        String block = "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content), label);
        return Files.writeString(file.toAbsolutePath(), block);
    }

    /** Returns a context that presents and trusts this certificate. */
    SSLContext context() throws GeneralSecurityException {
        var keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keyManagers.init(keys, PASSWORD.toCharArray());
        var trustManagers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustManagers.init(keys);
        var context = SSLContext.getInstance("TLS");
        context.init(keyManagers.getKeyManagers(), trustManagers.getTrustManagers(), null);
        return context;
    }
}
