package dev.quorate.e2e.failpoint;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.operator.desired.DesiredState;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A fake scheduler and kubelet that starts each Pod without delay as a simulated member: an HTTP server that answers
 * the admin API from {@link ModelMembers}. It also binds PVCs, and records each bootstrap and each loss of quorum.
 */
final class ModelKubelet implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ModelKubelet.class.getName());
    private static final int PERIOD_MS = 60;
    private static final int SINGLE_MEMBERS_PERIOD_MS = 500;
    private static final int ADDRESSES_PER_NETWORK = 250;
    private static final int MEMBERS = 3;
    private static final int ADMIN_PORT = 8080;

    private final KubernetesClient client;
    private final String network;
    private final boolean singleMembers;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("model-kubelet").daemon().factory());
    private final Map<String, HttpServer> servers = new ConcurrentHashMap<>();
    private final Map<String, String> clusterIdByPvc = new ConcurrentHashMap<>();
    private final List<String> bootstraps = new CopyOnWriteArrayList<>();
    private final ModelMembers members = new ModelMembers();
    private volatile CountDownLatch recoveryMayBeAnswered = new CountDownLatch(0);
    private final Map<Integer, Long> polledAtNs = new ConcurrentHashMap<>();

    /** Runs one ensemble of three members. The network is the first three octets of the Pod addresses. */
    ModelKubelet(KubernetesClient client, String network) {
        this(client, network, false);
    }

    /** Runs each Pod as its own ensemble that only reports its status. The network is the first two octets. */
    static ModelKubelet ofSingleMembers(KubernetesClient client, String network) {
        return new ModelKubelet(client, network, true);
    }

    private ModelKubelet(KubernetesClient client, String network, boolean singleMembers) {
        this.singleMembers = singleMembers;
        this.client = client;
        this.network = network;
        StandInNode.create(client);
        var unused = timer.scheduleWithFixedDelay(
                this::sync, 0, singleMembers ? SINGLE_MEMBERS_PERIOD_MS : PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /** Delays the response to a recovery, which has already taken effect, until the latch opens. */
    void answerRecoveriesAfter(CountDownLatch event) {
        recoveryMayBeAnswered = event;
    }

    private static void await(CountDownLatch event) {
        try {
            event.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The cluster id of each bootstrap so far. */
    List<String> bootstraps() {
        return List.copyOf(bootstraps);
    }

    /** How long the least recently polled member has not been asked for its status. */
    Duration longestUnpolled() {
        return Duration.ofNanos(System.nanoTime() - Collections.min(polledAtNs.values()));
    }

    /** The model ensemble. */
    ModelMembers members() {
        return members;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        servers.values().forEach(server -> server.stop(0));
    }

    private void sync() {
        try {
            List<Pod> pods = client.pods().list().getItems().stream()
                    .filter(pod -> pod.getSpec().getNodeName() == null
                            || pod.getSpec().getNodeName().equals(StandInNode.NAME))
                    .toList();
            if (singleMembers) {
                pods.forEach(this::run);
                return;
            }
            client.persistentVolumeClaims().list().getItems().forEach(this::provision);
            pods.forEach(this::run);
            bootstrap(pods);
            members.running(pods.stream()
                    .filter(pod -> servers.containsKey(pod.getMetadata().getUid()))
                    .map(pod -> Integer.valueOf(env(pod).get("QUORATE_ID")))
                    .toList());
        } catch (KubernetesClientException concurrent) {
            // An object changed concurrently, or the API server is down. The next round retries.
        } catch (RuntimeException failed) {
            LOG.log(Level.ERROR, "Sync failed; retrying", failed); // An exception would cancel the timer.
        }
    }

    /** Every volume gets the requested size. */
    private void provision(PersistentVolumeClaim pvc) {
        var wanted = pvc.getSpec().getResources().getRequests();
        if (pvc.getStatus() == null || !wanted.equals(pvc.getStatus().getCapacity())) {
            client.resource(pvc)
                    .editStatus(now -> new PersistentVolumeClaimBuilder(now)
                            .withNewStatus()
                            .withPhase("Bound")
                            .withCapacity(wanted)
                            .endStatus()
                            .build());
        }
    }

    private void run(Pod pod) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            var server = servers.remove(pod.getMetadata().getUid());
            if (server != null) {
                server.stop(0);
            }
            client.resource(pod).withGracePeriod(0).delete();
        } else if (pod.getSpec().getNodeName() == null) {
            StandInNode.bind(client, pod);
        } else if (!isReportedReady(pod) && isAdmitted(pod)) {
            var server = servers.computeIfAbsent(
                    pod.getMetadata().getUid(), uid -> singleMembers ? serveAlone(pod) : serve(pod));
            StandInNode.reportReady(
                    client, pod, server.getAddress().getAddress().getHostAddress());
        }
    }

    /** A kubelet also restores the condition after the operator has marked a member as unreachable. */
    private static boolean isReportedReady(Pod pod) {
        return pod.getStatus() != null
                && pod.getStatus().getPodIP() != null
                && pod.getStatus().getConditions().stream()
                        .noneMatch(condition -> "MemberUnreachable".equals(condition.getReason()));
    }

    /** Until then the container lacks a required variable. */
    private boolean isAdmitted(Pod pod) {
        return client.configMaps()
                        .inNamespace(pod.getMetadata().getNamespace())
                        .withName(DesiredState.admission(pod))
                        .get()
                != null;
    }

    private static Map<String, String> env(Pod pod) {
        var env = new TreeMap<String, String>();
        pod.getSpec()
                .getContainers()
                .getFirst()
                .getEnv()
                .forEach(variable -> env.put(variable.getName(), variable.getValue()));
        env.put("QUORATE_FOUNDED", pod.getMetadata().getAnnotations().get("quorate.dev/founded"));
        return env;
    }

    /** Bootstraps if all initial members run with empty disks and none was told that the ensemble exists. */
    private void bootstrap(List<Pod> pods) {
        boolean all = pods.size() == MEMBERS
                && pods.stream()
                        .allMatch(pod -> servers.containsKey(pod.getMetadata().getUid()));
        boolean empty = all
                && pods.stream().map(pod -> env(pod).get("QUORATE_CLAIM_UID")).noneMatch(clusterIdByPvc::containsKey);
        boolean told = pods.stream().anyMatch(pod -> "true".equals(env(pod).get("QUORATE_FOUNDED")));
        if (empty && !told) {
            var clusters = pods.stream()
                    .map(pod -> env(pod).get("QUORATE_CLUSTER_ID"))
                    .distinct()
                    .toList();
            bootstraps.add(String.join(" and ", clusters));
            members.bootstrap(MEMBERS);
            pods.forEach(
                    pod -> clusterIdByPvc.put(env(pod).get("QUORATE_CLAIM_UID"), env(pod).get("QUORATE_CLUSTER_ID")));
        }
    }

    private HttpServer serveAlone(Pod pod) {
        var alone = new ModelMembers();
        alone.bootstrap(1);
        alone.running(List.of(1));
        String cluster = Objects.requireNonNull(env(pod).get("QUORATE_CLUSTER_ID"));
        int number = servers.size();
        var server = bind(number / ADDRESSES_PER_NETWORK + "." + (1 + number % ADDRESSES_PER_NETWORK));
        answer(server, "/v1/status", body -> new ModelMembers.Response(200, alone.status(1, cluster, true)));
        server.start();
        return server;
    }

    private HttpServer serve(Pod pod) {
        int id = Integer.parseInt(env(pod).get("QUORATE_ID"));
        var server = bind(Integer.toString(id));
        answer(server, "/v1/status", body -> {
            polledAtNs.put(id, System.nanoTime());
            return new ModelMembers.Response(200, status(env(pod)));
        });
        answer(server, "/v1/reconfig", members::reconfig);
        answer(server, "/v1/level", members::raiseLevel);
        answer(server, "/v1/handover", body -> members.handOver(id));
        answer(server, "/v1/recover", body -> {
            var answer = members.recover(id, body);
            await(recoveryMayBeAnswered);
            return answer;
        });
        server.start();
        return server;
    }

    private HttpServer bind(String lastOctets) {
        try {
            return HttpServer.create(new InetSocketAddress(network + "." + lastOctets, ADMIN_PORT), 0);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void answer(HttpServer server, String path, Function<String, ModelMembers.Response> answers) {
        server.createContext(path, exchange -> {
            try (exchange) {
                var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                var answer = answers.apply(body);
                var bytes = answer.body().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(answer.code(), bytes.length);
                exchange.getResponseBody().write(bytes);
            }
        });
    }

    private String status(Map<String, String> env) {
        String pvc = Objects.requireNonNull(env.get("QUORATE_CLAIM_UID"));
        String told = Objects.requireNonNull(env.get("QUORATE_CLUSTER_ID"));
        if ("true".equals(env.get("QUORATE_FOUNDED")) && !bootstraps.isEmpty()) {
            clusterIdByPvc.putIfAbsent(pvc, told); // It catches up from the others.
        }
        return members.status(Integer.parseInt(env.get("QUORATE_ID")), told, clusterIdByPvc.containsKey(pvc));
    }
}
