package dev.quorate.e2e;

import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.TestInstance;

/** Gives all tests of a class the same cluster, which has no operator at first. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ClusterTestBase {
    @AutoClose
    protected final Cluster cluster;

    protected final KubernetesClient client;
    protected final String namespace;

    protected ClusterTestBase(Path folder) {
        cluster = Clusters.open(folder);
        client = cluster.client();
        namespace = cluster.namespace();
    }
}
