package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.e2e.Conditions;
import dev.quorate.operator.Operator;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an operator whose watch of PVCs stalls just when it restores a PVC's label. */
@Tag("full")
class StalledWatchTest {
    @Test
    void waitForARelabeledPvcIsReportedAndCostsNoMember(@TempDir Path folder) throws Exception {
        try (var cluster = ModelCluster.start(folder, "127.77.22");
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
                var connection = ModelCluster.connect(proxy.url());
                var unused = Operator.start(connection, ModelCluster.SETTINGS, lost -> {})) {
            var ensemble = cluster.client().resources(Ensemble.class).withName("zk");
            var pvc = cluster.client().persistentVolumeClaims().withName("data-zk-2");
            var patiently = await().atMost(ModelCluster.SETTLED_WITHIN);
            patiently.until(cluster::isSettled);
            var uids = cluster.pods().stream()
                    .map(pod -> pod.getMetadata().getUid())
                    .toList();
            var resumed = new CountDownLatch(1);
            proxy.beforeChange(path -> {
                if (path.endsWith("/data-zk-2")) {
                    proxy.holdPvcEvents(resumed);
                }
            });

            pvc.patch(PatchContext.of(PatchType.JSON_MERGE), """
                    {"metadata": {"labels": {"quorate.dev/ensemble": null}}}""");

            Condition ready = patiently.until(
                    () -> Conditions.get(ensemble.require().getStatus(), "Ready"),
                    seen -> seen.status() == Condition.Status.False);
            assertThat(ready.reason()).isEqualTo("ReconcileFailed");
            assertThat(ready.message()).contains("labels of PVC data-zk-2", "replaces the watch");
            resumed.countDown();
            patiently.until(() -> Conditions.isReady(ensemble.require().getStatus()));
            assertThat(cluster.pods())
                    .extracting(pod -> pod.getMetadata().getUid())
                    .isEqualTo(uids);
        }
    }
}
