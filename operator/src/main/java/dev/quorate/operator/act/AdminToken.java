package dev.quorate.operator.act;

import dev.quorate.admin.Utf8;
import dev.quorate.operator.client.ApiGuard;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.state.Problem.Reason;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Base64;
import java.util.regex.Pattern;

/** Reads an ensemble's admin token from its Secret. */
final class AdminToken {
    private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]+");

    private AdminToken() {}

    /** Returns the admin token. Every command needs it, so this is the last check of the Lease before one is sent. */
    static String read(KubernetesClient client, ResourceNames names) {
        Secret secret = client.secrets()
                .inNamespace(names.namespace())
                .withName(names.credentials())
                .get();
        if (secret == null || !Credentials.isComplete(secret)) {
            throw new StaleViewException("Secret " + names.credentials() + " is missing or incomplete");
        }
        // Members also ignore surrounding white space.
        String token = Utf8.decode(Base64.getDecoder().decode(secret.getData().get(Credentials.ADMIN_TOKEN)))
                .strip();
        if (!HEADER_VALUE.matcher(token).matches()) {
            // The HTTP client's own error would quote the token.
            throw new StepRefusedException(
                    Reason.CredentialsIncomplete,
                    "The key " + Credentials.ADMIN_TOKEN + " of Secret " + names.credentials()
                            + " must be one line of printable ASCII characters"
                            + (Utf8.isIntact(token) ? "" : ": save it as UTF-8"));
        }
        ApiGuard.requireLease(client, "a command to a member");
        return token;
    }
}
