package dev.quorate.admin.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.testkit.TestCa;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.util.Base64;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reading keys and certificates in PEM, including encrypted keys and truncated files. */
class PemTest {
    private static final char[] NO_PASSWORD = {};

    private final TestCa ca = new TestCa("ca");

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "Ed25519"})
    @Tag("integration")
    void keyIsReadInEveryFormatAndMustBelongToTheCertificate(String algorithm) throws Exception {
        var own = ca.request("CN=own").key(algorithm).issue();
        byte[] chain = bytes(own.certificatePem() + ca.pem());
        for (var key : List.of(own.keyPem(), own.traditionalKeyPem())) {
            assertThat(Pem.keyEntry(chain, bytes(key), NO_PASSWORD).getCertificateChain())
                    .containsExactly(own.certificate(), ca.certificate());
        }
        byte[] otherKey = bytes(ca.request("CN=other").key(algorithm).issue().keyPem());
        assertThatThrownBy(() -> Pem.keyEntry(chain, otherKey, NO_PASSWORD)).hasMessageContaining("does not belong");
    }

    @Test
    void encryptedKeyNeedsItsPassword() throws Exception {
        var own = ca.issue("CN=own");
        var algorithm = "PBEWithHmacSHA256AndAES_256";
        var cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec("secret".toCharArray())));
        var parameters = AlgorithmParameters.getInstance("PBES2");
        parameters.init(cipher.getParameters().getEncoded());
        var info =
                new EncryptedPrivateKeyInfo(parameters, cipher.doFinal(own.key().getEncoded()));
        byte[] key = bytes("-----BEGIN ENCRYPTED PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(info.getEncoded())
                + "\n-----END ENCRYPTED PRIVATE KEY-----\n");
        byte[] certificate = bytes(own.certificatePem());
        assertThat(Pem.keyEntry(certificate, key, "secret".toCharArray()).getPrivateKey())
                .isEqualTo(own.key());
        assertThatThrownBy(() -> Pem.keyEntry(certificate, key, "wrong".toCharArray()))
                .hasMessageContaining("the password is wrong");
    }

    @Test
    void filesFromEditorsAndShellsAreRead() throws Exception {
        var text = "\uFEFFBag Attributes\r\n" + ca.pem().replace("\n", " \r\n").strip();
        assertThat(Pem.certificates(bytes(text))).containsExactly(ca.certificate());
        assertThat(Pem.certificates(("Größe\n" + ca.pem()).getBytes(StandardCharsets.ISO_8859_1)))
                .containsExactly(ca.certificate());
    }

    @Test
    void utf16IsRefusedAlsoBehindAnotherCertificate() {
        byte[] wide = ca.pem().getBytes(StandardCharsets.UTF_16LE);
        for (byte[] file : List.of(wide, bytes(ca.pem() + new String(wide, StandardCharsets.UTF_8)))) {
            assertThatThrownBy(() -> Pem.certificates(file)).hasMessageContaining("save it as UTF-8");
            assertThatThrownBy(() -> Pem.revocationLists(file)).hasMessageContaining("save it as UTF-8");
            assertThatThrownBy(() -> StoreFiles.authorities(file, NO_PASSWORD))
                    .hasMessageContaining("save it as UTF-8");
        }
    }

    @Test
    void truncatedBundleIsRefused() {
        assertThatThrownBy(() -> Pem.certificates(bytes(ca.pem() + ca.pem().substring(0, 100))))
                .hasMessageContaining("truncated");
        assertThatThrownBy(() -> Pem.certificates(new byte[0])).hasMessageContaining("no PEM block");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
