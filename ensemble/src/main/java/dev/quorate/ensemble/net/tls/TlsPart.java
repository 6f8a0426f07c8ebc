package dev.quorate.ensemble.net.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;

/**
 * The key pair, the CAs or the revocation lists, as parsed from one version of their files.
 *
 * @param source the content of only those files
 */
record TlsPart<T>(List<T> items, TlsFiles.Contents source) {
    interface Parser<T> {
        List<T> parse(TlsFiles.Contents contents) throws GeneralSecurityException, IOException;
    }

    /** @param name of the files, for the message of a failure */
    record Format<T>(String name, List<Path> paths, Parser<T> parser) {
        TlsPart<T> parse(TlsFiles.Contents all) throws TlsFileException {
            var own = all.only(paths);
            own.requireReadable();
            try {
                return new TlsPart<>(parser.parse(own), own);
            } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
                // The JDK's parsers also throw unchecked exceptions for damaged input.
                throw failure(unusable);
            }
        }

        TlsFileException failure(Exception cause) {
            var reason = String.valueOf(cause.getMessage()).replaceAll("\\p{Cc}", " ");
            return new TlsFileException(name + " cannot be used: " + reason, cause);
        }

        /** Returns {@code previous} itself if its files are unchanged. */
        TlsPart<T> update(TlsPart<T> previous, TlsFiles.Contents all) throws TlsFileException {
            return previous.source.equals(all.only(paths)) ? previous : parse(all);
        }
    }

    /** Omits the keys. */
    @Override
    public String toString() {
        return "(secret)";
    }
}
