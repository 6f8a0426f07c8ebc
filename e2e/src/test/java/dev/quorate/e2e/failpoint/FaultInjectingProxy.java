package dev.quorate.e2e.failpoint;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An HTTP proxy between an operator and the API server that injects three kinds of fault. It can cut the operator off
 * after a number of calls; the last call reaches the server, but its response is lost. It can serve stale lists, which
 * leave the operator's caches behind. It can also fail each write or read once. While it runs, a test can delay calls and silence watches.
 */
final class FaultInjectingProxy implements AutoCloseable {
    /** Which calls fail on their first attempt, and how. */
    enum Failure {
        NONE(0),
        /** Another client has just changed the object. */
        CONFLICT(409),
        /** As with an expired token. The client library does not retry by itself. */
        UNAUTHORIZED(401),
        /** Reads of single objects fail, once for each object until {@link FaultInjectingProxy#resetFailures}. */
        UNREADABLE(401),
        /** As when etcd has no leader. */
        SERVER_ERROR(500),
        /** The call takes effect, but its response is lost. */
        LOST_ANSWER(0);

        private final int code;

        Failure(int code) {
            this.code = code;
        }

        private byte[] body() {
            return "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"message\":\"%s\",\"code\":%d}"
                    .formatted(this, code)
                    .getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * The faults to inject.
     *
     * @param members returns the members' state, which changes with every admin command
     */
    record Rules(
            int calls,
            boolean countReads,
            boolean staleLists,
            String staleVersion,
            Failure failure,
            Supplier<String> members) {
        private Rules(int calls, boolean countReads, boolean staleLists, String staleVersion, Failure failure) {
            this(calls, countReads, staleLists, staleVersion, failure, () -> "");
        }

        static Rules open() {
            return failing(Failure.NONE);
        }

        /** Every matching call fails once and succeeds on retry. */
        static Rules failing(Failure failure) {
            return new Rules(Integer.MAX_VALUE, false, false, "", failure);
        }

        static Rules counting() {
            return cutOffAfter(Integer.MAX_VALUE, true);
        }

        /** Cuts the operator off after this many calls. Only changes count, unless {@code countReads} is set. */
        static Rules cutOffAfter(int calls, boolean countReads) {
            return new Rules(calls, countReads, false, "", Failure.NONE);
        }

        /** Admin commands bypass the proxy, so it cuts off at the first change after one. */
        Rules orAfterCommand(Supplier<String> state) {
            return new Rules(calls, countReads, staleLists, staleVersion, failure, state);
        }

        /**
         * The first list of each kind but Ensembles is empty, as at the given version, and watch events are delayed.
         */
        static Rules stale(String version) {
            return new Rules(Integer.MAX_VALUE, false, true, version, Failure.NONE);
        }
    }

    /** Is part of the URI with which the operator reads etcd's revision. */
    static final String REVISION_READ = "quorate-revision";

    private static final long LATE_BY_MS = 700;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern COLLECTION = Pattern.compile("/namespaces/[^/]+/([a-z]+)$");
    private static final Pattern OBJECT = Pattern.compile("/namespaces/[^/]+/[a-z]+/[^/]+$");
    private static final Map<String, String> KINDS = Map.of(
            "pods",
            "v1 Pod",
            "persistentvolumeclaims",
            "v1 PersistentVolumeClaim",
            "services",
            "v1 Service",
            "configmaps",
            "v1 ConfigMap",
            "secrets",
            "v1 Secret",
            "serviceaccounts",
            "v1 ServiceAccount",
            "poddisruptionbudgets",
            "policy/v1 PodDisruptionBudget");

    private final String server;
    private final Rules rules;
    private final String initialMemberState;
    private final HttpServer http;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger counted = new AtomicInteger();
    private final AtomicInteger staleListsServed = new AtomicInteger();
    private final CompletableFuture<String> lastCall = new CompletableFuture<>();
    private final Set<String> listed = ConcurrentHashMap.newKeySet();
    private final Set<String> readsSinceChange = ConcurrentHashMap.newKeySet();
    private final AtomicInteger failures = new AtomicInteger();
    private final Map<String, Long> failed = new ConcurrentHashMap<>();
    private final AtomicLong slowestStatusRetryNs = new AtomicLong();
    /** The plural of each watch whose events are passed on. */
    private final Map<HttpExchange, String> liveWatches = new ConcurrentHashMap<>();

    private volatile Function<HttpExchange, Duration> delay = call -> Duration.ZERO;
    private volatile boolean leaseCallsHang;
    private volatile Predicate<HttpExchange> forbidden = call -> false;
    private volatile CountDownLatch pvcEvents = new CountDownLatch(0);
    private volatile Consumer<String> beforeChange = path -> {};

    private FaultInjectingProxy(String server, Rules rules, HttpServer http) {
        this.server = server;
        this.rules = rules;
        this.initialMemberState = rules.members().get();
        this.http = http;
    }

    static FaultInjectingProxy open(String server, Rules rules) throws IOException {
        var proxy = new FaultInjectingProxy(
                server, rules, HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
        proxy.http.createContext("/", proxy::pass);
        proxy.http.setExecutor(proxy.threads);
        proxy.http.start();
        return proxy;
    }

    String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    /** Completes with the last call's method and object when the operator is cut off. */
    CompletableFuture<String> lastCall() {
        return lastCall;
    }

    /** Waits briefly for the cut-off. Concurrent calls are refused before the last one has completed. */
    boolean awaitCutOff() {
        try {
            lastCall.get(10, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /** The number of calls so far. Reads and watches count only if the rules say so. */
    int counted() {
        return counted.get();
    }

    /** The number of stale lists served. */
    int staleListsServed() {
        return staleListsServed.get();
    }

    /** How many calls were made to fail. */
    int failures() {
        return failures.get();
    }

    /** From now on, calls for a Lease neither reach the server nor get a response. */
    void hangLeaseCalls() {
        leaseCallsHang = true;
    }

    /** From now on, the operator may not read Nodes. */
    void forbidNodes() {
        forbid(call -> call.getRequestURI().getPath().startsWith("/api/v1/nodes"));
    }

    void forbid(Predicate<HttpExchange> calls) {
        forbidden = calls;
    }

    /** Holds each change back until the action, which gets its path, has returned. */
    void beforeChange(Consumer<String> action) {
        beforeChange = action;
    }

    /** Holds the watch events of PVCs back until the latch opens. */
    void holdPvcEvents(CountDownLatch until) {
        pvcEvents = until;
    }

    /** From now on, each call waits before it reaches the server. */
    void delayCalls(Function<HttpExchange, Duration> byCall) {
        delay = byCall;
    }

    /** The open watches of a kind lose all further bytes, and neither end is told. New ones work. */
    void silenceWatches(String plural) {
        liveWatches.values().removeIf(plural::equals);
    }

    long liveWatches(String plural) {
        return liveWatches.values().stream().filter(plural::equals).count();
    }

    /** Makes every call fail once more. */
    void resetFailures() {
        failed.clear();
    }

    /** The longest time until a failed status update was retried. */
    Duration slowestStatusRetry() {
        return Duration.ofNanos(slowestStatusRetryNs.get());
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
        client.shutdownNow();
    }

    private void pass(HttpExchange exchange) throws IOException {
        try (exchange) {
            if ("websocket".equalsIgnoreCase(exchange.getRequestHeaders().getFirst("Upgrade"))) {
                exchange.sendResponseHeaders(200, -1); // Makes the client watch over plain HTTP.
                return;
            }
            Thread.sleep(delay.apply(exchange));
            if (leaseCallsHang && exchange.getRequestURI().getPath().contains("/leases")) {
                new CountDownLatch(1).await(); // Closing the proxy interrupts this thread.
            }
            if (forbidden.test(exchange)) {
                exchange.sendResponseHeaders(403, -1);
                return;
            }
            if (isChange(exchange)) {
                cutOffAfterCommand();
                beforeChange.accept(exchange.getRequestURI().getPath());
            }
            if (lastCall.isDone()) {
                return;
            }
            int number = counts(exchange) ? counted.incrementAndGet() : 0;
            if (number > rules.calls()) {
                return;
            }
            boolean last = number == rules.calls();
            byte[] sent = exchange.getRequestBody().readAllBytes();
            try {
                answer(exchange, sent, last);
            } finally {
                if (last) {
                    // The operator is cut off even if this call failed.
                    lastCall.complete(call(exchange, sent));
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            liveWatches.remove(exchange);
        }
    }

    /**
     * A read that is repeated with no change in between is no new point for a cut-off. An operator repeats its reads
     * while it waits, so a slow machine would otherwise add points without limit. So would its periodic reads of etcd's revision.
     */
    private boolean counts(HttpExchange exchange) {
        if (isChange(exchange)) {
            readsSinceChange.clear();
            return true;
        }
        return rules.countReads()
                && !exchange.getRequestURI().toString().contains(REVISION_READ)
                && (rules.calls() == Integer.MAX_VALUE
                        || readsSinceChange.add(exchange.getRequestURI().toString()));
    }

    private void cutOffAfterCommand() {
        String members = rules.members().get();
        if (!members.equals(initialMemberState)) {
            lastCall.complete("a command to the members: " + members);
        }
    }

    /** Events and dry runs change nothing that the next operator reads. */
    private static boolean isChange(HttpExchange exchange) {
        return !exchange.getRequestMethod().equals("GET")
                && !exchange.getRequestURI().getPath().contains("/events")
                && !String.valueOf(exchange.getRequestURI().getQuery()).contains("dryRun=");
    }

    private void answer(HttpExchange exchange, byte[] sent, boolean last) throws IOException, InterruptedException {
        if (fails(exchange, sent)) {
            failures.incrementAndGet();
            if (rules.failure() == Failure.LOST_ANSWER) {
                client.send(forwarded(exchange, sent), BodyHandlers.discarding());
            } else {
                send(exchange, rules.failure().code, rules.failure().body());
            }
            return;
        }
        if (isStale(exchange)) {
            staleListsServed.incrementAndGet();
            send(exchange, 200, staleList(exchange).getBytes(StandardCharsets.UTF_8));
            return;
        }
        HttpResponse<InputStream> answer = client.send(forwarded(exchange, sent), BodyHandlers.ofInputStream());
        try (var body = answer.body()) {
            if (last) {
                if (!isWatch(exchange)) {
                    body.readAllBytes();
                }
            } else if (isWatch(exchange)) {
                stream(exchange, body);
            } else {
                send(exchange, answer.statusCode(), body.readAllBytes());
            }
        }
    }

    private HttpRequest forwarded(HttpExchange exchange, byte[] sent) {
        var request = HttpRequest.newBuilder(URI.create(server + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(sent));
        Stream.of("Content-Type", "Accept")
                .filter(exchange.getRequestHeaders()::containsKey)
                .forEach(name ->
                        request.header(name, exchange.getRequestHeaders().getFirst(name)));
        return request.build();
    }

    private boolean fails(HttpExchange exchange, byte[] sent) throws IOException {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        boolean matches = switch (rules.failure()) {
            case NONE -> false;
            case CONFLICT -> method.equals("PUT") || method.equals("PATCH");
            case UNREADABLE -> method.equals("GET") && OBJECT.matcher(path).find();
            case UNAUTHORIZED, SERVER_ERROR, LOST_ANSWER -> !method.equals("GET");
        };
        if (!matches) {
            return false;
        }
        String change = call(exchange, sent);
        Long failedNs = failed.remove(change);
        if (failedNs == null) {
            failed.put(change, System.nanoTime());
            return true;
        }
        if (rules.failure() == Failure.UNREADABLE) {
            failed.put(change, failedNs); // A reconcile reads many objects and would hardly ever get past all of them.
            return false;
        }
        if (path.endsWith("/status")) {
            slowestStatusRetryNs.accumulateAndGet(System.nanoTime() - failedNs, Math::max);
        }
        return false;
    }

    private static String call(HttpExchange exchange, byte[] sent) throws IOException {
        String method = exchange.getRequestMethod();
        // The path of a creation does not name the object.
        String name =
                method.equals("POST") ? JSON.readTree(sent).at("/metadata/name").asText() : "";
        return method + " " + exchange.getRequestURI().getPath() + " " + name;
    }

    private static boolean isWatch(HttpExchange exchange) {
        return String.valueOf(exchange.getRequestURI().getQuery()).contains("watch=true");
    }

    /**
     * True for the first list of each cache, which is the only one that is both paged and selected by a label. An API
     * server answers it with current data, but the cache can be as far behind when its watch lags.
     */
    private boolean isStale(HttpExchange exchange) {
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        return rules.staleLists()
                && exchange.getRequestMethod().equals("GET")
                && !isWatch(exchange)
                && query.contains("limit=")
                && query.contains("labelSelector=")
                && KINDS.containsKey(plural(exchange))
                && listed.add(plural(exchange));
    }

    private static String plural(HttpExchange exchange) {
        var matcher = COLLECTION.matcher(exchange.getRequestURI().getPath());
        return matcher.find() ? matcher.group(1) : "";
    }

    private String staleList(HttpExchange exchange) {
        String[] kind = KINDS.getOrDefault(plural(exchange), " ").split(" ");
        return "{\"kind\":\"%sList\",\"apiVersion\":\"%s\",\"metadata\":{\"resourceVersion\":\"%s\"},\"items\":[]}"
                .formatted(kind[1], kind[0], rules.staleVersion());
    }

    private void stream(HttpExchange exchange, InputStream body) throws IOException, InterruptedException {
        liveWatches.put(exchange, plural(exchange));
        exchange.sendResponseHeaders(200, 0);
        var out = exchange.getResponseBody();
        out.flush();
        if (rules.staleLists()) {
            // Imitates an API server that lags.
            Thread.sleep(LATE_BY_MS);
        }
        var buffer = new byte[8192];
        for (int read = body.read(buffer); read >= 0 && !lastCall.isDone(); read = body.read(buffer)) {
            if (exchange.getRequestURI().getPath().endsWith("/persistentvolumeclaims")) {
                pvcEvents.await();
            }
            if (liveWatches.containsKey(exchange)) {
                out.write(buffer, 0, read);
                out.flush();
            }
        }
    }

    private static void send(HttpExchange exchange, int code, byte[] bytes) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(code, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
    }
}
