package dev.quorate.ensemble.admin;

import dev.quorate.admin.BuildInfo;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.Routes;
import dev.quorate.admin.TlsStatus;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;

/** Serves the GET routes of the admin port. They are read-only and need no authentication. */
public final class AdminPages {
    static final String JSON = "application/json";

    private static final String TEXT = "text/plain; charset=utf-8";

    private final LoopGateway loop;
    private final StatusPage statusPage;
    private final MetricsPage metricsPage;

    /** Sends the HTTP response to one request. */
    public interface Reply {
        void send(int status, String contentType, String body);
    }

    /**
     * @param settings the runtime settings that are set, by zoo.cfg key; called from any thread
     * @param tls called from any thread
     * @param peerKeyIds called from any thread
     * @param dialFailures called from any thread
     * @param unusableFiles called from any thread
     * @param supportedLevel the highest feature level that this release supports
     */
    public AdminPages(
            LoopGateway loop,
            MetricsPage metricsPage,
            Supplier<SortedMap<String, String>> settings,
            Supplier<TlsStatus> tls,
            Supplier<List<String>> peerKeyIds,
            Supplier<List<MemberStatus.DialFailure>> dialFailures,
            Supplier<List<MemberStatus.UnusableFile>> unusableFiles,
            MigrationStatus.Support support,
            MemberStatus.MemoryBudget memoryBudget,
            BuildInfo build,
            int supportedLevel) {
        this.loop = loop;
        this.metricsPage = metricsPage;
        this.statusPage = new StatusPage(
                build, supportedLevel, settings, tls, peerKeyIds, dialFailures, unusableFiles, support, memoryBudget);
    }

    /** Handles one request. The reply may be sent later and from another thread. */
    public void get(String path, Reply reply) {
        switch (path) {
            case Routes.LIVENESS -> loop.probe(view -> reply.send(200, TEXT, "ok\n"), () -> sendNoResponse(reply));
            case Routes.READINESS -> loop.probe(view -> sendReadiness(view, reply), () -> sendNoResponse(reply));
            case Routes.STATUS ->
                loop.observe(view -> reply.send(200, JSON, statusPage.render(view)), () -> sendNoResponse(reply));
            case Routes.METRICS ->
                loop.call(
                        view -> metricsPage.prepare(view, statusPage),
                        page -> reply.send(200, MetricsPage.CONTENT_TYPE, page.get()),
                        () -> sendNoResponse(reply));
            default ->
                reply.send(
                        404,
                        TEXT,
                        "No such page. Available: "
                                + String.join(", ", Routes.LIVENESS, Routes.READINESS, Routes.STATUS, Routes.METRICS)
                                + "\n");
        }
    }

    private static void sendNoResponse(Reply reply) {
        reply.send(503, TEXT, LoopGateway.NO_RESPONSE + "\n");
    }

    private static void sendReadiness(MemberView view, Reply reply) {
        if (view.acceptsClients() && !view.shuttingDown()) {
            reply.send(200, TEXT, view.status().disk().isLow() ? "ok, but low on disk space\n" : "ok\n");
        } else {
            reply.send(503, TEXT, view.notServingReason() + "\n");
        }
    }
}
