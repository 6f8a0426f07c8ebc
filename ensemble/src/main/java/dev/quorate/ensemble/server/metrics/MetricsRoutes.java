package dev.quorate.ensemble.server.metrics;

import dev.quorate.admin.Routes;
import dev.quorate.ensemble.admin.AdminPages;
import dev.quorate.ensemble.net.http.HttpServer;
import java.util.function.Consumer;

/** The routes of {@code metricsProvider.httpPort}. That port serves the metrics and nothing else of the admin API. */
public record MetricsRoutes(AdminPages pages) implements HttpServer.Handler {
    private static final HttpServer.Answer NOT_FOUND =
            HttpServer.Answer.line(404, "This port serves only GET /metrics");

    @Override
    public void get(String path, Consumer<HttpServer.Answer> answer) {
        if (path.equals(Routes.METRICS)) {
            pages.get(path, (status, type, text) -> answer.accept(new HttpServer.Answer(status, type, text)));
        } else {
            answer.accept(NOT_FOUND);
        }
    }

    @Override
    public void post(
            String path,
            String from,
            String bearer,
            String body,
            Consumer<HttpServer.Answer> answer,
            HttpServer.Streamer streamer) {
        answer.accept(NOT_FOUND);
    }
}
