package dev.quorate.cli.kube;

import static io.fabric8.kubernetes.client.utils.Utils.isNotNullOrEmpty;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.admin.Utf8;
import dev.quorate.admin.tls.Pem;
import dev.quorate.cli.terminal.CliException;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Supplies the credentials of a kubeconfig's user: the {@code Authorization} header, and the client certificate. */
final class KubeLogin implements Interceptor {
    private final Kubeconfig kubeconfig;
    private final AuthInfo user;
    private final @Nullable LoginCommand command;

    KubeLogin(Kubeconfig kubeconfig, boolean hasTerminal) {
        this.kubeconfig = kubeconfig;
        this.user = kubeconfig.user();
        boolean hasToken = isNotNullOrEmpty(user.getToken()) || user.getTokenFile() != null;
        if ((hasToken && hasPassword()) || (user.getExec() != null && user.getAuthProvider() != null)) {
            throw CliException.usage("The user of the context " + kubeconfig.context() + " has two kinds of login");
        }
        // As in kubectl, a stored credential takes precedence over the command.
        boolean isStored = hasToken || hasPassword() || kubeconfig.clientCertificate() != null;
        this.command = user.getExec() == null || isStored ? null : new LoginCommand(kubeconfig, hasTerminal);
    }

    private boolean hasPassword() {
        return isNotNullOrEmpty(user.getUsername());
    }

    /** Runs the login command, if there is one. Returns null if the user has no certificate. */
    KeyStore.@Nullable PrivateKeyEntry certificate() throws GeneralSecurityException {
        byte[] certificate = kubeconfig.clientCertificate();
        byte[] key = kubeconfig.clientKey();
        if (command != null) {
            var credential = command.credential();
            certificate = credential.certificatePem().getBytes(UTF_8);
            key = credential.keyPem().getBytes(UTF_8);
        }
        if (certificate == null || certificate.length == 0) {
            return null;
        }
        if (key == null) {
            throw new GeneralSecurityException("client-certificate needs client-key");
        }
        return Pem.keyEntry(certificate, key, new char[0]);
    }

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        if (hasPassword()) {
            String password = Objects.requireNonNullElse(user.getPassword(), "");
            builder.setHeader("Authorization", HttpClientUtils.basicCredentials(user.getUsername(), password));
            return;
        }
        String token = command == null ? storedToken() : command.credential().token();
        if (!token.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            // The HTTP client's message would quote the token.
            throw CliException.usage("The token of the context " + kubeconfig.context() + " is not printable ASCII");
        }
        if (!token.isEmpty()) {
            builder.setHeader("Authorization", "Bearer " + token);
        }
    }

    /** Reads the file for each request, because such tokens are rotated. */
    private String storedToken() {
        String token = Objects.requireNonNullElse(user.getToken(), "");
        try {
            return user.getTokenFile() == null
                    ? token
                    : Utf8.value(Files.readAllBytes(Path.of(user.getTokenFile())))
                            .strip();
        } catch (IOException e) {
            if (token.isEmpty()) {
                throw CliException.usage("Cannot read the kubeconfig's tokenFile: " + CliException.describe(e));
            }
            return token;
        }
    }

    @Override
    public CompletableFuture<Boolean> afterFailure(BasicBuilder builder, HttpResponse<?> response, RequestTags tags) {
        if (command != null && response.code() == HttpURLConnection.HTTP_UNAUTHORIZED) {
            command.forget();
        }
        return CompletableFuture.completedFuture(false);
    }
}
