package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MemberStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the leader's Pod label follows the leader, that the binding Secret holds the connection details, and that
 * live settings apply without a restart.
 */
@Tag("cluster")
@Tag("timed")
@Tag("full")
class RolesAndSettingsTest extends ClusterTestBase {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration LABEL_WITHIN = Duration.ofSeconds(1);

    /** Kept small, because the kubelet backs off longer after each container exit. */
    private static final int KILLS = FULL ? 4 : 1;

    private static final String NAME = "zk";
    private static final String ROLE = "quorate.dev/role";
    private static final String WORDS = "4lw.commands.whitelist";

    RolesAndSettingsTest(@TempDir Path folder) {
        super(folder);
    }

    @BeforeAll
    void start() {
        cluster.startOperator();
        client.resource(Clusters.ensemble(cluster, NAME, 3)).create();
        awaitSettled();
    }

    @Test
    void leaderLabelFollowsTheLeaderAndIsNeverOnTwoPods() {
        var labels = new Labels();
        try (var unused = client.pods()
                .inNamespace(cluster.namespace())
                .withLabel("quorate.dev/ensemble", NAME)
                .watch(labels)) {
            var delays = new ArrayList<Duration>();
            var apiCalls = new ArrayList<Duration>();
            for (int kill = 0; kill < KILLS; kill++) {
                awaitSettled();
                await().atMost(LIMIT)
                        .until(() -> labeled("leader").size() == 1
                                && labeled("follower").size() == 2);
                String old = labeled("leader").getFirst();
                apiCalls.add(Durations.time(() -> labeled("leader")));
                cluster.killProcess(old);
                var delay = labelDelay(old);
                System.out.printf("leader label set %d ms after the member reported that it leads%n", delay.toMillis());
                delays.add(delay);
            }
            Durations.compare("delay of the leader label", delays, Limit.of(LABEL_WITHIN, 10, apiCalls));
            Durations.compare(
                    "longest delay of the leader label",
                    List.of(Collections.max(delays)),
                    Limit.of(LABEL_WITHIN.multipliedBy(10), 10, apiCalls));
            awaitSettled();
        }
        assertThat(labels.violations).isEmpty();
    }

