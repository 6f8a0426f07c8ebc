package dev.quorate.cli.console;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Serves the console on the loopback address. A GET yields one of the {@link Assets}. A POST to {@code /api/NAME}
 * passes the {@link AccessGuard}, and then runs a call of the {@link Api} as a {@link Job}.
 */
final class ConsoleServer implements AutoCloseable {
    /** Vue creates the only policy for trusted types. The pages never use it, so no string can become markup. */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types vue";

    private static final String API = "/api/";
    private static final int MAX_BODY_BYTES = 8 << 20;

    private final AccessGuard guard = new AccessGuard();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer http;
    private final Connections connections;
    private final Monitor monitor;
    private final Api api;
    private final AddressListener listener;

    /** Receives each address with which one more browser can sign in. */
    interface AddressListener {
        void onAddress(String address, boolean first);
    }

    ConsoleServer(Connections connections, int port, boolean allowWrites, AddressListener listener) throws IOException {
        this.connections = connections;
        this.listener = listener;
        this.monitor = new Monitor(connections);
        this.api = new Api(connections, monitor, allowWrites);
        // Without it, each response waits 40 ms for the browser's delayed acknowledgment.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        try {
            http = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
        } catch (BindException e) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Cannot listen on port " + port + ": " + e.getMessage() + ". Use another --port",
                    e);
        }
        http.setExecutor(threads);
        http.createContext("/", this::handle);
    }

    /** Announces the address once the first page has its data. */
    void start() throws IOException, InterruptedException {
        http.start();
        threads.execute(monitor::run);
        threads.execute(connections::openSession);
        Job.JSON.writeValue(OutputStream.nullOutputStream(), monitor.overview(0)); // loads the serializers
        listener.onAddress(address(), true);
    }

    private String address() {
        return "http://127.0.0.1:" + http.getAddress().getPort() + "/#token=" + guard.token();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Headers response = exchange.getResponseHeaders();
            response.set("Content-Security-Policy", CONTENT_SECURITY_POLICY);
            response.set("X-Content-Type-Options", "nosniff");
            response.set("Referrer-Policy", "same-origin");
            response.set("Cross-Origin-Resource-Policy", "same-origin");
            response.set("Cross-Origin-Opener-Policy", "same-origin");
            response.set("Cache-Control", "no-store");
            String path = exchange.getRequestURI().getRawPath();
            if (!AccessGuard.hasLoopbackHost(exchange.getRequestHeaders())) {
                sendText(exchange, 403, "The console answers only at 127.0.0.1 and localhost");
            } else if (!exchange.getRequestMethod().equals(path.startsWith(API) ? "POST" : "GET")) {
                sendText(exchange, 405, "The method is not allowed");
            } else if (path.startsWith(API)) {
                call(exchange, path.substring(API.length()));
            } else {
                sendAsset(exchange, path);
            }
        }
    }

    private static void sendAsset(HttpExchange exchange, String path) throws IOException {
        Assets.Asset asset = Assets.find(path);
        if (asset == null) {
            sendText(exchange, 404, "The console has no such page");
        } else {
            send(exchange, 200, asset.type(), asset.content());
        }
    }

    private void call(HttpExchange exchange, String name) throws IOException {
        Headers request = exchange.getRequestHeaders();
        if (!AccessGuard.hasOwnOrigin(request)) {
            sendText(exchange, 403, "Only the console's own pages may call it");
        } else if (name.equals("sign-in")) {
            signIn(exchange);
        } else if (!guard.hasKey(request)) {
            sendText(exchange, 401, "Open the address that the command has printed last");
        } else {
            byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
            if (body.length > MAX_BODY_BYTES) {
                sendText(exchange, 413, "The request exceeds " + Units.bytes(MAX_BODY_BYTES));
            } else {
                new Job().run(job -> api.call(name, body, job), exchange, threads);
            }
        }
    }

    private void signIn(HttpExchange exchange) throws IOException {
        String key = guard.signIn(exchange.getRequestHeaders());
        if (key == null) {
            sendText(exchange, 401, "This address was already used. Open the one that the command has printed last");
        } else {
            listener.onAddress(address(), false);
            sendText(exchange, 200, key);
        }
    }

    private static void sendText(HttpExchange exchange, int status, String text) throws IOException {
        send(exchange, status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    private static void send(HttpExchange exchange, int status, String type, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
    }
}
