package dev.quorate.cli.backup.store;

import dev.quorate.cli.connect.Proxies;
import dev.quorate.cli.terminal.CliException;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The proxy for a request to the storage, STS or single sign-on. Only {@link #select} interprets {@code NO_PROXY}. */
sealed interface ProxyRoute {
    /** No proxy, unless Java's own properties name one. */
    record Direct() implements ProxyRoute {}

    /** The proxy in {@code HTTP_PROXY}, if there is one. The SDK uses it for both schemes. */
    record HttpProxy() implements ProxyRoute {}

    /** The proxy in {@code HTTPS_PROXY}. */
    record HttpsProxy(URI address) implements ProxyRoute {}

    /** Java's own properties go first, as in the SDK. */
    static ProxyRoute select(URI server, Map<String, String> environment, Properties properties) {
        if (properties.containsKey("http.proxyHost")
                || Proxies.isExempt(server, environment)
                || matchesWildcard(server, environment)) {
            return new Direct();
        }
        if (!server.getScheme().equals("https") || properties.containsKey("https.proxyHost")) {
            return new HttpProxy();
        }
        try {
            return Proxies.select(server, null, environment)
                    .<ProxyRoute>map(url -> new HttpsProxy(URI.create(url)))
                    .orElseGet(HttpProxy::new);
        } catch (CliException unsupported) {
            return new HttpProxy(); // The variable may be meant for other programs, and the storage within reach.
        }
    }

    /** Accepts the SDK's syntax too, such as {@code 10.*|minio-*}, in either spelling of the variable. */
    private static boolean matchesWildcard(URI server, Map<String, String> environment) {
        String host = String.valueOf(server.getHost()).toLowerCase(Locale.ROOT);
        return Stream.of("no_proxy", "NO_PROXY")
                .flatMap(name -> Stream.of(environment
                        .getOrDefault(name, "")
                        .toLowerCase(Locale.ROOT)
                        .split("[,|]")))
                .anyMatch(entry -> host.matches(Pattern.quote(entry.strip()).replace("*", "\\E.*\\Q")));
    }
}
