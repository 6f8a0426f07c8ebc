package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.ensemble.server.ExitCode;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.wire.ImportCodec;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the bodies that take the most heap to a member whose heap is small. */
@Tag("integration")
@NeedsLinux
class AdminBodiesTest {
    private static final String MIGRATION = "/v1/migration";

    private final InetSocketAddress clientAddress = FreePorts.nextAddress();
    private final int adminPort = FreePorts.next();

    @TempDir
    Path folder;

    @Test
    void noBodyExhaustsTheHeap() throws Exception {
        try (var member = launch("-Xmx48m")) {
            await().atMost(LIMIT)
                    .until(() -> RawClient.mode(clientAddress, 1_000).isPresent());
            var refusal = post(MIGRATION, "x".repeat(30 << 20));
            assertThat(refusal.statusCode()).isEqualTo(413);
            int chars = Integer.parseInt(refusal.body().replaceAll("(?s).*exceeds (\\d+) .*", "$1")) - 200;
            int bytes = chars / 4 * 3;
            assertThat(bytes).as("a znode of the default jute.maxbuffer fits").isGreaterThan(1 << 20);
            assertThat(post(MIGRATION, AdminJson.write(MigrationRequest.begin(1)))
                            .statusCode())
                    .isEqualTo(200);

            for (String invalid : List.of(
                    "{\"changes\":[" + "{},".repeat(chars / 3) + "{}]}",
                    "{\"action\":\"" + "A".repeat(chars) + "€\"}",
                    step(bytes / 7, "/a"))) {
                assertThat(post(MIGRATION, invalid).statusCode()).isEqualTo(400);
            }
            assertThat(postAtOnce(30, MIGRATION, step(1, "/" + "a".repeat(bytes))))
                    .isSubsetOf(200, 409, 503);
            assertThat(postAtOnce(90, "/v1/recover", "{\"lost\":[" + "{},".repeat(21_000) + "\"€\"]}"))
                    .isSubsetOf(400, 503);

            assertThat(post(MIGRATION, step(bytes / 200, "/" + "a".repeat(190))).statusCode())
                    .as("the refusals have freed their memory")
                    .isIn(200, 409);
            assertThat(member.isAlive()).isTrue();
        }
    }

    @Test
    void heapThatOneRequestCouldExhaustIsRefused() throws Exception {
        try (var member = launch("-Xmx12m")) {
            assertThat(member.awaitExit(LIMIT)).isTrue();
            assertThat(member.exitCode()).isEqualTo(ExitCode.USAGE.code());
            assertThat(member.logTail()).contains("-Xmx16m");
        }
    }

    private static String step(int changes, String path) {
        List<ImportChange> removals = Collections.nCopies(changes, new ImportChange.RemoveZnode(path));
        return AdminJson.write(MigrationRequest.apply(1, 1, 1, ImportCodec.encode(removals)));
    }

    private List<Integer> postAtOnce(int requests, String path, String body) throws InterruptedException {
        Callable<Integer> request = () -> post(path, body).statusCode();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(Collections.nCopies(requests, request)).stream()
                    .map(Future::resultNow)
                    .toList();
        }
    }

    private HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return HttpEndpoint.onLoopback(adminPort, LIMIT).send("POST", path, body, "Authorization", "Bearer token");
    }

    private ChildProcess launch(String heap) throws IOException {
        Path config = Files.write(
                folder.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + folder.resolve("data"),
                        "clientPort=" + clientAddress.getPort(),
                        "admin.serverPort=" + adminPort,
                        "quorate.adminTokenFile=" + Files.writeString(folder.resolve("token"), "token")));
        List<String> command = Jvm.running(Main.class.getName(), config.toString());
        command.addAll(1, List.of(heap, "-XX:+ExitOnOutOfMemoryError", "-Dquorate.bind=127.0.0.1"));
        return new ChildProcess(new ProcessBuilder(command), folder.resolve("log"));
    }
}
