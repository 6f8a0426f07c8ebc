package dev.quorate.ensemble.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the key stores and trust stores that people have: each one loads, or the error names the cause. */
class TlsMaterialTest {
    /** From OpenSSL 3.0: {@code openssl pkcs12 -export -nokeys -in ca.crt -passout pass:example}. */
    private static final String OPENSSL_TRUST_STORE = """
            MIIClwIBAzCCAk0GCSqGSIb3DQEHAaCCAj4EggI6MIICNjCCAjIGCSqGSIb3DQEHBqCCAiMwggIfAgEAMIICGAYJ
            KoZIhvcNAQcBMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAigEI7ItccpvwICCAAwDAYIKoZIhvcNAgkF
            ADAdBglghkgBZQMEASoEEM7KRkFRSFb5G9a7ODowQX2AggGwX3RA0igkqOWVAOp3A56BqMLoYDzuUib233hgpyK5
            5NG1/kcTFMbeSPj94K7u/A/Y8c2Kj3FVdbSxmytHn/A2g+IoPdXnCJz0WisGpe/833TOJsMyzzcFLePUKqBZVx8r
            qNObTdW3lmmGTxoeXVJbDqczCheoR8hgUW2mdDaosS+WE86Pu8oU7F3LNyz7nYc/aqgttFzkWOjLSVkkQknAmx1L
            AmJUUYNQptTh+X5M/5ENLqED3uQdt8i+7pl94cfMezBVgDdGzh/rhLD3WThCDf73baFfYq82ukMN3/ATsNBgnbwh
            /A28tNRTaEzuis5gjSMxfVkzdv84X1eaGJgFSyEduPcGqJNlcCXtohZmDJt8EQ3j6Tapdo3i3n/Ex8qbBljqpW3z
            KZg27sqzaeJbLgfC0I7uZKuw+wyDhifyPVa/AbN8qoSVeZj2YoNHJ9U1sgGF7+mMg2flzXJNfb37pngJTIFFSJkv
            Im/KOCk8xh52cpdVnQBXjx2LlHmyvPciNXCRWAE1Ylu4xvnRFhjzfyvs0/bd83ePQ4osjLtDYb1EYO6hTBiH8NnL
            oe3n4nEyMEEwMTANBglghkgBZQMEAgEFAAQgd77GyY0woh1alAeiNSjieAYTX4CuCrg78Gq5amUUz7sECBH3d4MO
            jegcAgIIAA==
            """;

    private final TestCa ca = new TestCa("ca");
    private final Credential own = ca.issue("CN=member");
    private final Path keys;
    private final Path trust;

    TlsMaterialTest(@TempDir Path folder) {
        keys = own.writeKeyStore(folder.resolve("keys"), "PKCS12", "");
        trust = ca.writeTrustStore(folder.resolve("trust"), "PKCS12", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void storesWithAnEmptyPasswordLoad(String type) throws Exception {
        own.writeKeyStore(keys, type, "");
        ca.writeTrustStore(trust, type, "");
        assertThat(load("", "").certificate()).isEqualTo(own.certificate());
        assertThat(load("", "").trusted()).containsExactly(ca.certificate());
    }

    @Test
    void passwordFileThatIsNotUtf8IsRefused() throws Exception {
        var password = Files.write(keys.resolveSibling("password"), new byte[] {'s', (byte) 0xF6});
        var files = new TlsFiles(new TlsFiles.Store(keys, "", password), null, null, null);
        assertThatThrownBy(() -> TlsMaterial.load(files))
                .hasMessageContainingAll(password.toString(), "save it as UTF-8");
    }

    @Test
    void jksTrustStoreAndDerCertificateNeedNoPassword() throws Exception {
        ca.writeTrustStore(trust, "JKS", "secret");
        assertThat(load("", "").trusted()).containsExactly(ca.certificate());
        Files.write(trust, ca.certificate().getEncoded());
        assertThat(load("", "").trusted()).containsExactly(ca.certificate());
    }

    @Test
    void missingPasswordIsToldFromAWrongOne() {
        ca.writeTrustStore(trust, "PKCS12", "secret");
        assertRefused("", "", trust + " cannot be used: it needs a password");
        assertRefused("", "other", trust + " cannot be used: the password is wrong");
        own.writeKeyStore(keys, "JKS", "secret");
        assertRefused("", "secret", keys + " cannot be used: it needs a password");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void keyWithItsOwnPasswordIsExplained(String type) throws Exception {
        var store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("own", own.key(), "of the key".toCharArray(), new X509Certificate[] {own.certificate()});
        try (var out = Files.newOutputStream(keys)) {
            store.store(out, "of the store".toCharArray());
        }
        assertRefused("of the store", "", "the private key has another password than the store");
    }

    @Test
    void trustStoreFromOpenSslIsExplained() throws Exception {
        Files.write(trust, Base64.getMimeDecoder().decode(OPENSSL_TRUST_STORE));
        assertThatThrownBy(() -> load("", "example"))
                .hasMessageContainingAll("marked as trusted", "keytool -importcert")
                .hasMessageNotContaining("password");
    }

    @Test
    void fileOfAnotherKindIsExplained() throws Exception {
        Files.write(trust, Base64.getEncoder().encode(ca.pem().getBytes(StandardCharsets.UTF_8)));
        assertRefused("", "", "it is encoded in base64");
        Files.writeString(trust, "");
        assertRefused("", "", "the file is empty");
        ca.writeTrustStore(keys, "PKCS12", "");
        assertRefused("", "", "it looks like a trust store");
    }

    @Test
    void rootAboveATrustedIntermediateIsAnIssuer() throws Exception {
        TestCa middle = ca.request("CN=middle").issueAuthority();
        Credential issued = middle.issue("CN=member");
        issued.writeKeyStore(keys, "PKCS12", "");
        Files.writeString(trust, ca.pem() + new TestCa("other").pem() + middle.pem());

        assertThat(load("", "").ownAndIssuers())
                .containsExactly(issued.certificate(), middle.certificate(), ca.certificate());
    }

    private void assertRefused(String keyPassword, String trustPassword, String message) {
        assertThatThrownBy(() -> load(keyPassword, trustPassword)).hasMessageContaining(message);
    }

    private TlsMaterial load(String keyPassword, String trustPassword) throws TlsFileException {
        return TlsMaterial.load(new TlsFiles(
                new TlsFiles.Store(keys, keyPassword, null),
                null,
                new TlsFiles.Store(trust, trustPassword, null),
                null));
    }
}
