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
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/** Reads a JAAS file with the JDK's parser, as ZooKeeper does. Its errors quote nothing, because the file has passwords. */
public final class JaasFile {
    static final String DIGEST_MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule";

    private static final String SCHEME = "quorate-text";

    /** In ZooKeeper's sections these only carry options, as its own module does. */
    private static final Set<String> KAFKA_MODULES = Set.of(
            "org.apache.kafka.common.security.plain.PlainLoginModule",
            "org.apache.kafka.common.security.scram.ScramLoginModule");

    private JaasFile() {}

    /** Parses the JDK's system property, which may be a file: URL, or have a second = that excludes other files. */
    public static Path path(String property) {
        return Path.of(property.replaceFirst("^=?(file:)?", ""));
    }

    /**
     * Returns null if the file lacks the section that the caller needs, or if that is empty. In the result, ZooKeeper's
     * module replaces Kafka's, whose classes no program here has.
     */
    public static @Nullable Configuration read(Path file, String section) throws IOException {
        String text = TextFiles.read(file);
        var url = URI.create(SCHEME + ":/" + HexFormat.of().formatHex(text.getBytes(UTF_8)));
        Configuration jaas;
        try {
            jaas = Configuration.getInstance("JavaLoginConfig", new URIParameter(url));
        } catch (GeneralSecurityException malformed) {
            JaasSyntax.check(text);
            throw new IOException("it is malformed: expected unique sections, and no ${...} that is empty");
        }
        var modules = jaas.getAppConfigurationEntry(section);
        if (modules == null) {
            return null;
        }
        for (var module : modules) {
            Utf8.requireIntact(module.getOptions().toString());
        }
        return new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
                var entries = jaas.getAppConfigurationEntry(name);
                return entries == null
                        ? null
                        : Stream.of(entries).map(JaasFile::withoutKafka).toArray(AppConfigurationEntry[]::new);
            }
        };
    }

    private static AppConfigurationEntry withoutKafka(AppConfigurationEntry module) {
        return KAFKA_MODULES.contains(module.getLoginModuleName())
                ? new AppConfigurationEntry(DIGEST_MODULE, module.getControlFlag(), module.getOptions())
                : module;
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
