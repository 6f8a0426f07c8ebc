package dev.quorate.operator.client;

import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.impl.BaseClient;
import io.fabric8.kubernetes.client.impl.KubernetesClientImpl;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.Set;

/** Keeps a set of its running informers. The framework does not expose them, but each registers with its client. */
final class InformerTrackingClient extends KubernetesClientImpl {
    private final Set<SharedIndexInformer<?>> informers;

    InformerTrackingClient(HttpClient http, BaseClient base, Set<SharedIndexInformer<?>> informers) {
        super(http, base.getConfiguration(), base::getExecutor, base.getKubernetesSerialization());
        this.informers = informers;
    }

    private InformerTrackingClient(InformerTrackingClient original) {
        super(original);
        informers = original.informers;
    }

    /** {@code withRequestConfig} fails unless a copy has the class of its original. */
    @Override
    protected KubernetesClientImpl copy() {
        return new InformerTrackingClient(this);
    }

    @Override
    public void addToCloseable(AutoCloseable closeable) {
        super.addToCloseable(closeable);
        if (closeable instanceof SharedIndexInformer<?> informer) {
            informers.add(informer);
            var unused = informer.stopped().whenComplete((nothing, failure) -> informers.remove(informer));
        }
    }
}
