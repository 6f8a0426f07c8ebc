package dev.quorate.testkit;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/**
 * Calls an HTTP server. Each request has a new connection, so the server may restart in between.
 *
 * @param origin such as {@code http://127.0.0.1:8080}
 */
public record HttpEndpoint(String origin, Duration timeout) {
    public static HttpEndpoint onLoopback(int port, Duration timeout) {
        return new HttpEndpoint("http://127.0.0.1:" + port, timeout);
    }

    /** @param headers names and values in turn */
    public HttpResponse<String> send(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(origin + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(timeout)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try (var http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    /** Returns the value of a series on {@code /metrics}, or 0 if it is absent. */
    public double metric(String series) throws IOException, InterruptedException {
        var page = send("GET", "/metrics", "");
        if (page.statusCode() != 200) {
            throw new IOException(page + ": " + page.body());
        }
        return page.body()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }
}
