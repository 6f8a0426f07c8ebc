package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.cli.console.HistoryCalls.Boundary;
import dev.quorate.cli.console.HistoryCalls.UndoSelection;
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

    /** Returns the selection that the page makes of a row. */
    static UndoSelection proposal(JsonNode row) {
        return new UndoSelection(
                row.get("path").asText(),
                new Boundary(row.get("firstId").asText(), row.get("firstTimeMs").asLong()),
                new Boundary(row.get("id").asText(), row.get("timeMs").asLong()),
                row.at("/author/session").asText());
    }

    /** Returns the selection of the newest delete or write in a subtree. */
    UndoSelection newest(String path) throws IOException, InterruptedException {
        var kinds = List.of("DELETE", "DELETE_CHILDREN", "SET_DATA");
        return proposal(call("history", Map.of("path", path, "sinceMs", 0, "before", "", "kinds", kinds, "session", ""))
                .at("/changes/0"));
    }

    static Map<String, ?> request(UndoSelection selection) {
        return Map.of(
                "path",
                selection.path(),
                "first",
                selection.first(),
                "last",
                selection.last(),
                "session",
                selection.session());
    }

    JsonNode preview(UndoSelection selection) throws IOException, InterruptedException {
        return call("preview-undo", request(selection));
    }

    JsonNode previewNewest(String path) throws IOException, InterruptedException {
        return preview(newest(path));
    }

    /** Returns the request that confirms a preview. */
    static Map<String, ?> undo(JsonNode preview) {
        return Map.of(
                "plan", preview.get("plan"), "include", List.of(), "includeAll", false, "job", preview.get("plan"));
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
