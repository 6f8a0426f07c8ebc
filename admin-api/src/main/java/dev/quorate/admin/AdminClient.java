package dev.quorate.admin;

import java.io.InputStream;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous, thread-safe client for the admin API. One instance can call any number of members, each identified
 * by a base URI such as {@code http://host:8080}.
 *
 * <p>A future fails with {@link RequestRefusedException} if the status is not 2xx, with {@link MalformedBodyException}
 * if the response cannot be read, and with an {@code IOException} if it does not arrive whole in time. That is, or has
 * as a cause, a {@link ProtocolException} if the response is too large or is not HTTP. A command without a response may
 * still take effect.
 *
 * <p>The client does not trust the member, whose image any author of an Ensemble can choose. The size and the time of
 * each response are bounded, and so is the part of it that a failure quotes. The JDK limits the headers to 384 KiB.
 */
public final class AdminClient implements AutoCloseable {
    private static final int OK = 200;
    private static final int ACCEPTED = 202;

    /** Holds the status of an ensemble with the largest number of members, 500. */
    private static final int MAX_BODY_BYTES = 512 << 10;

    /** Holds {@link TopRequest#MAX_LIMIT} paths of the greatest length, and the longest list of sessions or tenants. */
    private static final int MAX_LIST_BYTES = 64 << 20;

    private static final int MAX_CODE_CHARS = 64;

    private final Duration statusTimeout;
    private final Duration commandTimeout;
    private final @Nullable SSLContext tls;
    private final @Nullable PollingConnections polls;

    /** Created for the first request that needs it, because it has a thread. */
    private @Nullable HttpClient http;

    private boolean closed;

    /** Creates a client that waits 2 seconds for a status and 10 seconds for a command. */
    public AdminClient() {
        this(Duration.ofSeconds(2), Duration.ofSeconds(10));
    }

    /** @param statusTimeout also limits the time to connect */
    public AdminClient(Duration statusTimeout, Duration commandTimeout) {
        this(statusTimeout, commandTimeout, null, null);
    }

    /** @param tls verifies the members at {@code https} URIs; see {@link dev.quorate.admin.tls.AdminTls} */
    public AdminClient(Duration statusTimeout, Duration commandTimeout, SSLContext tls) {
        this(statusTimeout, commandTimeout, tls, null);
    }

    private AdminClient(
            Duration statusTimeout,
            Duration commandTimeout,
            @Nullable SSLContext tls,
            @Nullable PollingConnections polls) {
        this.statusTimeout = statusTimeout;
        this.commandTimeout = commandTimeout;
        this.tls = tls;
        this.polls = polls;
    }

    /**
     * Creates a client that needs little CPU time and memory as long as it only asks for the status. A command-line tool
     * should not use it, because a JVM whose virtual threads have used sockets takes 300 ms to exit.
     */
    public static AdminClient forPolling(Duration statusTimeout, Duration commandTimeout, @Nullable SSLContext tls) {
        return new AdminClient(statusTimeout, commandTimeout, tls, new PollingConnections(tls));
    }

    private synchronized HttpClient http() {
        if (http == null) {
            var builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(statusTimeout)
                    .executor(Thread::startVirtualThread);
            if (tls == null) {
                // Without parameters, the client would ask the context for its defaults. Empty ones keep those.
                builder.sslContext(LazyDefaultTls.context()).sslParameters(new SSLParameters());
            } else {
                builder.sslContext(tls);
            }
            http = builder.build();
        }
        if (closed) {
            http.shutdownNow();
        }
        return http;
    }

    /** Returns the base URI of an admin port. The host is a name, an IPv4 address or an IPv6 address. */
    public static URI address(String host, int port) {
        return address("http", host, port);
    }

    /** Like {@link #address}, for a member with {@code admin.portUnification} or {@code admin.forceHttps}. */
    public static URI httpsAddress(String host, int port) {
        return address("https", host, port);
    }

    private static URI address(String scheme, String host, int port) {
        return URI.create(scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    /** Fetches the status of a member. It fails with {@link OldReleaseException} if the release is too old. */
    public CompletableFuture<MemberStatus> status(URI member) {
        return get(member, Routes.STATUS).thenApply(AdminJson::readStatus);
    }

    /** Changes the membership. Any member that is in sync accepts the request. */
    public CompletableFuture<ReconfigResponse> reconfig(URI member, String token, ReconfigRequest request) {
        return post(member, Routes.RECONFIG, token, AdminJson.write(request), ReconfigResponse.class);
    }

    /** Raises the feature level by one. Any member that is in sync accepts the request. */
    public CompletableFuture<ReconfigResponse> raiseLevel(URI member, String token, LevelRequest request) {
        return post(member, Routes.LEVEL, token, AdminJson.write(request), ReconfigResponse.class);
    }

    /** Makes a member the only voter after a permanent loss of quorum. Data that only lost members had is gone. */
    public CompletableFuture<RecoverResponse> recover(URI member, String token, RecoverRequest request) {
        return post(member, Routes.RECOVER, token, AdminJson.write(request))
                .thenApply(response -> response.statusCode() == ACCEPTED
                        ? AdminJson.readResponse(response.body(), RecoverResponse.Restarting.class)
                        : AdminJson.readResponse(response.body(), RecoverResponse.Recovered.class));
    }

    /** Asks the leader to hand leadership over to another voter. */
    public CompletableFuture<HandOverResponse> handOver(URI leader, String token) {
        return post(leader, Routes.HAND_OVER, token, "", HandOverResponse.class);
    }

    /** Asks the leader to hand leadership over to the voter that the request names. */
    public CompletableFuture<HandOverResponse> handOver(URI leader, String token, HandOverRequest request) {
        return post(leader, Routes.HAND_OVER, token, AdminJson.write(request), HandOverResponse.class);
    }

    /** Asks one member to close a few of its client connections. */
    public CompletableFuture<RebalanceResponse> rebalance(URI member, String token, RebalanceRequest request) {
        return post(member, Routes.REBALANCE, token, AdminJson.write(request), RebalanceResponse.class);
    }

    /** Replaces the runtime settings of one member. */
    public CompletableFuture<RuntimeSettings> setSettings(URI member, String token, RuntimeSettings settings) {
        return post(member, Routes.SETTINGS, token, AdminJson.write(settings), RuntimeSettings.class);
    }

    /**
     * Requests a member's history. The future completes when the response begins. The caller must close the stream,
     * whose reads fail if the member makes no real progress within the status timeout.
     */
    public CompletableFuture<InputStream> history(URI member, String token, HistoryRequest request) {
        BodyHandler<Supplier<InputStream>> handler = response -> response.statusCode() == OK
                ? BodySubscribers.mapping(
                        BodySubscribers.ofInputStream(),
                        body -> () -> new ReplyStream(body, statusTimeout, Long.MAX_VALUE))
                : BodySubscribers.mapping(new BoundedBody(MAX_BODY_BYTES), text -> () -> {
                    throw new RequestRefusedException(response.statusCode(), readError(text));
                });
        return exchange(command(member, Routes.HISTORY, token, AdminJson.write(request)), commandTimeout, handler)
                .thenApply(response -> response.body().get());
    }

    /** Performs one step of a live migration. Any member that is in sync accepts the request. */
    public CompletableFuture<MigrationStatus> migrate(URI member, String token, MigrationRequest request) {
        return post(member, Routes.MIGRATION, token, AdminJson.write(request), MigrationStatus.class);
    }

    /** Counts the operations of one member's clients. The command timeout must exceed the request's duration. */
    public CompletableFuture<TopResponse> top(URI member, String token, TopRequest request) {
        return send(command(member, Routes.TOP, token, AdminJson.write(request)), commandTimeout, MAX_LIST_BYTES)
                .thenApply(response -> AdminJson.readResponse(response.body(), TopResponse.class));
    }

    /** Lists the sessions that one member knows. */
    public CompletableFuture<SessionsResponse> sessions(URI member, String token, SessionsRequest request) {
        return send(command(member, Routes.SESSIONS, token, AdminJson.write(request)), statusTimeout, MAX_LIST_BYTES)
                .thenApply(response -> AdminJson.readResponse(response.body(), SessionsResponse.class));
    }

    /** Fetches the recent slow requests of one member's clients. */
    public CompletableFuture<SlowResponse> slowRequests(URI member, String token) {
        return send(command(member, Routes.SLOW, token, ""), statusTimeout, MAX_LIST_BYTES)
                .thenApply(response -> AdminJson.readResponse(response.body(), SlowResponse.class));
    }

    /** Fetches a member's settings, recent log and thread dump. */
    public CompletableFuture<DiagnosticsResponse> diagnostics(URI member, String token) {
        return send(command(member, Routes.DIAGNOSTICS, token, ""), statusTimeout, MAX_LIST_BYTES)
                .thenApply(response -> AdminJson.readResponse(response.body(), DiagnosticsResponse.class));
    }

    /** Fetches a member's metrics in the Prometheus text format. */
    public CompletableFuture<String> metrics(URI member) {
        return send(HttpRequest.newBuilder(member.resolve(Routes.METRICS)).build(), statusTimeout, MAX_LIST_BYTES)
                .thenApply(HttpResponse::body);
    }

    /** Lists the tenants, with their usage and this member's share of their clients. */
    public CompletableFuture<TenantsResponse> tenants(URI member, String token) {
        return send(command(member, Routes.TENANTS, token, ""), commandTimeout, MAX_LIST_BYTES)
                .thenApply(response -> AdminJson.readResponse(response.body(), TenantsResponse.class));
    }

    /** Creates a tenant or replaces its definition. Any member that is in sync accepts the request. */
    public CompletableFuture<TenantsResponse> setTenant(URI member, String token, SetTenantRequest request) {
        return post(member, Routes.SET_TENANT, token, AdminJson.write(request), TenantsResponse.class);
    }

    /** Deletes a tenant, or the next part of its data. Any member that is in sync accepts the request. */
    public CompletableFuture<TenantsResponse> deleteTenant(URI member, String token, DeleteTenantRequest request) {
        return post(member, Routes.DELETE_TENANT, token, AdminJson.write(request), TenantsResponse.class);
    }

    /** Fetches the digests that a serving member has recorded lately. */
    public CompletableFuture<RecentDigests> recentDigests(URI member) {
        return get(member, "/commands/hash").thenApply(body -> AdminJson.readResponse(body, RecentDigests.class));
    }

    private CompletableFuture<String> get(URI member, String route) {
        URI uri = member.resolve(route);
        return polls == null
                ? send(HttpRequest.newBuilder(uri).build(), statusTimeout, MAX_BODY_BYTES)
                        .thenApply(HttpResponse::body)
                : within(statusTimeout, polls.get(uri, MAX_BODY_BYTES)).thenApply(reply -> {
                    requireSuccess(reply.status(), reply.body());
                    return reply.body();
                });
    }

    private <T extends Record> CompletableFuture<T> post(
            URI member, String route, String token, String body, Class<T> responseType) {
        return post(member, route, token, body)
                .thenApply(response -> AdminJson.readResponse(response.body(), responseType));
    }

    private CompletableFuture<HttpResponse<String>> post(URI member, String route, String token, String body) {
        return send(command(member, route, token, body), commandTimeout, MAX_BODY_BYTES);
    }

    private static HttpRequest command(URI member, String route, String token, String body) {
        return HttpRequest.newBuilder(member.resolve(route))
                .header("Authorization", "Bearer " + token)
                .POST(BodyPublishers.ofString(body))
                .build();
    }

    private CompletableFuture<HttpResponse<String>> send(HttpRequest request, Duration timeout, int maxBytes) {
        return exchange(request, timeout, head -> new BoundedBody(maxBytes)).thenApply(response -> {
            requireSuccess(response.statusCode(), response.body());
            return response;
        });
    }

    private static void requireSuccess(int status, String body) {
        if (status / 100 != 2) {
            throw new RequestRefusedException(status, readError(body));
        }
    }

    private <T> CompletableFuture<HttpResponse<T>> exchange(
            HttpRequest request, Duration timeout, BodyHandler<T> handler) {
        return within(timeout, http().sendAsync(request, handler));
    }

    /** Cancels the exchange at its deadline. The JDK's own request timeout ends when the headers have arrived. */
    private static <T> CompletableFuture<T> within(Duration timeout, CompletableFuture<T> exchange) {
        return exchange.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> {
                    exchange.cancel(true);
                    return CompletableFuture.failedFuture(
                            failure instanceof TimeoutException
                                    ? new HttpTimeoutException("request timed out")
                                    : withShortMessage(failure));
                });
    }

    /** The JDK quotes an invalid status line or header in full. */
    private static Throwable withShortMessage(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (message.length() > ReplyText.MAX_SENTENCE_CHARS) {
                return new ProtocolException(ReplyText.shorten(message));
            }
        }
        return failure;
    }

    private static ErrorResponse readError(String body) {
        try {
            ErrorResponse error = AdminJson.readResponse(body, ErrorResponse.class);
            String code = error.code();
            return new ErrorResponse(
                    code == null ? null : ReplyText.shorten(code, MAX_CODE_CHARS), ReplyText.shorten(error.error()));
        } catch (MalformedBodyException plainText) {
            return new ErrorResponse(null, ReplyText.shorten(body.strip()));
        }
    }

    /** Aborts all requests in flight. */
    @Override
    public synchronized void close() {
        closed = true;
        if (http != null) {
            http.shutdownNow();
        }
        if (polls != null) {
            polls.close();
        }
    }
}
