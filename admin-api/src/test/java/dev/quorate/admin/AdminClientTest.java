package dev.quorate.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.StubHttpServer;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the client against a stub member, and checks the requests and the parsed responses. */
class AdminClientTest {
    private final AdminClient client = new AdminClient(Duration.ofSeconds(30), Duration.ofSeconds(30));
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private final URI member;
    private volatile int responseStatus;
    private volatile String responseBody = "";

    AdminClientTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                        + exchange.getRequestHeaders().getFirst("Authorization") + " "
                        + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.sendResponseHeaders(responseStatus, 0);
                exchange.getResponseBody().write(responseBody.getBytes(UTF_8));
            }
        });
        server.start();
        member = AdminClient.address(
                server.getAddress().getAddress().getHostAddress(),
                server.getAddress().getPort());
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
    }

    @Test
    void statusIsFetchedWithoutAToken() {
        respond(200, AdminJsonTest.RELEASED_STATUS);
        assertThat(client.status(member).join().isServing()).isTrue();
        assertThat(requests).containsExactly("GET /v1/status null ");
    }

    @Test
    void httpsWithoutAContextUsesTheJdksDefaultAndChecksTheHost() throws Exception {
        var ca = new TestCa("ca");
        SSLContext original = SSLContext.getDefault();
        SSLContext.setDefault(ca.anonymousContext()); // after the client was created
        try {
            assertThat(statusOverHttps(ca.issue("CN=member", member.getHost())).isServing())
                    .isTrue();
            for (var wrong : List.of(
                    ca.issue("CN=member", "other.test"), new TestCa("other").issue("CN=member", member.getHost()))) {
                assertThatThrownBy(() -> statusOverHttps(wrong)).hasCauseInstanceOf(SSLHandshakeException.class);
            }
        } finally {
            SSLContext.setDefault(original);
        }
    }

    private MemberStatus statusOverHttps(Credential presented) throws IOException {
        var secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(presented.context()));
        secure.createContext(
                "/", exchange -> StubHttpServer.respond(exchange, 200, AdminJsonTest.RELEASED_STATUS.getBytes(UTF_8)));
        secure.start();
        try {
            return client.status(AdminClient.httpsAddress(
                            member.getHost(), secure.getAddress().getPort()))
                    .join();
        } finally {
            secure.stop(0);
        }
    }

    @Test
    void commandsAreSentInTheReleasedFormat() {
        respond(200, "{\"config\":\"c\",\"configVersion\":\"0x2\",\"zxid\":\"0x3\"}");
        var request =
                ReconfigRequest.incremental(List.of("server.4=d"), List.of(2)).onlyFrom(0x100000001L);
        assertThat(client.reconfig(member, "t", request).join()).isEqualTo(new ReconfigResponse("c", 2, 3));
        assertThat(client.raiseLevel(member, "t", new LevelRequest(2)).join().zxid())
                .isEqualTo(3);
        respond(202, "{\"result\":\"handing over\"}");
        assertThat(client.handOver(member, "t").join().result()).isEqualTo("handing over");
        respond(200, "{\"snapCount\":\"5\"}");
        var settings = new RuntimeSettings(Map.of("snapCount", "5"));
        assertThat(client.setSettings(member, "t", settings).join()).isEqualTo(settings);
        assertThat(requests)
                .containsExactly(
                        "POST /v1/reconfig Bearer t {\"add\":[\"server.4=d\"],\"remove\":[2],\"fromVersion\":\"0x100000001\"}",
                        "POST /v1/level Bearer t {\"level\":2}",
                        "POST /v1/handover Bearer t ",
                        "POST /v1/settings Bearer t {\"snapCount\":\"5\"}");
    }

    @Test
    void recoverResponseDependsOnTheStatus() {
        var request = RecoverRequest.of(List.of(1, 3));
        respond(202, "{\"result\":\"again\"}");
        assertThat(client.recover(member, "t", request).join()).isEqualTo(new RecoverResponse.Restarting("again"));
        respond(200, "{\"config\":\"c\",\"configVersion\":\"0x2\"}");
        assertThat(client.recover(member, "t", request).join()).isEqualTo(new RecoverResponse.Recovered("c", 2));
        assertThat(requests).containsOnly("POST /v1/recover Bearer t {\"lost\":[1,3]}");
    }

    @Test
    void refusalCarriesStatusCodeAndMessage() {
        respond(409, "{\"code\":\"BadVersion\",\"error\":\"Stale\"}");
        assertThatThrownBy(client.handOver(member, "t")::join)
                .cause()
                .isInstanceOfSatisfying(RequestRefusedException.class, refused -> {
                    assertThat(refused.status()).isEqualTo(409);
                    assertThat(refused.response()).isEqualTo(new ErrorResponse("BadVersion", "Stale"));
                });
        respond(401, "{\"error\":\"Wrong token\"}");
        assertThatThrownBy(client.handOver(member, "t")::join).cause().hasMessage("HTTP 401: Wrong token");
        respond(503, "Busy\n");
        assertThatThrownBy(client.status(member)::join).cause().hasMessage("HTTP 503: Busy");
    }

    @Test
    void ipv6AddressIsBracketed() {
        assertThat(AdminClient.address("fd00::1", 8080)).hasToString("http://[fd00::1]:8080");
    }

    private void respond(int status, String body) {
        responseStatus = status;
        responseBody = body;
    }
}
