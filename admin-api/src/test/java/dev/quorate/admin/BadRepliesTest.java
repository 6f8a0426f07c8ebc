package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import dev.quorate.testkit.BadServer;
import dev.quorate.testkit.TcpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a response which is huge, slow or endless fails its request, and frees the connection. */
@Timeout(120)
@ParameterizedClass(name = "for polling: {0}")
@ValueSource(booleans = {false, true})
class BadRepliesTest {
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final HistoryRequest HISTORY = new HistoryRequest(null, null, null);

    @AutoClose
    private final AdminClient hasty;

    @AutoClose
    private final AdminClient patient;

    BadRepliesTest(boolean forPolling) {
        hasty = forPolling ? AdminClient.forPolling(SHORT, SHORT, null) : new AdminClient(SHORT, SHORT);
        patient = forPolling ? AdminClient.forPolling(LONG, LONG, null) : new AdminClient(LONG, LONG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSH-2.0-OpenSSH_9.2\r\n\r\n", "HTTP/1.1 fine\r\n\r\n"})
    void otherProtocolIsNamedAsSuch(String response) throws Exception {
        try (var server = BadServer.flooding(response, 0)) {
            assertThat(failure(patient.status(uri(server)))).isInstanceOf(ProtocolException.class);
        }
    }

    @Test
    void redirectIsNotFollowed() throws Exception {
        try (var target = BadServer.flooding(head(200) + AdminJsonTest.RELEASED_STATUS, 0);
                var server = BadServer.flooding(
                        "HTTP/1.1 302 Found\r\nLocation: " + uri(target) + "\r\nContent-Length: 0\r\n\r\n", 0)) {
            assertThat(patient.status(uri(target)).get().isServing()).isTrue();
            assertThat(failure(patient.status(uri(server)))).hasMessageStartingWith("HTTP 302");
        }
    }

    @Test
    void closingAbortsARequestAndRefusesLaterOnes() throws Exception {
        try (var server = BadServer.stalling(head(200))) {
            var pending = patient.status(uri(server));
            patient.close();
            assertThat(failure(pending)).isInstanceOf(IOException.class);
            assertThat(failure(patient.status(uri(server)))).isInstanceOf(IOException.class);
            assertThat(failure(patient.handOver(uri(server), "t"))).isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 500})
    void hugeBodyIsRefused(int status) throws Exception {
        try (var server = BadServer.flooding(head(status), 8 << 20)) {
            assertThat(failure(patient.status(uri(server)))).hasMessage("the response is larger than 512 KiB");
            assertThat(failure(patient.handOver(uri(server), "t"))).hasMessageContaining("larger than");
        }
    }

    @Test
    void hugeRefusalOfTheHistoryIsRefused() throws Exception {
        try (var server = BadServer.flooding(head(409), 8 << 20)) {
            assertThat(failure(patient.history(uri(server), "t", HISTORY))).hasMessageContaining("larger than");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 200 OK\r\n\r\n", "HTTP/1.1 500 Error\r\n\r\n", "HTTP/1.1 200 OK\r\nSlow: "})
    @Tag("integration")
    void responseThatNeverEndsTimesOutAndIsDisconnected(String start) throws Exception {
        try (var server = BadServer.trickling(start)) {
            assertThat(failure(hasty.status(uri(server)))).isInstanceOf(HttpTimeoutException.class);
            server.awaitDisconnected();
        }
    }

    @Test
    @Tag("integration")
    void refusalOfTheHistoryThatNeverEndsTimesOut() throws Exception {
        try (var server = BadServer.trickling(head(409))) {
            assertThat(failure(hasty.history(uri(server), "t", HISTORY))).isInstanceOf(HttpTimeoutException.class);
        }
    }

    @Test
    @Tag("integration")
    void historyThatTricklesOrStallsFails() throws Exception {
        try (var client = new AdminClient(SHORT, LONG);
                var trickling = BadServer.trickling(head(200));
                var stalling = BadServer.stalling(head(200))) {
            for (TcpServer server : new TcpServer[] {trickling, stalling}) {
                try (InputStream body =
                        client.history(uri(server), "t", HISTORY).get()) {
                    assertThatThrownBy(body::readAllBytes).hasMessageEndingWith("nothing for 2000 ms");
                }
            }
        }
    }

    @Test
    void historyMayExceedTheLimitOfOtherResponses() throws Exception {
        try (var server = BadServer.flooding(head(200), 8 << 20);
                InputStream body = patient.history(uri(server), "t", HISTORY).get()) {
            assertThat(body.readAllBytes().length).isEqualTo(8 << 20);
        }
    }

    static Stream<Named<String>> longTexts() {
        String text = "x".repeat(40_000);
        return Stream.of(
                named("plain refusal", head(500) + "line\n" + text),
                named("JSON refusal", head(409) + "{\"code\":\"" + text + "\",\"error\":\"" + text + "\"}"),
                named("value", head(200) + "{\"appliedZxid\":\"" + text + "\"}"),
                named("nesting", head(200) + "{\"later\":" + "[".repeat(100_000)),
                named("name", head(200) + AdminJsonTest.RELEASED_STATUS.replaceFirst("\\{", "{\"" + text + "\":1,")),
                named("status line", text + "\r\n\r\n"),
                named("length", "HTTP/1.1 200 OK\r\nContent-Length: " + text + "\r\n\r\n"),
                named("header", "HTTP/1.1 200 OK\r\nHuge: " + text.repeat(50) + "\r\n\r\n"));
    }

    @ParameterizedTest
    @MethodSource("longTexts")
    void failureQuotesLittleOfTheResponse(String response) throws Exception {
        try (var server = BadServer.flooding(response, 0)) {
            Throwable failure = failure(patient.status(uri(server)));

            assertThat(String.valueOf(failure.getMessage()).length()).isLessThan(1100);
            assertThat(failure.getMessage()).doesNotContain("\n");
            if (failure instanceof RequestRefusedException refused) {
                assertThat(refused.response().toString().length()).isLessThan(1200);
            }
        }
    }

    private static String head(int status) {
        return "HTTP/1.1 " + status + " Status\r\nConnection: close\r\n\r\n";
    }

    private static URI uri(TcpServer server) {
        return URI.create("http://" + server.address());
    }

    private static Throwable failure(CompletableFuture<?> response) throws InterruptedException {
        try {
            response.get();
        } catch (ExecutionException e) {
            return Objects.requireNonNull(e.getCause());
        }
        throw new AssertionError("The request succeeded");
    }
}
