package dev.quorate.cli.kube;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.quorate.testkit.TcpServer;
import dev.quorate.testkit.TestProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * An API server without Ensembles, on loopback with and without TLS, and a proxy that leads only to it. It records who
 * asks for an Ensemble, and rejects the token {@code revoked}.
 */
final class StandInApiServer implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final String DISCOVERY = """
            {"kind": "APIResourceList", "groupVersion": "quorate.dev/v1alpha1",
             "resources": [{"name": "ensembles", "namespaced": true, "kind": "Ensemble", "verbs": ["get"]}]}""";
    private static final String GROUPS = """
            {"kind": "APIGroupList", "groups": [{"name": "quorate.dev",
             "versions": [{"groupVersion": "quorate.dev/v1alpha1", "version": "v1alpha1"}]}]}""";

    private final HttpsServer secure = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    private final HttpServer plain = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    private final TcpServer proxy = TestProxy.start(secure.getAddress().getPort(), this::recordTunnel);
    private final List<String> seen = new CopyOnWriteArrayList<>();

    StandInApiServer(SSLContext tls) throws IOException {
        secure.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters parameters) {
                var wanted = tls.getDefaultSSLParameters();
                wanted.setWantClientAuth(true);
                parameters.setSSLParameters(wanted);
            }
        });
        for (HttpServer server : List.of(secure, plain)) {
            server.createContext("/", this::respond);
            server.start();
        }
    }

    /** Replaces the placeholders for the ports. */
    String fillIn(String text) {
        return text.replace("TLS_PORT", "" + secure.getAddress().getPort())
                .replace("PLAIN_PORT", "" + plain.getAddress().getPort())
                .replace("PROXY_PORT", "" + proxy.port());
    }

    /** Returns the distinct requests and tunnels since the last call. */
    List<String> takeRequests() {
        var requests = seen.stream().distinct().toList();
        seen.clear();
        return requests;
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            int status = 200;
            String body = "{}";
            if (path.endsWith("/apis")) {
                body = GROUPS;
            } else if (path.endsWith("/v1alpha1")) {
                body = DISCOVERY;
            } else if (!path.endsWith("/api")) {
                if (path.contains("/ensembles/")) {
                    seen.add(describe(exchange));
                }
                status = "Bearer revoked".equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 401 : 404;
            }
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    private static String describe(HttpExchange exchange) {
        var identity = new TreeMap<String, Object>();
        exchange.getRequestHeaders().forEach((name, values) -> identity.put(name.toLowerCase(Locale.ROOT), values));
        identity.keySet().removeIf(name -> !name.matches("(proxy-)?authorization|impersonate-.*"));
        if (exchange instanceof HttpsExchange https) {
            try {
                identity.put(
                        "certificate", https.getSSLSession().getPeerPrincipal().getName());
            } catch (SSLPeerUnverifiedException anonymous) {
                // The client has sent no certificate.
            }
        }
        return exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + identity;
    }

    private boolean recordTunnel(String head) {
        head.lines()
                .filter(line -> line.matches("CONNECT .*|Proxy-Authorization: .*"))
                .forEach(seen::add);
        return true;
    }

    @Override
    public void close() throws IOException {
        secure.stop(0);
        plain.stop(0);
        proxy.close();
    }
}
