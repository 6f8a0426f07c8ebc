package dev.quorate.operator.execute;

import dev.quorate.crds.PodTemplate;
import dev.quorate.operator.desired.pod.SecurityContexts;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the Pod of a Job can start. The Job controller and the kubelet report such failures only as Events,
 * so this class looks up what the Pod names, and submits the Pod in a dry run.
 *
 * @param owner the metadata of the Job or CronJob
 */
public record JobPods(ClusterApi api, ObjectMeta owner, JobSpec job) {
    /** Returns the first ServiceAccount, Secret or key of a Secret that the Pod needs and that does not exist. */
    public Optional<String> missingObject() {
        return missingObject(null);
    }

    /** @param ownSecret one that the caller creates afterward */
    Optional<String> missingObject(@Nullable String ownSecret) {
        PodSpec pod = job.getTemplate().getSpec();
        String account = pod.getServiceAccountName();
        if (account != null && !account.isEmpty() && api.get(ServiceAccount.class, account) == null) {
            return Optional.of("ServiceAccount " + account + " does not exist");
        }
        Stream<String> mounted = pod.getVolumes().stream()
                .flatMap(volume -> Stream.ofNullable(volume.getSecret()))
                .filter(source -> ownSecret == null || !ownSecret.equals(source.getSecretName()))
                .flatMap(source -> missing(source.getSecretName(), source.getItems()).stream());
        Stream<String> variables = pod.getContainers().stream()
                .flatMap(container -> container.getEnvFrom().stream())
                .flatMap(source -> Stream.ofNullable(source.getSecretRef()))
                .flatMap(source -> missing(source.getName(), List.of()).stream());
        return Stream.concat(mounted, variables).findFirst();
    }

    private Optional<String> missing(@Nullable String name, List<KeyToPath> items) {
        if (name == null || name.isEmpty()) {
            return Optional.of("the name of a Secret is empty");
        }
        Secret secret = api.get(Secret.class, name);
        if (secret == null) {
            return Optional.of("Secret " + name + " does not exist");
        }
        return items.stream()
                .map(KeyToPath::getKey)
                .filter(key -> secret.getData() == null || !secret.getData().containsKey(key))
                .findFirst()
                .map(key -> "Secret " + name + " has no key " + key);
    }

    /** Returns why the API server refuses the Pod, for example for a quota or an admission policy. */
    public Optional<String> refusal() {
        return dryRun().map(e -> "the API server refuses it: " + e.getStatus().getMessage());
    }

    /** Changes the Job's template as {@link OpenShiftFallback} changes the Pod of a member. */
    public void adaptToOpenShift(@Nullable PodTemplate template) {
        PodSpec pod = job.getTemplate().getSpec();
        PodSecurityContext own = SecurityContexts.withoutDefaultIds(template);
        if (!own.equals(pod.getSecurityContext())
                && dryRun().filter(OpenShiftFallback::isRefusal).isPresent()) {
            pod.setSecurityContext(own);
        }
    }

    private Optional<KubernetesClientException> dryRun() {
        // A fixed name keeps the message of a refusal the same from one attempt to the next.
        Pod pod = new PodBuilder()
                .withNewMetadataLike(job.getTemplate().getMetadata())
                .withName(owner.getName() + "-dry-run")
                .withNamespace(owner.getNamespace())
                .endMetadata()
                .withSpec(job.getTemplate().getSpec())
                .build();
        try {
            api.dryRun(pod);
            return Optional.empty();
        } catch (KubernetesClientException e) {
            // An admission webhook that is down causes HTTP 500.
            if (e.getStatus() == null
                    || !(ClusterApi.isRefusal(e) || ClusterApi.message(e).contains("webhook"))) {
                throw e;
            }
            return Optional.of(e);
        }
    }
}
