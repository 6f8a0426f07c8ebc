package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.Utf8;
import dev.quorate.admin.tls.Pem;
import dev.quorate.admin.tls.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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

    /**
     * The content of files at one moment.
     *
     * @param failures why the other files could not be read
     */
    record Contents(Map<Path, ByteBuffer> byPath, Map<Path, String> failures) {
        Contents only(List<Path> files) {
            var part = new Contents(new HashMap<>(byPath), new TreeMap<>(failures));
            part.byPath.keySet().retainAll(files);
            part.failures.keySet().retainAll(files);
            return part;
        }

        void requireReadable() throws TlsFileException {
            if (!failures.isEmpty()) {
                throw new TlsFileException(String.join(", and ", failures.values()));
            }
        }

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
    Contents read() {
        var contents = new Contents(new HashMap<>(), new HashMap<>());
        for (var format : List.of(keyPair(), authorities(), revocations())) {
            for (var file : format.paths()) {
                try {
                    contents.byPath.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
                } catch (NoSuchFileException missing) {
                    contents.failures.put(file, file + " does not exist");
                } catch (AccessDeniedException denied) {
                    contents.failures.put(file, file + " cannot be read: permission denied");
                } catch (IOException unreadable) {
                    contents.failures.put(file, file + " cannot be read: " + unreadable.getMessage());
                }
            }
        }
        return contents;
    }

    TlsPart.Format<KeyStore.PrivateKeyEntry> keyPair() {
        return new TlsPart.Format<>(
                certificate == null ? key.toString() : certificate + " with " + key,
                paths(certificate, key.file(), key.passwordFile()),
                contents -> certificate == null
                        ? StoreFiles.keys(contents.of(key.file()), contents.password(key))
                        : List.of(Pem.keyEntry(
                                contents.of(certificate), contents.of(key.file()), contents.password(key))));
    }

    TlsPart.Format<X509Certificate> authorities() {
        var store = trust;
        return store == null
                ? none()
                : new TlsPart.Format<>(
                        store.toString(),
                        paths(store.file(), store.passwordFile()),
                        contents -> StoreFiles.authorities(contents.of(store.file()), contents.password(store)));
    }

    TlsPart.Format<X509CRL> revocations() {
        var file = revocationLists;
        return file == null
                ? none()
                : new TlsPart.Format<>(
                        file.toString(), List.of(file), contents -> Pem.revocationLists(contents.of(file)));
    }

    private static <T> TlsPart.Format<T> none() {
        return new TlsPart.Format<>("", List.of(), contents -> List.of());
    }

    private static List<Path> paths(@Nullable Path... files) {
        return Stream.of(files).filter(Objects::nonNull).toList();
    }
}
