package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.config.Config;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs members in this process from configuration files that a test writes itself. */
final class ConfiguredServers implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOKEN = "token";

    private final Path folder;
    private final List<Running> running = new ArrayList<>();

    /** A started member. */
    record Running(Server server, Config config) {
        MemberView observe() {
            var view = new CompletableFuture<MemberView>();
            server.loop().post(() -> view.complete(server.observe()));
            return view.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
        }

        Running awaitServing() {
            await().atMost(LIMIT).until(() -> observe().isServing());
            return this;
        }

        /** Returns the content of {@code /zookeeper/config}. */
        String publishedConfig() throws Exception {
            try (var clients = new TestClients()) {
                var client =
                        clients.connect("127.0.0.1:" + config.ports().client().getPort());
                return new String(client.getConfig(false, null), StandardCharsets.UTF_8);
            }
        }

        String get(String path) throws Exception {
            return send(request(path)).body();
        }

        HttpResponse<String> post(String path, String body) throws Exception {
            return send(request(path)
                    .header("Authorization", "Bearer " + TOKEN)
                    .POST(HttpRequest.BodyPublishers.ofString(body)));
        }

        /** Sends a reconfig until it is accepted, because a joining member needs a moment to synchronize. */
        void reconfig(String body) {
            await().atMost(LIMIT).untilAsserted(() -> {
                var response = post("/v1/reconfig", body);
                assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            });
        }

        private HttpRequest.Builder request(String path) {
            int adminPort = Objects.requireNonNull(config.ports().admin()).getPort();
            return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
                    .timeout(LIMIT);
        }

        private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
            try (var http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
                return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            }
        }
    }

    ConfiguredServers(Path folder) {
        this.folder = folder;
    }

    /** Returns a server line with free ports on the loopback address. */
    String serverLine(int number) {
        return "server.%d=127.0.0.1:%d:1:participant;127.0.0.1:%d"
                .formatted(number, FreePorts.next(), FreePorts.next());
    }

    /** Writes {@code myid} into the data directory of this name. */
    void writeMyId(String name, int number) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve(name)).resolve("myid"), number + "\n");
    }

    /** @param name the name of the data directory, unless the lines set {@code dataDir} */
    Config load(String name, String... lines) throws Exception {
        var text = "dataDir=%s\nadmin.serverPort=%d\nquorate.adminTokenFile=%s\nquorate.drainMs=0\n%s\n"
                .formatted(
                        folder.resolve(name),
                        FreePorts.next(),
                        Files.writeString(folder.resolve("token"), TOKEN),
                        String.join("\n", lines));
        return Config.load(Files.writeString(folder.resolve(name + ".cfg"), text), Map.of(), "127.0.0.1");
    }

    Running start(String name, String... lines) throws Exception {
        var config = load(name, lines);
        var member = new Running(Server.start(config, ConfiguredServers::fail), config);
        running.add(member);
        return member;
    }

    static void fail(ExitCode code, String what, Throwable cause) {
        throw new AssertionError(code + ": " + what, cause);
    }

    void stop(Running member) {
        running.remove(member);
        member.server().close();
    }

    @Override
    public void close() {
        List.copyOf(running).forEach(this::stop);
    }
}
