package dev.quorate.testkit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;

/** An HTTP server on a free loopback port, with the test's handlers. Other paths get a 404. */
public final class StubHttpServer implements AutoCloseable {
    private final HttpServer server = HttpServer.create(TcpServer.ANY_PORT, 0);

    public StubHttpServer() throws IOException {
        server.start();
    }

    /** Adds the handler of all paths with this prefix. */
    public StubHttpServer on(String prefix, HttpHandler handler) {
        server.createContext(prefix, handler);
        return this;
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Sends a whole response. */
    public static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            if (body.length > 0) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
