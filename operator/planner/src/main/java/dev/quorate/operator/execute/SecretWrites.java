package dev.quorate.operator.execute;

import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.Problem;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import java.util.Objects;

/** Creates and changes Secrets, and makes the kubelet refresh the Pods that mount them. */
record SecretWrites(LiveObjects live) {
    /** Creates a Secret unless it exists. Pods may still mount a deleted one of the same name. */
    boolean create(Secret secret) {
        Secret created = live.create(secret)
                ? live.api().get(Secret.class, secret.getMetadata().getName())
                : null;
        if (created != null) {
            refreshPods(created);
        }
        return created != null;
    }

    /** Creates a Secret that has no resource version. Replaces any other only if it still has that version. */
    boolean write(Secret wanted) {
        String name = wanted.getMetadata().getName();
        String version = wanted.getMetadata().getResourceVersion();
        Secret before = live.api().get(Secret.class, name);
        if (!Objects.equals(
                version, before == null ? null : before.getMetadata().getResourceVersion())) {
            throw new StaleViewException("Secret " + name + " has changed");
        }
        Secret after = before == null
                ? live.api().create(wanted)
                : Boolean.TRUE.equals(before.getImmutable())
                                && !before.getData().equals(wanted.getData())
                        ? recreate(before, wanted)
                        : live.api().update(wanted);
        if (!after.getData().equals(wanted.getData())
                || Objects.equals(after.getMetadata().getResourceVersion(), version)) {
            throw new StepRefusedException(
                    Problem.Reason.FieldHeld,
                    "Another writer, such as an admission policy, overrides the contents of Secret " + name);
        }
        if (before == null || !before.getData().equals(after.getData())) {
            refreshPods(after);
        }
        return true;
    }

    /** If the operator is killed in between, the rule that first created the Secret creates it again. */
    private Secret recreate(Secret before, Secret wanted) {
        live.api().delete(before);
        return live.api()
                .create(new SecretBuilder(wanted)
                        .editMetadata()
                        .withResourceVersion(null)
                        .withUid(null)
                        .withManagedFields()
                        .endMetadata()
                        .build());
    }

    /** The kubelet refreshes a mounted Secret as soon as the Pod changes. */
    private void refreshPods(Secret secret) {
        String name = secret.getMetadata().getName();
        var patch = new MetadataPatch()
                .annotate(Labels.SECRET_VERSION, secret.getMetadata().getResourceVersion());
        try {
            for (Pod pod : live.api()
                    .list(Pod.class, Map.of(Labels.ENSEMBLE, live.names().ensemble()))) {
                if (pod.getSpec().getVolumes().stream()
                        .anyMatch(volume -> volume.getSecret() != null
                                && name.equals(volume.getSecret().getSecretName()))) {
                    live.api().patch(Pod.class, pod.getMetadata().getName(), patch);
                }
            }
        } catch (KubernetesClientException e) {
            // It also does so by itself, about once a minute.
        }
    }
}
