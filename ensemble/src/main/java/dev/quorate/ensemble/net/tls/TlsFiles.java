package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.Utf8;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files from which a member loads one certificate and the CAs that it trusts.
 *
 * @param key a key store, or a PEM file with the private key
 * @param certificate a PEM file with the chain; null if {@code key} contains it
 * @param trust a trust store or a PEM file; null if no certificate of another party is verified
 */
public record TlsFiles(
        Store key,
        @Nullable Path certificate,
        @Nullable Store trust,
        @Nullable Path revocationLists) {

    /** A file that may need a password. {@code passwordFile} takes precedence over {@code password}. */
    public record Store(
            Path file, String password, @Nullable Path passwordFile) {
        /** Omits the password. */
        @Override
        public String toString() {
            return file.toString();
        }
    }

    /** The content of all files at one moment. */
    record Contents(Map<Path, ByteBuffer> byPath) {
        byte[] of(Path file) {
            return Objects.requireNonNull(byPath.get(file)).array();
        }

        char[] password(Store store) throws IOException {
            var file = store.passwordFile();
            if (file == null) {
                return store.password().toCharArray();
            }
            String text = Utf8.decode(of(file));
            if (!Utf8.isIntact(text)) {
                throw new IOException("its password file " + file + " " + Utf8.ADVICE);
            }
            return text.replaceFirst("[\\r\\n]+\\z", "").toCharArray();
        }
    }

    /** Opens the files by name, so that it follows a symbolic link that Kubernetes has replaced. */
    Contents read() throws TlsFileException {
        var contents = new HashMap<Path, ByteBuffer>();
        for (var file : paths()) {
            try {
                contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
            } catch (NoSuchFileException missing) {
                throw new TlsFileException(file + " does not exist", missing);
            } catch (AccessDeniedException denied) {
                throw new TlsFileException(file + " cannot be read: permission denied", denied);
            } catch (IOException unreadable) {
                throw new TlsFileException(file + " cannot be read: " + unreadable.getMessage(), unreadable);
            }
        }
        return new Contents(contents);
    }

    private List<Path> paths() {
        return Stream.of(
                        certificate,
                        key.file(),
                        key.passwordFile(),
                        trust == null ? null : trust.file(),
                        trust == null ? null : trust.passwordFile(),
                        revocationLists)
                .filter(Objects::nonNull)
                .toList();
    }
}
