package dev.quorate.operator.act;

import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.StepExecutor;
import dev.quorate.operator.issuer.CertificateIssuer;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.UUID;

/** Runs the {@link StepExecutor} against the real API server and members. The caller owns the clients. */
public record Actuator(KubernetesClient client, AdminClients admin) implements StepExecutor.Generator {
    /** The operator's name in the managed fields of objects. */
    public static final String FIELD_MANAGER = "quorate-operator";

    /**
     * The field manager of labels that follow member status. They are managed apart from the fields that follow the
     * spec.
     */
    static final String LABELS_MANAGER = "quorate-operator-labels";

    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** See {@link StepExecutor#perform}. */
    public boolean perform(Step step, ResourceNames names, Owner owner, Runnable viewCheck) {
        var members = new MemberCommands(admin, () -> AdminToken.read(client, names));
        return new StepExecutor(new KubernetesApi(client, names.namespace()), members, this, names, owner)
                .perform(step, viewCheck);
    }

    @Override
    public String secret() {
        return randomSecret();
    }

    @Override
    public String uniqueName() {
        return UUID.randomUUID().toString();
    }

    @Override
    public Secret issue(Step.IssueCertificate step) {
        return CertificateIssuer.issue(step);
    }

    static String randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
