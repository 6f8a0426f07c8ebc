package dev.quorate.admin.tls;

import dev.quorate.admin.Utf8;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads certificates, private keys and revocation lists in PEM. It ignores text outside the blocks. Its error messages
 * never quote the input.
 */
public final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*+.*?)-----END \\1-----", Pattern.DOTALL);
    private static final String BEGIN = "-----BEGIN ";

    private static final int DER_OCTET_STRING = 0x04;
    private static final int DER_SEQUENCE = 0x30;
    private static final byte[] DER_VERSION_ZERO = {0x02, 1, 0};

    private record Block(String label, String body) {
        byte[] decode() throws GeneralSecurityException {
            try {
                return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
            } catch (IllegalArgumentException notBase64) {
                throw new GeneralSecurityException("the " + label + " block is not valid base64", notBase64);
            }
        }
    }

    private Pem() {}

    /** Returns whether the bytes contain the start of a PEM block. */
    public static boolean isPem(byte[] file) {
        return Utf8.decode(file).contains(BEGIN);
    }

    /**
     * Returns the certificates in the order of the file, or the single one of a DER file.
     *
     * @throws GeneralSecurityException if there is none, or one is damaged
     */
    public static List<X509Certificate> certificates(byte[] file) throws GeneralSecurityException {
        var factory = CertificateFactory.getInstance("X.509");
        if (isDerCertificate(file)) {
            return List.of((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(file)));
        }
        var certificates = new ArrayList<X509Certificate>();
        for (var block : blocks(file)) {
            if (block.label().endsWith("CERTIFICATE")) {
                certificates.add(
                        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.decode())));
            }
        }
        if (certificates.isEmpty()) {
            throw new CertificateException(noBlock("CERTIFICATE", file));
        }
        return List.copyOf(certificates);
    }

    /** A certificate starts with two nested sequences. In a PKCS12 store or a key, an integer follows the first. */
    static boolean isDerCertificate(byte[] file) {
        return file.length > 4 && file[0] == DER_SEQUENCE && file[1] == (byte) 0x82 && file[4] == DER_SEQUENCE;
    }

    private static String noBlock(String label, byte[] file) {
        var missing = "there is no PEM block BEGIN " + label;
        if (StoreFiles.isJks(file)) {
            return missing + ", because it is a JKS store: convert it with keytool -importkeystore and openssl pkcs12";
        }
        if (StoreFiles.isPkcs12(file)) {
            return missing + ", because it is a PKCS12 store: convert it with openssl pkcs12 -nodes -in FILE";
        }
        return isEncodedTwice(file) ? missing + ", because it is encoded in base64: decode it first" : missing;
    }

    /** Recognizes PEM in base64, as it appears in the manifest of a Secret. */
    static boolean isEncodedTwice(byte[] file) {
        return Utf8.decode(file).startsWith("LS0tLS1CRUdJTi");
    }

    /** Returns the revocation lists of a PEM file, or the single one of a DER file. */
    public static List<X509CRL> revocationLists(byte[] file) throws GeneralSecurityException {
        var factory = CertificateFactory.getInstance("X.509");
        if (!isPem(file) && file.length > 0 && file[0] == DER_SEQUENCE) {
            return List.of((X509CRL) factory.generateCRL(new ByteArrayInputStream(file)));
        }
        var lists = new ArrayList<X509CRL>();
        for (var block : blocks(file)) {
            if (block.label().equals("X509 CRL")) {
                lists.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(block.decode())));
            }
        }
        if (lists.isEmpty()) {
            throw new CRLException("there is no PEM block BEGIN X509 CRL");
        }
        return List.copyOf(lists);
    }

    /**
     * Reads a certificate chain and the private key of its first certificate. Both may be in the same file.
     *
     * @param keyFile a key in PKCS#8, PKCS#1 or SEC1
     * @param password decrypts an encrypted PKCS#8 key; empty if there is none
     * @throws GeneralSecurityException if a file is damaged, or the key belongs to another certificate
     */
    public static KeyStore.PrivateKeyEntry keyEntry(byte[] certificateFile, byte[] keyFile, char[] password)
            throws GeneralSecurityException {
        var chain = certificates(certificateFile);
        var publicKey = chain.getFirst().getPublicKey();
        var encoded = keySpec(keyFile, publicKey, password);
        PrivateKey key;
        try {
            key = KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(encoded);
        } catch (InvalidKeySpecException unusable) {
            throw new KeyException(
                    "the private key is damaged, or is not the " + publicKey.getAlgorithm() + " key of the certificate",
                    unusable);
        }
        if (!Certificates.hasKey(chain.getFirst(), key)) {
            throw new KeyException("the private key does not belong to the first certificate");
        }
        return new KeyStore.PrivateKeyEntry(key, chain.toArray(X509Certificate[]::new));
    }

    private static PKCS8EncodedKeySpec keySpec(byte[] file, PublicKey publicKey, char[] password)
            throws GeneralSecurityException {
        var block = blocks(file).stream()
                .filter(each -> each.label().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new KeyException(noBlock("PRIVATE KEY", file)));
        if (block.body().contains("Proc-Type:")) {
            throw new KeyException("the key has OpenSSL's legacy encryption: convert it with openssl pkcs8 -topk8");
        }
        return switch (block.label()) {
            case "PRIVATE KEY" -> new PKCS8EncodedKeySpec(block.decode());
            case "ENCRYPTED PRIVATE KEY" -> decrypt(block.decode(), password);
            case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> wrapInPkcs8(block.decode(), publicKey);
            default -> throw new KeyException("the key format " + block.label() + " is not supported: use PKCS#8");
        };
    }

    private static PKCS8EncodedKeySpec decrypt(byte[] encrypted, char[] password) throws KeyException {
        try {
            var info = new EncryptedPrivateKeyInfo(encrypted);
            return info.getKeySpec(
                    SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password)));
        } catch (IOException | GeneralSecurityException failed) {
            throw new KeyException(
                    password.length == 0
                            ? "the private key is encrypted, and no password is given: decrypt it with openssl pkey"
                            : "the private key cannot be decrypted: the password is wrong, or the cipher is not AES",
                    failed);
        }
    }

    /** The JDK reads only PKCS#8, which is a traditional key with the algorithm that also starts the public key. */
    private static PKCS8EncodedKeySpec wrapInPkcs8(byte[] traditional, PublicKey publicKey) {
        var keyInfo = ByteBuffer.wrap(publicKey.getEncoded());
        readDerHeader(keyInfo);
        byte[] algorithm = new byte[readDerHeader(keyInfo)];
        keyInfo.get(algorithm);
        return new PKCS8EncodedKeySpec(
                der(DER_SEQUENCE, DER_VERSION_ZERO, der(DER_SEQUENCE, algorithm), der(DER_OCTET_STRING, traditional)));
    }

    /** Skips the tag and the length of a value, and returns the length. */
    private static int readDerHeader(ByteBuffer in) {
        in.get();
        byte first = in.get();
        if (first >= 0) {
            return first;
        }
        byte[] length = new byte[first & 0x7f];
        in.get(length);
        return new BigInteger(1, length).intValueExact();
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** A half-written bundle is an error, because it would silently lack its last certificates. */
    private static List<Block> blocks(byte[] file) throws GeneralSecurityException {
        var text = Utf8.decode(file);
        var blocks = BLOCK.matcher(text)
                .results()
                .map(match -> new Block(match.group(1), match.group(2)))
                .toList();
        if (blocks.size() != (text.length() - text.replace(BEGIN, "").length()) / BEGIN.length()) {
            throw new GeneralSecurityException("a PEM block has no END line, so the file is truncated");
        }
        // Windows shells append UTF-16, whose blocks would be skipped.
        if (text.contains("\0") && !StoreFiles.isJks(file) && !StoreFiles.isPkcs12(file)) {
            throw new GeneralSecurityException("it is not PEM text: if it is UTF-16, save it as UTF-8");
        }
        return blocks;
    }
}
