package dev.quorate.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test three members of its own, with a superuser for {@code reconfig} and a token for the admin API. */
@Timeout(value = 240, unit = TimeUnit.SECONDS)
abstract class MembershipTestBase {
    static final String TOKEN = "the token of this ensemble";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    EnsembleProcesses ensemble;

    @BeforeEach
    void start() throws Exception {
        ensemble = start(3);
    }

    @AfterEach
    void stop() {
        ensemble.close();
    }

    EnsembleProcesses start(int size) throws IOException, InterruptedException {
        var settings = new LinkedHashMap<String, String>();
        settings.put("reconfigEnabled", "true");
        settings.put("DigestAuthenticationProvider.superDigest", ZooKeeperAdminClient.superDigest());
        if (ServerKind.chosen() == ServerKind.QUORATE) {
            var token = Files.writeString(folder.resolve("admin.token"), TOKEN + "\n");
            settings.put("quorate.adminTokenFile", token.toString());
        }
        return EnsembleProcesses.start(
                new EnsembleProcesses.Options(ServerKind.chosen(), Files.createTempDirectory(folder, "members"), size)
                        .with(settings));
    }

    Path data(int id) {
        return ensemble.member(id).folder().resolve("data");
    }

    /** Polls fast, because a status must be true from the moment that it is reported. */
    void awaitStatus(int id, String pattern) {
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .pollInterval(Duration.ofMillis(1))
                .untilAsserted(() ->
                        assertThat(ensemble.member(id).status().orElse("")).containsPattern(pattern));
    }

    /** Requests a recovery, and returns the HTTP status and body. */
    static String recover(MemberProcess member, String lost) throws Exception {
        var answer = post(member, "/v1/recover", "{\"lost\":" + lost + "}", TOKEN);
        return answer.statusCode() + " " + answer.body();
    }

    /** Posts raw JSON to the admin API, so that tests can check the wire format and send invalid bodies. */
    static HttpResponse<String> post(MemberProcess member, String path, String body, String token) throws Exception {
        return HTTP.send(
                HttpRequest.newBuilder(member.adminAddress().resolve(path))
                        .timeout(Duration.ofSeconds(40))
                        .header("Authorization", "Bearer " + token)
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }
}
