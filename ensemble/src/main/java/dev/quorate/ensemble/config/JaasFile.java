package dev.quorate.ensemble.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.admin.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.net.spi.URLStreamHandlerProvider;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.URIParameter;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/** Reads a JAAS file with the JDK's parser, as ZooKeeper does. Its errors quote nothing, because the file has passwords. */
public final class JaasFile {
    private static final String SCHEME = "quorate-text";
    private static final Pattern LINE = Pattern.compile("Line (\\d+):");

    private JaasFile() {}

    /** Returns null if the file lacks the section that the caller needs, or if that is empty. */
    public static @Nullable Configuration read(Path file, String section) throws IOException {
        var text = URI.create(
                SCHEME + ":/" + HexFormat.of().formatHex(TextFiles.read(file).getBytes(UTF_8)));
        Configuration jaas;
        try {
            jaas = Configuration.getInstance("JavaLoginConfig", new URIParameter(text));
        } catch (GeneralSecurityException malformed) {
            var line = LINE.matcher(String.valueOf(malformed.getCause()));
            throw new IOException(
                    line.find()
                            ? "it is malformed: check line " + line.group(1) + ", and put values in double quotes"
                            : "it is malformed: check for a missing };, a repeated section, a module without"
                                    + " 'required', or an unknown system property in ${...}");
        }
        var modules = jaas.getAppConfigurationEntry(section);
        if (modules == null) {
            return null;
        }
        for (var module : modules) {
            Utf8.requireIntact(module.getOptions().toString());
        }
        return jaas;
    }

    /**
     * Opens a URL whose path is its content. The parser takes only a URL, and in the file itself it would read a byte
     * order mark as part of the first section's name.
     */
    public static final class TextUrls extends URLStreamHandlerProvider {
        @Override
        public @Nullable URLStreamHandler createURLStreamHandler(String scheme) {
            return scheme.equals(SCHEME) ? new Handler() : null;
        }
    }

    private static final class Handler extends URLStreamHandler {
        @Override
        protected URLConnection openConnection(URL text) {
            return new URLConnection(text) {
                @Override
                public void connect() {}

                @Override
                public InputStream getInputStream() {
                    return new ByteArrayInputStream(
                            HexFormat.of().parseHex(text.getPath().substring(1)));
                }
            };
        }
    }
}
