package dev.quorate.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.OperatorException;
import java.net.HttpURLConnection;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Checks whether the operator can watch the kinds of an optional feature. An installation that manages its own CRDs or
 * roles may lack them, and must still manage its ensembles.
 */
final class OptionalKinds {
    private static final Logger LOG = LoggerFactory.getLogger(OptionalKinds.class);

    private OptionalKinds() {}

    /**
     * @param namespaces the namespaces to check, or empty for all
     * @param feature what is off without the kind, in the plural
     * @param level at which to log that
     */
    static boolean canList(
            KubernetesClient client,
            Set<String> namespaces,
            Class<? extends HasMetadata> kind,
            String feature,
            Level level) {
        var one = new ListOptionsBuilder().withLimit(1L).build();
        String where = "all namespaces";
        try {
            if (namespaces.isEmpty()) {
                client.resources(kind).inAnyNamespace().list(one);
            }
            for (String namespace : namespaces) {
                where = "namespace " + namespace;
                client.resources(kind).inNamespace(namespace).list(one);
            }
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw new OperatorException("Cannot list " + HasMetadata.getPlural(kind) + " in " + where, e);
            }
            LOG.atLevel(level)
                    .log(
                            "{} are off, because the operator cannot list {} in {} (HTTP {}). To use them, install this"
                                    + " release's CRDs and roles, and restart the operator",
                            feature,
                            HasMetadata.getPlural(kind),
                            where,
                            e.getCode());
            return false;
        }
    }
}
