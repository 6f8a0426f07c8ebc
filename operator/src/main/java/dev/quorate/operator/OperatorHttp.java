package dev.quorate.operator;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.exporter.common.TextFormat;
import io.prometheus.client.hotspot.DefaultExports;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Serves the operator's {@code /livez}, {@code /readyz} and {@code /metrics}. */
final class OperatorHttp implements AutoCloseable {
    private final HttpServer server;

    private OperatorHttp(HttpServer server) {
        this.server = server;
    }

    /** @param metrics the registry of the operator that currently runs */
    static OperatorHttp start(InetSocketAddress address, Supplier<CollectorRegistry> metrics, BooleanSupplier isReady) {
        var jvm = new CollectorRegistry();
        DefaultExports.register(jvm);
        HttpServer server;
        try {
            server = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot serve health checks and metrics on " + address, e);
        }
        server.createContext("/livez", exchange -> respond(exchange, HttpURLConnection.HTTP_OK, "ok\n"));
        server.createContext("/readyz", exchange -> {
            boolean ready = isReady.getAsBoolean();
            respond(
                    exchange,
                    ready ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE,
                    ready ? "ok\n" : "not watching yet\n");
        });
        server.createContext("/metrics", exchange -> {
            var text = new StringWriter();
            TextFormat.write004(text, metrics.get().metricFamilySamples());
            TextFormat.write004(text, jvm.metricFamilySamples());
            exchange.getResponseHeaders().set("Content-Type", TextFormat.CONTENT_TYPE_004);
            respond(exchange, HttpURLConnection.HTTP_OK, text.toString());
        });
        server.start();
        return new OperatorHttp(server);
    }

    private static void respond(HttpExchange exchange, int code, String text) throws IOException {
        try (exchange) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(code, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
