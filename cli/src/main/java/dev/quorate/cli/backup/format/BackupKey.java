package dev.quorate.cli.backup.format;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import dev.quorate.cli.connect.SecretFiles;
import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

/** The secret that encrypts backups, with Tink's streaming AEAD {@code AES256_GCM_HKDF_1MB}. */
public final class BackupKey {
    private static final int MIN_CHARACTERS = 32;
    private static final int AES_KEY_BYTES = 32;
    private static final int SEGMENT_BYTES = 1 << 20;

    private final StreamingAead cipher;

    private BackupKey(byte[] secret) {
        try {
            cipher = new AesGcmHkdfStreaming(secret, "HmacSha256", AES_KEY_BYTES, SEGMENT_BYTES, 0);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available", e);
        }
    }

    /** The key is the file's text without surrounding white space, so that an editor's line end does not change it. */
    public static BackupKey read(String option, Path file) {
        String text = SecretFiles.read(option, file).strip();
        if (text.length() < MIN_CHARACTERS || !text.matches("[ -~]+")) {
            throw CliException.usage(option + " " + file + " must hold one line of at least " + MIN_CHARACTERS
                    + " ASCII characters: create it with 'head -c 32 /dev/urandom | base64'");
        }
        return new BackupKey(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** @param header is authenticated together with the content */
    OutputStream encrypt(OutputStream target, byte[] header) throws IOException {
        try {
            return cipher.newEncryptingStream(target, header);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available", e);
        }
    }

    InputStream decrypt(InputStream source, byte[] header) throws IOException {
        try {
            return cipher.newDecryptingStream(source, header);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available", e);
        }
    }
}