    /** The time from another member reporting that it leads until its Pod has the label. */
    private Duration labelDelay(String old) {
        var others = names().stream().filter(pod -> !pod.equals(old)).toList();
        var reportedNs = new long[1];
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    if (reportedNs[0] == 0 && others.stream().anyMatch(this::leads)) {
                        reportedNs[0] = System.nanoTime();
                    }
                    return labeled("leader").stream().anyMatch(others::contains);
                });
        return Duration.ofNanos(reportedNs[0] == 0 ? 0 : System.nanoTime() - reportedNs[0]);
    }

    private boolean leads(String pod) {
        return status(pod)
                .filter(status -> status.role() == MemberStatus.Role.LEADER && status.inSync())
                .isPresent();
    }

    @Test
    void bindingSecretHoldsTheConnectionDetailsAndIsRecreated() {
        var binding = Objects.requireNonNull(ensemble().getStatus().binding()).name();
        var secret = cluster.secret(binding).get();
        assertThat(secret.getType()).isEqualTo("servicebinding.io/zookeeper");
        var host = "zk-client." + cluster.namespace() + ".svc";
        var data = new TreeMap<String, String>();
        secret.getData()
                .forEach((key, value) ->
                        data.put(key, new String(Base64.getDecoder().decode(value), UTF_8)));
        assertThat(data)
                .isEqualTo(Map.of(
                        "type",
                        "zookeeper",
                        "provider",
                        "quorate",
                        "host",
                        host,
                        "port",
                        "2181",
                        "uri",
                        "zookeeper://" + host + ":2181",
                        "connection-string",
                        host + ":2181"));
        client.resource(secret).delete();
        change(Map.of("snapCount", "7000")); // The operator notices the deletion at the next change or resync.
        await().atMost(LIMIT).until(() -> cluster.secret(binding).get() != null);
        change(Map.of());
    }

    @Test
    void liveSettingsApplyWithoutARestartAndSurviveACrash() {
        awaitSettled();
        var uids = uids();
        change(Map.of(WORDS, "ruok", "snapCount", "5000"));
        awaitSettings(Map.of(WORDS, "ruok", "snapCount", "5000"));
        assertThat(uids()).as("no member was restarted").isEqualTo(uids);
        cluster.killProcess("zk-1"); // Its Pod still mounts the old zoo.cfg.
        await().atMost(LIMIT)
                .until(() -> cluster.pod("zk-1")
                                .get()
                                .getStatus()
                                .getContainerStatuses()
                                .getFirst()
                                .getRestartCount()
                        > 0);
        awaitSettings(Map.of(WORDS, "ruok", "snapCount", "5000"));
        change(Map.of());
        awaitSettings(Map.of());
        assertThat(uids()).isEqualTo(uids);
    }

    private void change(Map<String, String> config) {
        Clusters.edit(cluster.ensemble(NAME), ensemble -> {
            ensemble.setSpec(ensemble.getSpec().toBuilder().config(config).build());
            return ensemble;
        });
    }

    private void awaitSettings(Map<String, String> settings) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> names().stream()
                        .allMatch(pod -> status(pod)
                                .filter(status -> status.settings().equals(withZone(settings, status)))
                                .isPresent()));
        awaitSettled();
    }

    /** On a node with a zone, the operator adds it to the spec's settings. */
    private static Map<String, String> withZone(Map<String, String> settings, MemberStatus status) {
        var all = new TreeMap<>(settings);
        Optional.ofNullable(status.zone())
                .filter(zone -> !zone.isEmpty())
                .ifPresent(zone -> all.put("quorate.zone", zone));
        return all;
    }

    /** Records every moment at which two Pods have the leader label. */
    private static final class Labels implements Watcher<Pod> {
        final List<String> violations = new CopyOnWriteArrayList<>();
        private final Map<String, String> roles = new ConcurrentHashMap<>();

        @Override
        public void eventReceived(Action action, Pod pod) {
            if (action == Action.BOOKMARK) {
                return; // A bookmark is about no Pod.
            }
            var role =
                    Optional.ofNullable(pod.getMetadata().getLabels().get(ROLE)).orElse("");
            roles.put(pod.getMetadata().getName(), action == Action.DELETED ? "" : role);
            if (roles.values().stream().filter("leader"::equals).count() > 1) {
                violations.add(roles.toString());
            }
        }

        @Override
        public void onClose(WatcherException cause) {
            violations.add("The watch failed: " + cause);
        }

        @Override
        public void onClose() {
            // The test closed the watch.
        }
    }

    private List<String> labeled(String role) {
        return client
                .pods()
                .inNamespace(cluster.namespace())
                .withLabel("quorate.dev/ensemble", NAME)
                .withLabel(ROLE, role)
                .list()
                .getItems()
                .stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private List<String> names() {
        return cluster.pods(NAME).stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private List<String> uids() {
        return cluster.pods(NAME).stream()
                .map(pod -> pod.getMetadata().getUid())
                .toList();
    }

    /** Returns empty if the member does not answer. */
    private Optional<MemberStatus> status(String pod) {
        try {
            return Optional.of(cluster.memberStatus(pod));
        } catch (RuntimeException unanswered) {
            return Optional.empty();
        }
    }

    private Ensemble ensemble() {
        return cluster.ensemble(NAME).get();
    }

    private void awaitSettled() {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(100)).until(() -> {
            var ensemble = ensemble();
            var status = ensemble.getStatus();
            return status != null
                    && status.observedGeneration() == ensemble.getMetadata().getGeneration()
                    && status.readyMembers() == 3
                    && Conditions.is(status, "Progressing", Condition.Status.False, "Settled");
        });
    }
}
