package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.AuthSpec;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests {@code spec.auth} and the rotation of the peer key and the admin token. */
class AuthRulesTest {
    private static final AuthSpec AUTH = new AuthSpec("super", "users", new AuthSpec.Kerberos("keytab", "HOME"), true);

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @Test
    void membersRestartForAuthOnlyWhenAllItsSecretsAreUsable() {
        List<String> before = startCurrentRelease();
        cluster.spec = cluster.spec.toBuilder().auth(AUTH).build();
        putSecret("super", Map.of("pass", "eA=="));
        putSecret("keytab", Map.of("keytab", "BQI="));
        cluster.reconcile();
        assertProblem(Reason.AuthSecretUnusable, "has no value for the key password");

        putSecret("super", Map.of("password", "9g=="));
        cluster.reconcile();
        assertProblem(Reason.AuthSecretUnusable, "save it as UTF-8");

        putSecret("super", Map.of("password", "eA=="));
        cluster.reconcile();
        assertProblem(Reason.AuthSecretUnusable, "Secret users, which spec.auth.usersSecret names, does not exist");
        assertThat(podUids()).isEqualTo(before);

        putSecret("users", Map.of());
        cluster.reconcile();
        assertThat(problems()).isEmpty();
        assertThat(podUids()).doesNotContainAnyElementsOf(before);
        assertThat(DesiredStates.of(cluster.observe())
                        .orElseThrow()
                        .config()
                        .getData()
                        .values())
                .singleElement()
                .asString()
                .contains(
                        "enforce.auth.enabled=true\nenforce.auth.schemes=sasl,x509\n",
                        "quorate.kerberosKeytab=/etc/quorate/auth-kerberos/keytab\nquorate.kerberosRealm=HOME\n",
                        "quorate.saslUsersDir=/etc/quorate/auth-users\n",
                        "quorate.superPasswordFile=/etc/quorate/auth-super-user/password\n");

        List<String> withAuth = podUids();
        cluster.objects.remove("Secret/users");
        cluster.reconcile();
        assertProblem(Reason.AuthSecretUnusable, "does not exist");
        assertThat(podUids()).isEqualTo(withAuth);
    }

    @Test
    void requiredWithoutAWayToLogInIsInvalid() {
        startCurrentRelease();
        cluster.spec = cluster.spec.toBuilder()
                .auth(new AuthSpec(null, null, null, true))
                .build();
        assertThat(problems().getFirst().reason()).isEqualTo(Reason.InvalidSpec);
        assertThat(problems().getFirst().message()).contains("spec.auth.required needs");
    }

    @Test
    void rotationWaitsForTheSlowestMemberInEveryPhaseAndRestartsNone() {
        List<String> pods = startCurrentRelease();
        Map<String, String> before = credentials().getData();
        cluster.annotations.put(Credentials.ROTATE, "1");
        for (int write = 0; write < 3; write++) {
            cluster.keys.stale.add(2);
            cluster.reconcile();
            assertProblem(Reason.RotatingCredentials, "Not yet loaded by zk-2");
            List<List<String>> keys = cluster.observe().freshReports().stream()
                    .map(report -> report.loaded().peerKeyIds())
                    .map(Objects::requireNonNull)
                    .toList();
            assertThat(keys).allMatch(accepted -> keys.stream().allMatch(other -> accepted.contains(other.getFirst())));

            cluster.keys.stale.clear();
            cluster.observe();
        }
        cluster.reconcile();

        assertThat(problems()).isEmpty();
        assertThat(podUids()).isEqualTo(pods);
        assertThat(credentials().getData()).containsOnlyKeys(Credentials.KEYS);
        assertThat(credentials().getData().values()).doesNotContainAnyElementsOf(before.values());
    }

    @Test
    void eachRequestRotatesOnceAndRemovingItDoesNotStopARotation() {
        startCurrentRelease();
        cluster.annotations.put(Credentials.ROTATE, "1");
        assertThat(cluster.reconcile())
                .filteredOn(Step.OfferCredentials.class::isInstance)
                .hasSize(1);
        assertThat(cluster.reconcile()).noneMatch(Step.OfferCredentials.class::isInstance);

        Map<String, String> before = credentials().getData();
        cluster.annotations.put(Credentials.ROTATE, "2");
        cluster.keys.stale.add(1);
        cluster.reconcile();
        cluster.annotations.remove(Credentials.ROTATE);
        cluster.keys.stale.clear();
        cluster.reconcile();
        assertThat(credentials().getData()).containsOnlyKeys(Credentials.KEYS).isNotEqualTo(before);
    }

    private List<String> startCurrentRelease() {
        cluster.spec = Specs.spec(3, ClusterModel.LATER);
        cluster.reconcile();
        cluster.nowMs += 3_600_000;
        cluster.reconcile();
        return podUids();
    }

    private void putSecret(String name, Map<String, String> data) {
        cluster.tls.put(new SecretBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withData(data)
                .build());
    }

    private Secret credentials() {
        return Objects.requireNonNull(cluster.tls.secret(ClusterModel.NAMES.credentials()));
    }

    private List<String> podUids() {
        return cluster.pods.values().stream().map(member -> member.uid).toList();
    }

    private List<Problem> problems() {
        return Diagnosis.of(cluster.observe());
    }

    private void assertProblem(Reason reason, String text) {
        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.reason()).isEqualTo(reason);
            assertThat(problem.message()).contains(text);
        });
    }
}
