package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.testkit.InProcessMembers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;

/** Runs {@code quorate ui} in this process, and calls it as its pages do. */
final class RunningConsole implements AutoCloseable {
    final URI origin;
    final String token;
    final String key;
    private final Cli.Run run;
    private final HttpClient http = HttpClient.newHttpClient();

    RunningConsole(Cli.Run run) throws IOException, InterruptedException {
        this.run = run;
        await().atMost(InProcessMembers.LIMIT)
                .untilAsserted(() -> assertThat(run.out()).as(run.err()).endsWith("\n"));
        String[] address = run.out().strip().split("/#token=");
        origin = URI.create(address[0]);
        token = address[1];
        key = post("sign-in", token, origin.toString(), "").body();
    }

    HttpResponse<String> post(String name, String secret, String from, String body)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(origin.resolve("/api/" + name))
                .header("Authorization", "Bearer " + secret)
                .header("Origin", from)
                .POST(HttpRequest.BodyPublishers.ofString(body));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create(origin + path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode lastLine(String name, Map<String, ?> request) throws IOException, InterruptedException {
        String body = post(name, key, origin.toString(), Job.JSON.writeValueAsString(request))
                .body();
        return Job.JSON.readTree(body.lines().toList().getLast());
    }

    JsonNode call(String name, Map<String, ?> request) throws IOException, InterruptedException {
        JsonNode line = lastLine(name, request);
        assertThat(line.has("result")).as("%s", line).isTrue();
        return line.get("result");
    }

    /** Previews the undo of the newest delete or write in a subtree. */
    JsonNode previewNewest(String path) throws IOException, InterruptedException {
        var kinds = List.of("DELETE", "DELETE_CHILDREN", "SET_DATA");
        JsonNode row = call("history", Map.of("path", path, "sinceMs", 0, "before", "", "kinds", kinds, "session", ""))
                .at("/changes/0");
        return call(
                "preview-undo",
                Map.of(
                        "id",
                        row.get("id"),
                        "session",
                        row.at("/author/session"),
                        "fromMs",
                        row.get("firstTimeMs"),
                        "withEarlier",
                        false));
    }

    /** Returns the code and the message of a call that must fail. */
    String failure(String name, Map<String, ?> request) throws IOException, InterruptedException {
        JsonNode line = lastLine(name, request);
        assertThat(line.has("error")).as("%s", line).isTrue();
        return line.at("/error/code").asText() + ": "
                + line.at("/error/message").asText();
    }

    @Override
    public void close() {
        http.shutdownNow();
        run.interrupt();
    }
}
