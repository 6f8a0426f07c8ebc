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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stands between an operator and the API server. It shuts for good after a number of calls: the last one reaches the
 * server, its answer does not reach the operator. It can also show the operator old lists, as a real API server may
 * where a list does not ask for the newest state; and let each change, or each look, fail once before it gets through.
 */
final class FaultInjectingProxy implements AutoCloseable {
    /** What fails at first, and how. */
    enum Failure {
        NONE(0),
        /** Somebody else has just changed the object. */
        CONFLICT(409),
        /** As when a token has just run out; the client library does not try again by itself. */
        UNAUTHORIZED(401),
        /** The same when the operator looks at a single object, until the next chapter once for each. */
        UNREADABLE(401),
        /** As when etcd has no leader. */
        SERVER_ERROR(500),
        /** It is carried out, and nobody hears of it. */
        LOST_ANSWER(0);

        private final int code;

        Failure(int code) {
            this.code = code;
        }

        private byte[] body() {
            return "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"message\":\"%s\",\"code\":%d}"
                    .formatted(this, code).getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * What is let through.
     *
     * @param members tells their state, of which the operator's commands to them leave a trace
     */
    record Rules(int calls, boolean countReads, boolean oldLists, String oldVersion, Failure failure,
            Supplier<String> members) {
        private Rules(int calls, boolean countReads, boolean oldLists, String oldVersion, Failure failure) {
            this(calls, countReads, oldLists, oldVersion, failure, () -> "");
        }

        static Rules open() {
            return failing(Failure.NONE);
        }

        /** Everything of the kind fails, and gets through the next time. */
        static Rules failing(Failure failure) {
            return new Rules(Integer.MAX_VALUE, false, false, "", failure);
        }

        static Rules counting() {
            return shutAfter(Integer.MAX_VALUE, true);
        }

        /** Without reads, only what changes something counts. */
        static Rules shutAfter(int calls, boolean countReads) {
            return new Rules(calls, countReads, false, "", Failure.NONE);
        }

        /** Commands to members do not pass here: it shuts before the change that follows one. */
        Rules orAfterACommand(Supplier<String> state) {
            return new Rules(calls, countReads, oldLists, oldVersion, failure, state);
        }

        /** The first list of everything but Ensembles is as empty as at the given version, and news of it come late. */
        static Rules old(String version) {
            return new Rules(Integer.MAX_VALUE, false, true, version, Failure.NONE);
        }
    }

    private static final long LATE_BY_MS = 700;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern COLLECTION = Pattern.compile("/namespaces/[^/]+/([a-z]+)$");
    private static final Pattern OBJECT = Pattern.compile("/namespaces/[^/]+/[a-z]+/[^/]+$");
    private static final Map<String, String> KINDS = Map.of("pods", "v1 Pod", "persistentvolumeclaims",
            "v1 PersistentVolumeClaim", "services", "v1 Service", "configmaps", "v1 ConfigMap", "secrets", "v1 Secret",
            "serviceaccounts", "v1 ServiceAccount", "poddisruptionbudgets", "policy/v1 PodDisruptionBudget");

    private final String server;
    private final Rules rules;
    private final String membersAtFirst;
    private final HttpServer http;
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger counted = new AtomicInteger();
    private final AtomicInteger shownOld = new AtomicInteger();
    private final CompletableFuture<String> lastCall = new CompletableFuture<>();
    private final Set<String> listed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger failures = new AtomicInteger();
    private final Map<String, Long> failed = new ConcurrentHashMap<>();
    private final AtomicLong latestReportNs = new AtomicLong();

    private FaultInjectingProxy(String server, Rules rules, HttpServer http) {
        this.server = server;
        this.rules = rules;
        this.membersAtFirst = rules.members().get();
        this.http = http;
    }

    static FaultInjectingProxy open(String server, Rules rules) throws IOException {
        var door = new FaultInjectingProxy(server, rules,
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
        door.http.createContext("/", door::pass);
        door.http.setExecutor(door.threads);
        door.http.start();
        return door;
    }

    String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    /** Its method and its object; there when the door has shut. */
    CompletableFuture<String> lastCall() {
        return lastCall;
    }

    /** Whether it does so by now: calls beside the last one are refused before that one is through. */
    boolean shuts() {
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

    /** How many calls there were; reads, watches included, where the rules count them. */
    int counted() {
        return counted.get();
    }

    /** How many old lists the operator was shown. */
    int shownOld() {
        return shownOld.get();
    }

    /** How many calls were made to fail. */
    int failures() {
        return failures.get();
    }

    /** From now on everything fails again at first. */
    void nextChapter() {
        failed.clear();
    }

    /** The longest time after which a status whose change failed came again. */
    Duration latestReport() {
        return Duration.ofNanos(latestReportNs.get());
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
                exchange.sendResponseHeaders(200, -1); // tells the client to watch over plain HTTP
                return;
            }
            if (isChange(exchange)) {
                shutAfterACommand();
            }
            if (lastCall.isDone()) {
                return;
            }
            boolean counts = rules.countReads() || isChange(exchange);
            int number = counts ? counted.incrementAndGet() : 0;
            if (number > rules.calls()) {
                return;
            }
            boolean last = number == rules.calls();
            byte[] sent = exchange.getRequestBody().readAllBytes();
            try {
                answer(exchange, sent, last);
            } finally {
                if (last) {
                    // Also when it broke on its way: nobody gets through any more.
                    lastCall.complete(call(exchange, sent));
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void shutAfterACommand() {
        String members = rules.members().get();
        if (!members.equals(membersAtFirst)) {
            lastCall.complete("a command to the members: " + members);
        }
    }

    /** After an Event or a trial, whoever comes next finds everything as it was. */
    private static boolean isChange(HttpExchange exchange) {
        return !exchange.getRequestMethod().equals("GET") && !exchange.getRequestURI().getPath().contains("/events")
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
        if (isOld(exchange)) {
            shownOld.incrementAndGet();
            send(exchange, 200, oldList(exchange).getBytes(StandardCharsets.UTF_8));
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
        Stream.of("Content-Type", "Accept").filter(exchange.getRequestHeaders()::containsKey)
                .forEach(name -> request.header(name, exchange.getRequestHeaders().getFirst(name)));
        return request.build();
    }

    private boolean fails(HttpExchange exchange, byte[] sent) throws IOException {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        boolean may = switch (rules.failure()) {
            case NONE -> false;
            case CONFLICT -> method.equals("PUT") || method.equals("PATCH");
            case UNREADABLE -> method.equals("GET") && OBJECT.matcher(path).find();
            case UNAUTHORIZED, SERVER_ERROR, LOST_ANSWER -> !method.equals("GET");
        };
        if (!may) {
            return false;
        }
        String change = call(exchange, sent);
        Long failedNs = failed.remove(change);
        if (failedNs == null) {
            failed.put(change, System.nanoTime());
            return true;
        }
        if (rules.failure() == Failure.UNREADABLE) {
            failed.put(change, failedNs); // a round looks at many: they would hardly ever all get through
            return false;
        }
        if (path.endsWith("/status")) {
            latestReportNs.accumulateAndGet(System.nanoTime() - failedNs, Math::max);
        }
        return false;
    }

    private static String call(HttpExchange exchange, byte[] sent) throws IOException {
        String method = exchange.getRequestMethod();
        // The path of a creation does not name the object.
        String name = method.equals("POST") ? JSON.readTree(sent).at("/metadata/name").asText() : "";
        return method + " " + exchange.getRequestURI().getPath() + " " + name;
    }

    private static boolean isWatch(HttpExchange exchange) {
        return String.valueOf(exchange.getRequestURI().getQuery()).contains("watch=true");
    }

    /** A list that does not ask for the newest state. */
    private boolean isOld(HttpExchange exchange) {
        return rules.oldLists() && exchange.getRequestMethod().equals("GET") && !isWatch(exchange)
                && String.valueOf(exchange.getRequestURI().getQuery()).contains("resourceVersion=0")
                && KINDS.containsKey(plural(exchange)) && listed.add(plural(exchange));
    }

    private static String plural(HttpExchange exchange) {
        var matcher = COLLECTION.matcher(exchange.getRequestURI().getPath());
        return matcher.find() ? matcher.group(1) : "";
    }

    private String oldList(HttpExchange exchange) {
        String[] kind = KINDS.getOrDefault(plural(exchange), " ").split(" ");
        return "{\"kind\":\"%sList\",\"apiVersion\":\"%s\",\"metadata\":{\"resourceVersion\":\"%s\"},\"items\":[]}"
                .formatted(kind[1], kind[0], rules.oldVersion());
    }

    private void stream(HttpExchange exchange, InputStream body) throws IOException, InterruptedException {
        exchange.sendResponseHeaders(200, 0);
        var out = exchange.getResponseBody();
        out.flush();
        if (rules.oldLists()) {
            // The news takes a while, as it does from a server that lags behind.
            Thread.sleep(LATE_BY_MS);
        }
        var buffer = new byte[8192];
        for (int read = body.read(buffer); read >= 0 && !lastCall.isDone(); read = body.read(buffer)) {
            out.write(buffer, 0, read);
            out.flush();
        }
    }

    private static void send(HttpExchange exchange, int code, byte[] bytes) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(code, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
    }
}
