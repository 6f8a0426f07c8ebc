package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import io.fabric8.kubernetes.client.utils.IpAddressMatcher;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the proxy for a server as kubectl does: a configured one, or else by Go's variables. */
public final class Proxies {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private Proxies() {}

    /** Returns the proxy's URL, with its port. */
    public static Optional<String> select(URI server, @Nullable String proxyUrl, Map<String, String> environment) {
        if (proxyUrl != null && !proxyUrl.isEmpty()) {
            return Optional.of(normalize(proxyUrl));
        }
        String proxy = variable(environment, server.getScheme() + "_proxy");
        return proxy.isEmpty() || isExempt(server, environment) ? Optional.empty() : Optional.of(normalize(proxy));
    }

    /** Returns whether the server is on loopback, or {@code NO_PROXY} lists it. */
    public static boolean isExempt(URI server, Map<String, String> environment) {
        String host = String.valueOf(server.getHost()).toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
        int port =
                server.getPort() >= 0 ? server.getPort() : server.getScheme().equals("http") ? HTTP_PORT : HTTPS_PORT;
        return host.equals("localhost")
                || address(host).filter(InetAddress::isLoopbackAddress).isPresent()
                || Stream.of(variable(environment, "no_proxy").split(","))
                        .anyMatch(entry -> matches(entry.strip().toLowerCase(Locale.ROOT), host, port));
    }

    private static String variable(Map<String, String> environment, String name) {
        String upper = environment.getOrDefault(name.toUpperCase(Locale.ROOT), "");
        // A value from a Secret often ends with a line feed.
        return (upper.isEmpty() ? environment.getOrDefault(name, "") : upper).strip();
    }

    private static boolean matches(String entry, String host, int port) {
        if (entry.equals("*")) {
            return true;
        }
        String name = entry.replaceFirst("^(\\[.*]|[^:]*):" + port + "$", "$1").replaceAll("^\\*(?=\\.)|[\\[\\]]", "");
        if (address(host).isPresent()) {
            return address(name.replaceFirst("/\\d{1,3}$", "")).isPresent() && new IpAddressMatcher(name).matches(host);
        }
        return !name.isEmpty() && (host.equals(name) || host.endsWith(name.startsWith(".") ? name : "." + name));
    }

    private static Optional<InetAddress> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException isAName) {
            return Optional.empty();
        }
    }

    /** No message quotes the URL, which may hold a password. */
    private static String normalize(String url) {
        try {
            String escaped = url.replaceAll("@(?=.*@)", "%40"); // as in Go, the last one ends the password
            var proxy = new URI(url.contains("://") ? escaped : "http://" + escaped).parseServerAuthority();
            if (!"http".equalsIgnoreCase(proxy.getScheme())) {
                throw CliException.usage("The plugin supports only http:// proxies, not " + proxy.getScheme() + "://");
            }
            return "http://" + proxy.getRawAuthority() + (proxy.getPort() < 0 ? ":" + HTTP_PORT : "");
        } catch (URISyntaxException e) {
            throw CliException.usage("The URL of the proxy for Kubernetes is not valid: " + e.getReason());
        }
    }
}
