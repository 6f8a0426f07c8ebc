package dev.quorate.bench.features;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Calls the admin API, the console, the operator and the API server. Connections stay open between the calls. */
final class Http {
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    private Http() {}

    /** Sends a GET request if the body is empty, and a POST request otherwise. Throws unless the status is 200. */
    static String send(String origin, String path, String token, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(origin + path)).timeout(Commands.LIMIT);
        if (!body.isEmpty()) {
            request.header("Authorization", "Bearer " + token)
                    .header("Origin", origin)
                    .POST(HttpRequest.BodyPublishers.ofString(body));
        }
        HttpResponse<String> response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response + ": " + response.body());
        }
        return response.body();
    }
}
