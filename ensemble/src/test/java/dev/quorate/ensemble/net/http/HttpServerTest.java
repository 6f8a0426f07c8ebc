package dev.quorate.ensemble.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.tls.PortTls;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The admin port's HTTP server over real sockets. */
@Tag("integration")
class HttpServerTest {
    private final RecordingLogger log = new RecordingLogger();
    private final Network network = new Network(1);
    private final HttpServer server = new HttpServer(network, new TestHandler(), PortTls.PLAIN, Set.of(), 1 << 20, log);
    private final List<Consumer<HttpServer.Answer>> held = new CopyOnWriteArrayList<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private InetSocketAddress address = new InetSocketAddress(0);

    @BeforeEach
    void listen() throws IOException {
        address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
        network.close();
    }

    @Test
    void requestsAreAnsweredOnPersistentConnections() throws Exception {
        for (int i = 0; i < 5; i++) {
            var answer = send("GET", "/livez?verbose");
            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.body()).isEqualTo("page /livez\n");
            assertThat(answer.headers().firstValue("cache-control")).hasValue("no-store");
        }
        assertThat(send("GET", "/busy").statusCode()).isEqualTo(503);
    }

    @Test
    void headHasNoBody() throws Exception {
        var answer = send("HEAD", "/livez");
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).isEmpty();
        assertThat(answer.headers().firstValue("content-length")).hasValue("12");
    }

    @Test
    void otherMethodsAreRefused() throws Exception {
        var answer = send("DELETE", "/livez");
        assertThat(answer.statusCode()).isEqualTo(405);
        assertThat(answer.headers().firstValue("allow")).hasValue("GET, HEAD, POST");
        assertThat(answer.body()).isEqualTo("Only GET, HEAD and POST are supported\n");
    }

    @Test
    void postPassesTheBearerTokenAndTheBody() throws Exception {
        var uri = URI.create("http://127.0.0.1:" + address.getPort() + "/v1/do?it");
        var request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString("now"));
        assertThat(client.send(request.build(), BodyHandlers.ofString()).body()).isEqualTo("/v1/do  now\n");
        request.header("Authorization", "bearer secret");
        assertThat(client.send(request.build(), BodyHandlers.ofString()).body()).isEqualTo("/v1/do secret now\n");
    }

    @Test
    void malformedRequestsAreRefusedAndOthersAreServed() throws Exception {
        for (var junk : new String[] {
            "hello\r\n\r\n",
            "GET /" + "x".repeat(5000) + " HTTP/1.1\r\n\r\n",
            "GET / HTTP/1.1\r\nA: " + "x".repeat(20_000) + "\r\n\r\n",
            "POST / HTTP/1.1\r\nContent-Length: 99999999\r\n\r\n"
        }) {
            try (var socket = new Socket(address.getAddress(), address.getPort())) {
                socket.setSoTimeout(10_000);
                socket.getOutputStream().write(junk.getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().read()).isIn((int) 'H', -1);
            }
        }
        assertThat(send("GET", "/livez").statusCode()).isEqualTo(200);
        assertWarned("request line exceeds 2048 bytes");
        assertWarned("headers exceed 8192 bytes");
        assertWarned("body exceeds 65536 bytes");
    }

    @Test
    void idleConnectionsAreEvictedAtTheLimit() throws Exception {
        List<Socket> idleSockets = new ArrayList<>();
        try (var used = new Socket(address.getAddress(), address.getPort())) {
            for (int i = 0; i < 3; i++) {
                for (int j = 0; j < 60; j++) {
                    var idle = new Socket(address.getAddress(), address.getPort());
                    idle.getOutputStream().write("GET /live".getBytes(StandardCharsets.US_ASCII));
                    idleSockets.add(idle);
                }
                assertThat(send("GET", "/livez").statusCode()).isEqualTo(200);
                assertThat(firstLine(used, "/livez")).isEqualTo("HTTP/1.1 200 OK");
            }
            idleSockets.getFirst().setSoTimeout(10_000);
            assertThat(idleSockets.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (var idle : idleSockets) {
                idle.close();
            }
        }
        assertWarned("100 connections");
    }

    @Test
    void requestsOfOneConnectionAreHandledSequentially() throws Exception {
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(10_000);
            var request = "GET /held HTTP/1.1\r\nHost: a\r\n\r\n";
            socket.getOutputStream().write(request.repeat(2).getBytes(StandardCharsets.US_ASCII));
            await().untilAsserted(() -> assertThat(held).isNotEmpty());
            assertThat(send("GET", "/livez").statusCode()).isEqualTo(200);
            assertThat(held).hasSize(1);
            held.getFirst().accept(HttpServer.Answer.line(200, "first"));
            await().untilAsserted(() -> assertThat(held).hasSize(2));
            held.getLast().accept(HttpServer.Answer.line(404, "second"));
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            assertThat(in.lines().filter(line -> line.startsWith("HTTP/1.1")).limit(2))
                    .containsExactly("HTTP/1.1 200 OK", "HTTP/1.1 404 Not Found");
        }
    }

    @Test
    void oversizedBodyAnnouncedWithExpectContinueIsLogged() throws Exception {
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream()
                    .write("POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 99999\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            assertWarned("body exceeds 65536 bytes");
        }
    }

    @Test
    void largeBodyNeedsTheHandlersApproval() throws Exception {
        String body = "x".repeat(1 << 20);
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + "/large?a"))
                .header("Authorization", "Bearer secret")
                .POST(BodyPublishers.ofString(body));
        assertThat(client.send(request.build(), BodyHandlers.ofString()).body())
                .isEqualTo("/large secret " + body + "\n");

        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream()
                    .write("POST /large HTTP/1.1\r\nAuthorization: Bearer wrong\r\nContent-Length: 99999\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            assertWarned("body exceeds 65536 bytes");
        }
    }

    @Test
    void largeBodiesShareOneLimitWhileTheyArrive() throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + "/large"))
                .header("Authorization", "Bearer secret");
        var fitting = request.POST(BodyPublishers.ofString("x".repeat(1 << 20))).build();
        try (var slow = new Socket(address.getAddress(), address.getPort())) {
            slow.setSoTimeout(10_000);
            String head = """
                    POST /large HTTP/1.1
                    Authorization: Bearer secret
                    Expect: 100-continue
                    Content-Length: 1000000

                    """;
            slow.getOutputStream().write(head.replace("\n", "\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(slow.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");
            assertThat(client.send(fitting, BodyHandlers.ofString()).statusCode())
                    .isEqualTo(503);
        }
        await().until(() -> client.send(fitting, BodyHandlers.ofString()).statusCode() == 202);

        byte[] tooLarge = new byte[2 << 20];
        for (var body : List.of(
                BodyPublishers.ofByteArray(tooLarge),
                BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(tooLarge)))) {
            var refusal = client.send(request.POST(body).build(), BodyHandlers.ofString());
            assertThat(refusal.statusCode()).isEqualTo(413);
            assertThat(refusal.body()).contains("exceeds 1048576 bytes");
        }
        await().until(() -> client.send(fitting, BodyHandlers.ofString()).statusCode() == 202);
    }

    private void assertWarned(String reason) {
        await().untilAsserted(() -> assertThat(log.lines())
                .anyMatch(line -> line.endsWith(reason + " (fixed limit)")
                        && line.startsWith("WARN Refused admin client /127.0.0.1:")));
    }

    private final class TestHandler implements HttpServer.Handler {
        @Override
        public boolean acceptsLargeBody(String path, String bearer) {
            return path.equals("/large") && bearer.equals("secret");
        }

        @Override
        public void get(String path, Consumer<HttpServer.Answer> answer) {
            if (path.equals("/held")) {
                held.add(answer);
            } else {
                answer.accept(HttpServer.Answer.line(path.equals("/busy") ? 503 : 200, "page " + path));
            }
        }

        @Override
        public void post(
                String path,
                String from,
                String bearer,
                String body,
                Consumer<HttpServer.Answer> answer,
                HttpServer.Streamer streamer) {
            answer.accept(HttpServer.Answer.line(202, path + ' ' + bearer + ' ' + body));
        }
    }

    /** Sends a GET on an open connection and returns the status line of the response. */
    private static String firstLine(Socket socket, String path) throws IOException {
        socket.setSoTimeout(10_000);
        var request = "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        byte[] answer = new byte[8192];
        int length = 0;
        var end = "page " + path + "\n";
        while (!new String(answer, 0, length, StandardCharsets.US_ASCII).endsWith(end)) {
            int read = socket.getInputStream().read(answer, length, answer.length - length);
            if (read < 0) {
                return "closed";
            }
            length += read;
        }
        return new String(answer, 0, length, StandardCharsets.US_ASCII)
                .lines()
                .findFirst()
                .orElseThrow();
    }

    private HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
        var uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
        return client.send(
                HttpRequest.newBuilder(uri)
                        .method(method, BodyPublishers.noBody())
                        .build(),
                BodyHandlers.ofString());
    }
}
