package dev.quorate.cli.migrate.kube;

import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import org.jspecify.annotations.Nullable;

/** Asks the Kubernetes API server whether the user may use a verb on a resource, with a SelfSubjectAccessReview. */
final class Access {
    private Access() {}

    /** @param namespace null for a resource that has none */
    static boolean allows(
            KubernetesClient client, @Nullable String namespace, String group, String resource, String verb) {
        var review = new SelfSubjectAccessReviewBuilder()
                .withNewSpec()
                .withNewResourceAttributes()
                .withNamespace(namespace)
                .withGroup(group)
                .withResource(resource)
                .withVerb(verb)
                .endResourceAttributes()
                .endSpec()
                .build();
        return client.authorization()
                .v1()
                .selfSubjectAccessReview()
                .create(review)
                .getStatus()
                .getAllowed();
    }
}
