package dev.quorate.cli.kube;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.cli.terminal.CliException;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends a kubeconfig's {@code as}, {@code as-uid}, {@code as-groups} and {@code as-user-extra} with each request. */
final class Impersonation implements Interceptor {
    private final List<Map.Entry<String, String>> headers = new ArrayList<>();

    Impersonation(AuthInfo user) {
        add("Impersonate-User", user.getAs());
        boolean hasUser = !headers.isEmpty();
        add("Impersonate-Uid", user.getAsUid());
        if (user.getAsGroups() != null) {
            user.getAsGroups().forEach(group -> add("Impersonate-Group", group));
        }
        if (user.getAsUserExtra() != null) {
            user.getAsUserExtra().forEach((key, values) -> {
                String name =
                        "Impersonate-Extra-" + URLEncoder.encode(key, UTF_8).replace("+", "%20");
                values.forEach(value -> add(name, value));
            });
        }
        if (!hasUser && !headers.isEmpty()) {
            throw CliException.usage("The kubeconfig's as-uid, as-groups and as-user-extra need a user in 'as'");
        }
    }

    private void add(String header, @Nullable String value) {
        if (value == null || value.isEmpty()) {
            return;
        }
        // The JDK's HTTP client would send other characters as '?', which names another identity.
        if (!value.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw CliException.usage("The plugin cannot impersonate '" + value + "', which is not printable ASCII");
        }
        headers.add(Map.entry(header, value));
    }

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        headers.forEach(header -> builder.header(header.getKey(), header.getValue()));
    }
}
