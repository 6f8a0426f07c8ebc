package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.KubernetesNodes;
import dev.quorate.testkit.ZooKeeperClients;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** Runs the short life cycle while clients know only a Service that lags by 10 s. No session may expire. */
@Tag("cluster")
@Tag("timed")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class SlowProxyTest extends UnderLoadTestBase {
    private static final int SESSIONS = 45;
    private static final int SESSION_TIMEOUT_MS = 18_000;
    private static final int WRITERS = 4;

    private final List<ZooKeeper> sessions = new ArrayList<>();

    SlowProxyTest(@TempDir Path folder) {
        super(folder, "zk");
    }

    @Test
    void lifeCycleExpiresNoSession() throws IOException, InterruptedException {
        String node = KubernetesNodes.running()
                .address()
                .orElseThrow(() -> new TestAbortedException("skipped: this machine reaches no NodePort"));
        cluster.startOperator();
        ensemble.start(3, WRITERS);
        try (var service = new LaggingService(cluster, "zk-client")) {
            while (sessions.size() < SESSIONS) {
                sessions.add(ZooKeeperClients.connect(
                        node + ":" + service.nodePort(), SESSION_TIMEOUT_MS, LoadedEnsemble.LIMIT));
            }
            keepingSessions(service, "scaled from 3 to 5", () -> ensemble.scale(5));
            keepingSessions(service, "a member of five evicted", () -> evict(ensemble.leader()));
            keepingSessions(service, "scaled from 5 to 3", () -> ensemble.scale(3));
            keepingSessions(service, "a rolling update", () -> {
                ensemble.change("{\"config\":{\"autopurge.snapRetainCount\":\"4\"}}");
                ensemble.awaitSettled(3);
            });
            keepingSessions(service, "the leader replaced", () -> {
                String leader = ensemble.leader();
                ensemble.requestReplacement(Integer.parseInt(leader.substring("zk-".length())));
                await().atMost(LoadedEnsemble.LIMIT)
                        .until(() -> ensemble.pod(leader).get() == null);
                ensemble.awaitSettled(3);
            });
        } finally {
            for (ZooKeeper session : sessions) {
                session.close();
            }
        }
    }

    private void evict(String name) {
        Pod pod = ensemble.pod(name).require();
        await().atMost(LoadedEnsemble.LIMIT).until(() -> ensemble.pod(name).evict());
        await().atMost(LoadedEnsemble.LIMIT)
                .until(() -> !ensemble.uids().contains(pod.getMetadata().getUid()));
        ensemble.awaitSettled(5);
    }

    private void keepingSessions(LaggingService service, String what, LoadedEnsemble.Action action) {
        ensemble.scenario(what, action);
        await().atMost(LoadedEnsemble.LIMIT).until(service::hasCaughtUp);
        assertThat(sessions.stream().filter(SlowProxyTest::hasExpired).count())
                .as("expired sessions of %d: %s", SESSIONS, what)
                .isZero();
    }

    private static boolean hasExpired(ZooKeeper session) {
        return await().pollDelay(Duration.ZERO)
                .atMost(LoadedEnsemble.LIMIT)
                .ignoreException(KeeperException.ConnectionLossException.class)
                .until(() -> isRefused(session), answered -> true);
    }

    private static boolean isRefused(ZooKeeper session) throws KeeperException, InterruptedException {
        try {
            session.sync("/");
            return false;
        } catch (KeeperException.SessionExpiredException expired) {
            return true;
        }
    }
}
