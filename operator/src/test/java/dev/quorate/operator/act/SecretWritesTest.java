package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Tests the step that writes a Secret. It overwrites only the version that the planner saw, recreates an immutable
 * Secret, and patches the Pods that mount the Secret.
 */
class SecretWritesTest {
    private static final String PODS = """
            {"apiVersion":"v1","kind":"PodList","items":[%s,%s]}""".formatted(pod("zk-1", "s"), pod("zk-2", "other"));

    private final List<String> changes = new CopyOnWriteArrayList<>();

    private static String pod(String name, String secret) {
        return """
                {"apiVersion":"v1","kind":"Pod","metadata":{"name":"%s","namespace":"ns"},
                "spec":{"volumes":[{"name":"v","secret":{"secretName":"%s"}}]}}""".formatted(name, secret);
    }

    private static String secret(int version, String value, boolean immutable) {
        return """
                {"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"ns","resourceVersion":"%d"},
                "immutable":%b,"data":{"k":"%s"}}""".formatted(version, immutable, value);
    }

    private void write(String live, String result) throws IOException {
        try (var server = new StubApiServer(request -> {
            String path = request.getRequestURI().getPath().replace("/api/v1/namespaces/ns/", "");
            boolean reads = request.getRequestMethod().equals("GET");
            if (!reads) {
                changes.add(request.getRequestMethod() + " " + path);
            }
            if (path.startsWith("pods")) {
                return Reply.ok(path.equals("pods") ? PODS : pod("zk-1", "s"));
            }
            return Reply.ok(reads ? live : result);
        })) {
            server.perform(new Step.WriteSecret(Serialization.unmarshal(secret(1, "bmV3", false), Secret.class), ""));
        }
    }

    @Test
    void podsThatMountTheSecretAreTouched() throws IOException {
        write(secret(1, "b2xk", false), secret(2, "bmV3", false));

        assertThat(changes).containsExactly("PUT secrets/s", "PATCH pods/zk-1");
    }

    @Test
    void immutableSecretIsRecreated() throws IOException {
        write(secret(1, "b2xk", true), secret(2, "bmV3", false));

        assertThat(changes).startsWith("DELETE secrets/s", "POST secrets");
    }

    @Test
    void newerSecretIsLeftAlone() {
        assertThatThrownBy(() -> write(secret(2, "b2xk", true), "")).isInstanceOf(StaleViewException.class);
        assertThat(changes).isEmpty();
    }

    @Test
    void overriddenWriteIsARefusalSoThatOtherRulesRun() {
        assertThatThrownBy(() -> write(secret(1, "b2xk", false), secret(1, "b2xk", false)))
                .isInstanceOf(StepRefusedException.class)
                .hasMessageNotContaining("bmV3");
    }
}
