package dev.quorate.cli.operate;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static dev.quorate.testkit.InProcessMembers.TOKEN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.StubHttpServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests when {@code members --add} repeats its request. The member requires a login and has no peer key, so a new server
 * gets no data before the request. A proxy answers the first requests as the member does while a large tree is in transit.
 */
@Tag("integration")
class AddMemberTest {
    private static final byte[] NOT_IN_SYNC = """
            {"code": "NewConfigNoQuorum", "error": "A voter is not in sync"}""".getBytes(UTF_8);

    @AutoClose
    private final InProcessEnsemble ensemble;

    @AutoClose
    private final StubHttpServer proxy = new StubHttpServer().on("/", this::forward);

    private final AtomicInteger requests = new AtomicInteger();
    private final Cli cli;
    private volatile int earlyRequests = 2;

    AddMemberTest(@TempDir Path folder) throws Exception {
        ensemble = new InProcessEnsemble(
                folder, 1, "standaloneEnabled=false", "enforce.auth.enabled=true", "enforce.auth.schemes=digest");
        cli = ensemble.cli().env("QUORATE_ENDPOINTS", proxy.url());
    }

    @Test
    void repeatsWhileTheNewServerIsConnected() throws Exception {
        connectNewServer();
        cli.ok("members", "--add", ensemble.serverLine(2));
        assertThat(ensemble.status(1).voters()).containsExactly(1, 2);
    }

    @Test
    void timeoutEndsTheRepetitions() throws Exception {
        connectNewServer();
        earlyRequests = Integer.MAX_VALUE;
        assertThat(cli.fails(ExitCode.CONFLICT, "members", "--add", ensemble.serverLine(2), "--timeout", "3s"))
                .contains("[2] are connected", "raise --timeout");
    }

    @Test
    void absentServerFailsAfterOneRequest() {
        assertThat(cli.fails(ExitCode.CONFLICT, "members", "--add", ensemble.serverLine(2)))
                .contains("[2] are not connected", "NewConfigNoQuorum");
        assertThat(requests).hasValue(1);
    }

    private void connectNewServer() throws Exception {
        ensemble.start(2);
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(cli.start("status").exits(ExitCode.OK).err()).contains("unlisted server 2"));
    }

    private void forward(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().toString();
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        if (path.equals("/v1/reconfig") && requests.incrementAndGet() <= earlyRequests) {
            StubHttpServer.respond(exchange, 409, NOT_IN_SYNC);
            return;
        }
        try {
            var response = new HttpEndpoint("http://" + ensemble.adminAddress(1), LIMIT)
                    .send(exchange.getRequestMethod(), path, body, "Authorization", "Bearer " + TOKEN);
            StubHttpServer.respond(
                    exchange, response.statusCode(), response.body().getBytes(UTF_8));
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
