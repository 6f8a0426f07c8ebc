package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static dev.quorate.testkit.InProcessMembers.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.server.Server;
import dev.quorate.testkit.HttpEndpoint;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A member that runs in this JVM. */
public record RunningMember(Server server, Config config) {
    MemberView observe() {
        var view = new CompletableFuture<MemberView>();
        server.loop().post(() -> view.complete(server.observe()));
        return view.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    }

    RunningMember awaitServing() {
        await().atMost(LIMIT).until(() -> observe().isServing());
        return this;
    }

    /** Returns the content of {@code /zookeeper/config}. */
    String publishedConfig() throws Exception {
        try (var clients = new TestClients()) {
            var client = clients.connect("127.0.0.1:" + config.ports().client().getPort());
            return new String(client.getConfig(false, null), StandardCharsets.UTF_8);
        }
    }

    String get(String path) throws Exception {
        return admin().send("GET", path, "").body();
    }

    HttpResponse<String> post(String path, String body) throws Exception {
        return admin().send("POST", path, body, "Authorization", "Bearer " + TOKEN);
    }

    /** Sends a reconfig until it is accepted, because a joining member needs a moment to synchronize. */
    void reconfig(String body) {
        await().atMost(LIMIT).untilAsserted(() -> {
            var response = post("/v1/reconfig", body);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        });
    }

    HttpEndpoint admin() {
        return HttpEndpoint.onLoopback(
                Objects.requireNonNull(config.ports().admin()).getPort(), LIMIT);
    }
}
