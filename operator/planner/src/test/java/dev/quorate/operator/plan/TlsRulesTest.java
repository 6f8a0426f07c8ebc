package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.crds.NetworkPolicySpec;
import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.plan.state.CaSwitch;
import dev.quorate.operator.plan.state.CertificateBundle;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.tls.ClientPortGate;
import dev.quorate.operator.plan.tls.TlsProgress;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests how the planner turns TLS on and off, renews and rotates certificates from each source, and maintains the
 * NetworkPolicy.
 */
class TlsRulesTest {
    private static final String OWN = "{secretName: own, caOverlapSeconds: 0}";

    static TlsSpec tls(String yaml) {
        return Serialization.unmarshal("---\n" + yaml, TlsSpec.class);
    }

    static ClusterModel running(int replicas, @Nullable TlsSpec tls) {
        return running(new ClusterModel(replicas, new Owner("zk", "first")), tls);
    }

    static ClusterModel running(ClusterModel cluster, @Nullable TlsSpec tls) {
        cluster.spec = cluster.spec.toBuilder()
                .image(ClusterModel.LATER)
                .levelSettleSeconds(0)
                .tls(tls)
                .build();
        cluster.reconcile();
        return cluster;
    }

    static List<Step> change(ClusterModel cluster, @Nullable String yaml) {
        cluster.spec =
                cluster.spec.toBuilder().tls(yaml == null ? null : tls(yaml)).build();
        return after(cluster, Duration.ZERO);
    }

    static List<Step> after(ClusterModel cluster, Duration time) {
        cluster.nowMs += time.toMillis();
        var steps = new ArrayList<>(cluster.reconcile());
        if (steps.getLast() instanceof Step.Wait wait && wait.until().reason() == Reason.SwitchingTls) {
            cluster.nowMs += ClientPortGate.QUIET_PERIOD.toMillis();
            steps.addAll(cluster.reconcile());
        }
        return steps;
    }

    static Problem problem(List<Step> steps) {
        assertThat(steps.getLast()).isInstanceOf(Step.Wait.class);
        return ((Step.Wait) steps.getLast()).until();
    }

    private static Map<String, String> binding(ClusterModel cluster) {
        return Objects.requireNonNull(cluster.tls.secret(NAMES.binding())).getData();
    }

    private static String phase(ClusterModel cluster) {
        return Objects.requireNonNull(Diagnosis.tls(cluster.observe())).certificate();
    }

    static TestCa.Request request(TestCa ca) {
        return ca.request("CN=zk")
                .hosts(NAMES.anyHost(), NAMES.clientHost())
                .valid(Instant.EPOCH, Instant.EPOCH.plus(Duration.ofDays(60)));
    }

    static Secret secret(String name, String certificate, String key, String ca) {
        var secret = new SecretBuilder().withNewMetadata().withName(name).endMetadata();
        Map.of("tls.crt", certificate, "tls.key", key, "ca.crt", ca)
                .forEach((file, text) -> secret.addToData(
                        file, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
        return secret.build();
    }

    static Secret secret(String name, Credential credential) {
        return secret(
                name,
                credential.certificatePem(),
                credential.keyPem(),
                credential.issuer().pem());
    }

    @Test
    void newEnsembleNeverRunsInPlainText() {
        var cluster = new ClusterModel(3, new Owner("zk", "first"));
        cluster.spec = cluster.spec.toBuilder().image(ClusterModel.LATER).build();

        assertThat(change(cluster, "{}")).noneMatch(Step.EvictMember.class::isInstance);

        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.tls.modes()).containsExactly(TlsModes.of(TlsSpec.defaults()));
        assertThat(binding(cluster)).containsKeys("ca.crt", "secure-port");
        assertThat(Objects.requireNonNull(cluster.tls.secret(NAMES.memberCertificates()))
                        .getData())
                .containsOnlyKeys("ca.crt", "tls.crt", "tls.key");
    }

    @Test
    void clientPortStaysOpenForConnectedClients() {
        var cluster = running(3, null);
        Map<String, String> plainBinding = binding(cluster);
        cluster.tls.plaintextClients = true;

        assertThat(problem(change(cluster, "{}")).reason()).isEqualTo(Reason.WaitingForClients);
        assertThat(problem(after(cluster, Duration.ofDays(1))).message()).contains("in plain text");
        assertThat(cluster.tls.modes()).containsExactly(TlsModes.of(tls("{clients: Optional}")));
        assertThat(binding(cluster)).containsKeys("ca.crt", "secure-port");

        cluster.tls.plaintextClients = false;
        cluster.tls.tlsClients = true;
        assertThat(after(cluster, Duration.ZERO).getLast()).isInstanceOf(Step.Done.class);
        assertThat(cluster.tls.modes()).containsExactly(TlsModes.of(TlsSpec.defaults()));

        assertThat(problem(change(cluster, null)).message()).contains("with TLS");
        assertThat(cluster.tls.modes())
                .containsExactly(TlsModes.of(tls("{peers: Disabled, admin: Disabled, clients: Optional}")));
        assertThat(binding(cluster)).containsKey("ca.crt").doesNotContainKey("secure-port");

        cluster.annotations.put(TlsAnnotations.DISCONNECT_CLIENTS, "true");
        assertThat(after(cluster, Duration.ZERO).getLast()).isInstanceOf(Step.Done.class);
        assertThat(cluster.tls.modes()).containsExactly(TlsModes.OFF);
        assertThat(binding(cluster)).isEqualTo(plainBinding);
        assertThat(Diagnosis.tls(cluster.observe())).isNull();
    }

    @Test
    void singleMemberIsRestartedOnceForEachStep() {
        var cluster = running(1, null);

        assertThat(change(cluster, "{clients: Optional}"))
                .filteredOn(Step.EvictMember.class::isInstance)
                .hasSize(3);
        assertThat(cluster.tls.modes()).containsExactly(TlsModes.of(cluster.spec.tls()));
    }

    @Test
    void clientThatIsBrieflyDisconnectedKeepsThePortOpen() {
        var cluster = running(1, tls("{clients: Optional}"));
        cluster.spec = cluster.spec.toBuilder().tls(TlsSpec.defaults()).build();
        cluster.reconcile();

        cluster.tls.plaintextClients = true;
        after(cluster, ClientPortGate.QUIET_PERIOD);
        cluster.tls.plaintextClients = false;
        cluster.reconcile();

        assertThat(cluster.tls.modes()).extracting(TlsModes::clients).containsExactly(ClientMode.Optional);
    }

    @Test
    void certificateIsRenewedByAgeAndOnRequestWithoutRestarts() {
        var cluster = running(3, TlsSpec.defaults());
        CertificateBundle first = cluster.tls.loaded(1);

        assertThat(after(cluster, Duration.ofDays(59))).allMatch(Step.Done.class::isInstance);
        assertThat(after(cluster, Duration.ofDays(1))).noneMatch(Step.EvictMember.class::isInstance);
        CertificateBundle second = cluster.tls.loaded(1);
        assertThat(second.notAfter()).isAfter(first.notAfter());
        assertThat(second.issuer()).isEqualTo(first.issuer());

        cluster.annotations.put(TlsAnnotations.RENEW, "now");
        assertThat(after(cluster, Duration.ZERO))
                .filteredOn(Step.IssueCertificate.class::isInstance)
                .hasSize(1);
        assertThat(cluster.tls.loaded(1).certificate()).isNotEqualTo(second.certificate());

        change(cluster, "{dnsNames: [zk.example.com]}");
        assertThat(Certificates.isValidFor(cluster.tls.loaded(1).certificate(), "zk.example.com"))
                .isTrue();
    }

    @Test
    void certificateIsRenewedWhileTheSpecIsInvalid() {
        var cluster = running(3, TlsSpec.defaults());
        CertificateBundle first = cluster.tls.loaded(1);
        cluster.spec = Specs.with(cluster.spec, Map.of("no", "setting"));

        assertThat(problem(after(cluster, Duration.ofDays(61))).reason()).isEqualTo(Reason.InvalidSpec);
        assertThat(cluster.tls.loaded(1).notAfter()).isAfter(first.notAfter());
    }

    @Test
    void caIsRotatedByAgeWithAnOverlapAndWaitsForEveryMember() {
        var cluster = running(3, tls("{caValidityDays: 90, caOverlapSeconds: 3600}"));
        CertificateBundle first = cluster.tls.loaded(1);
        String published = binding(cluster).get("ca.crt");

        assertThat(problem(after(cluster, Duration.ofDays(60))).reason()).isEqualTo(Reason.CaOverlap);
        assertThat(phase(cluster)).isEqualTo("TrustingNewCa");
        assertThat(cluster.tls.loaded(1).authorities()).hasSize(2);
        assertThat(cluster.tls.loaded(1).certificate()).isEqualTo(first.certificate());
        assertThat(binding(cluster).get("ca.crt")).isNotEqualTo(published);

        cluster.tls.stale.add(2);
        after(cluster, Duration.ofHours(1));
        assertThat(problem(after(cluster, Duration.ofHours(1))).message()).contains("Not loaded by zk-2");
        assertThat(cluster.tls.mounted().authorities()).hasSize(2);

        cluster.tls.stale.clear();
        assertThat(after(cluster, Duration.ZERO).getLast()).isInstanceOf(Step.Done.class);
        assertThat(cluster.tls.loaded(2).authorities()).hasSize(1).doesNotContain(first.issuer());
        assertThat(phase(cluster)).isEqualTo("Current");
    }

    @Test
    void certificateAndCaOfOldMembersAreRenewedWithoutTheirReports() {
        var cluster = ClusterModel.ofOldRelease(3, Defaults.NONE);
        cluster.operatorIsOld = true;
        change(cluster, "{caOverlapSeconds: 0}");
        cluster.operatorIsOld = false;
        CertificateBundle first = cluster.tls.loaded(1);

        assertThat(problem(after(cluster, Duration.ofDays(61))).reason()).isEqualTo(Reason.UpgradeRequired);
        assertThat(cluster.tls.loaded(1).notAfter()).isAfter(first.notAfter());

        cluster.annotations.put(TlsAnnotations.ROTATE_CA, "now");
        after(cluster, Duration.ZERO);
        assertThat(cluster.tls.mounted().issuer())
                .as("before the kubelet has had its time")
                .isEqualTo(first.issuer());
        after(cluster, Duration.ofHours(1));
        assertThat(cluster.tls.loaded(1).issuer()).isNotEqualTo(first.issuer());
        after(cluster, Duration.ofHours(1));
        assertThat(cluster.tls.loaded(1).authorities()).hasSize(1);
    }

    @Test
    void overlapIsReportedOnlyWhenClientsCanLoadTheNewCa() {
        var cluster = running(3, TlsSpec.defaults());
        String oldCa = binding(cluster).get("ca.crt");
        cluster.annotations.put(TlsAnnotations.ROTATE_CA, "now");

        for (int steps = 0; Objects.equals(binding(cluster).get("ca.crt"), oldCa); steps++) {
            assertThat(steps).isLessThan(10);
            var observed = cluster.observe();
            assertThat(Diagnosis.of(observed)).extracting(Problem::reason).doesNotContain(Reason.CaOverlap);
            assertThat(TlsProgress.caSwitch(observed)).isEmpty();
            new ModelActuator(cluster).perform(Planner.plan(observed).step(), observed);
        }

        assertThat(problem(after(cluster, Duration.ZERO)).reason()).isEqualTo(Reason.CaOverlap);
    }

    @Test
    void clientsGetTheDeadlineOfANewCaAndThenTheTimeOfTheSwitch() {
        var cluster = running(3, tls("{caOverlapSeconds: 3600}"));
        assertThat(TlsProgress.caSwitch(cluster.observe())).isEmpty();
        cluster.annotations.put(TlsAnnotations.ROTATE_CA, "now");
        cluster.tls.stale.add(2);
        after(cluster, Duration.ZERO);
        Instant deadline = overlapStart(cluster).plusSeconds(3600);
        assertThat(TlsProgress.caSwitch(cluster.observe())).contains(new CaSwitch(deadline, false));

        cluster.tls.stale.clear();
        after(cluster, Duration.ofHours(1));
        assertThat(TlsProgress.caSwitch(cluster.observe())).contains(new CaSwitch(overlapStart(cluster), true));
        after(cluster, Duration.ofHours(1));
        assertThat(TlsProgress.caSwitch(cluster.observe())).isEmpty();
    }

    /** ZooKeeper's Java client up to 3.9.5 trusts only the last certificate of each subject. */
    @Test
    void caInUseIsPublishedAfterAnotherOfTheSameName() throws Exception {
        var cluster = running(3, TlsSpec.defaults());
        Credential old = request(new TestCa("ca")).issue();
        Credential next = request(new TestCa("ca")).issue();
        X509Certificate oldCa = old.issuer().certificate();
        X509Certificate newCa = next.issuer().certificate();
        cluster.tls.put(secret("own", old));
        change(cluster, OWN);
        change(cluster, "{secretName: own, caOverlapSeconds: 3600}");

        cluster.tls.put(secret("own", next));
        assertThat(problem(after(cluster, Duration.ZERO)).reason()).isEqualTo(Reason.CaOverlap);
        assertThat(publishedCas(cluster)).containsExactly(newCa, oldCa);

        cluster.nowMs += Duration.ofHours(1).toMillis();
        for (int steps = 0; publishedCas(cluster).getLast().equals(oldCa); steps++) {
            assertThat(steps).as("the switch, and at once the new order").isLessThan(2);
            var observed = cluster.observe();
            assertThat(TlsProgress.caSwitch(observed)).isPresent();
            new ModelActuator(cluster).perform(Planner.plan(observed).step(), observed);
        }
        assertThat(cluster.tls.mounted().issuer()).isEqualTo(newCa);
        assertThat(publishedCas(cluster)).containsExactly(oldCa, newCa);

        after(cluster, Duration.ofHours(1));
        assertThat(publishedCas(cluster)).containsExactly(newCa);
    }

    @Test
    void bundleOfTheSourceIsReorderedOnlyIfANameRepeats() throws Exception {
        var cluster = running(3, TlsSpec.defaults());
        var ca = new TestCa("ca");
        Credential own = request(ca).issue();
        var other = new TestCa("other");
        cluster.tls.put(secret("own", own.certificatePem(), own.keyPem(), ca.pem() + other.pem()));
        change(cluster, OWN);
        assertThat(publishedCas(cluster)).containsExactly(ca.certificate(), other.certificate());

        cluster.tls.put(secret("own", own.certificatePem(), own.keyPem(), ca.pem() + new TestCa("CA").pem()));
        after(cluster, Duration.ZERO);
        assertThat(publishedCas(cluster)).hasSize(2).endsWith(ca.certificate());
    }

    private static List<X509Certificate> publishedCas(ClusterModel cluster) throws GeneralSecurityException {
        return CertificateBundle.certificates(Objects.requireNonNull(cluster.tls.secret(NAMES.binding())), "ca.crt");
    }

    private static Instant overlapStart(ClusterModel cluster) {
        var mounted = Objects.requireNonNull(cluster.tls.secret(NAMES.memberCertificates()));
        return Instant.parse(mounted.getMetadata().getAnnotations().get(TlsAnnotations.OVERLAP_SINCE));
    }

    @Test
    void newCaDoesNotConcernPlaintextClients() {
        var cluster = running(3, tls("{clients: Disabled}"));
        cluster.annotations.put(TlsAnnotations.ROTATE_CA, "now");
        after(cluster, Duration.ZERO);

        assertThat(phase(cluster)).isEqualTo("TrustingNewCa");
        assertThat(TlsProgress.caSwitch(cluster.observe())).isEmpty();
    }

    @Test
    void overlapIsCutShortBeforeTheCertificateExpires() {
        var cluster = running(3, tls("{certificateValidityDays: 3}"));
        CertificateBundle first = cluster.tls.loaded(1);
        cluster.annotations.put(TlsAnnotations.ROTATE_CA, "now");
        after(cluster, Duration.ZERO);

        after(cluster, Duration.ofHours(61));

        assertThat(cluster.tls.loaded(1).issuer()).isNotEqualTo(first.issuer());
        assertThat(cluster.tls.loaded(1).authorities()).contains(first.issuer());
    }

    @Test
    void expiredCaIsReplacedWithoutReports() {
        var cluster = running(1, tls("{caValidityDays: 30}"));
        cluster.tls.stale.add(1);

        after(cluster, Duration.ofDays(40));

        assertThat(cluster.tls.mounted().notAfter()).isAfter(Instant.ofEpochMilli(cluster.nowMs));
    }

    @Test
    void unusableSecretReachesNoMember() {
        var ca = new TestCa("ca");
        Credential good = request(ca).issue();
        var defects = Map.of(
                "the private key does not belong",
                secret("own", good.certificatePem(), request(ca).issue().keyPem(), ca.pem()),
                "does not lead to a CA in ca.crt",
                secret("own", good.certificatePem(), good.keyPem(), new TestCa("ca").pem()),
                "ca.crt is unusable",
                secret("own", good.certificatePem(), good.keyPem(), ""),
                "the key ca.crt is missing",
                new SecretBuilder(secret("own", good)).removeFromData("ca.crt").build(),
                "alternative name *.zk-members.ns.svc",
                secret(
                        "own",
                        ca.request("CN=zk")
                                .hosts(NAMES.host(1))
                                .valid(Instant.EPOCH, Instant.now())
                                .issue()),
                "expired at",
                secret(
                        "own",
                        request(ca)
                                .valid(Instant.EPOCH, Instant.EPOCH.plusSeconds(1))
                                .issue()));
        var plain = running(3, null);
        assertThat(problem(change(plain, OWN)).message()).contains("Secret own", "it does not exist");
        var encrypted = running(3, TlsSpec.defaults());
        CertificateBundle before = encrypted.tls.mounted();

        defects.forEach((message, secret) -> {
            for (ClusterModel cluster : List.of(plain, encrypted)) {
                cluster.tls.put(secret);
                List<Step> steps = change(cluster, OWN);
                assertThat(steps).allMatch(Step.Wait.class::isInstance);
                assertThat(problem(steps).reason()).isEqualTo(Reason.CertificateUnusable);
                assertThat(problem(steps).message()).contains(message);
            }
        });
        assertThat(encrypted.tls.mounted()).isEqualTo(before);
    }

    @Test
    void sourceChangesWithoutRestarts() {
        var cluster = running(3, TlsSpec.defaults());
        Credential own = request(new TestCa("ca")).key("RSA").issue();
        cluster.tls.put(secret(
                "own",
                "\uFEFF" + own.certificatePem().replace("\n", "\r\n"),
                own.traditionalKeyPem(),
                own.issuer().pem()));

        assertThat(change(cluster, OWN)).noneMatch(Step.EvictMember.class::isInstance);
        assertThat(cluster.tls.loaded(1).certificate()).isEqualTo(own.certificate());
        assertThat(cluster.tls.loaded(1).authorities())
                .containsExactly(own.issuer().certificate());

        assertThat(problem(after(cluster, Duration.ofDays(51))).reason()).isEqualTo(Reason.CertificateExpiring);
    }

    @Test
    void certManagerCertificateExistsWhileMembersDependOnIt() {
        var cluster = running(3, null);
        String key = "Certificate/" + NAMES.issuedCertificate();

        assertThat(problem(change(cluster, "{issuerRef: {name: ca}}")).reason()).isEqualTo(Reason.CertificatePending);
        assertThat(Diagnosis.of(cluster.observe())).hasSize(1);
        assertThat(cluster.tls.modes()).containsExactly(TlsModes.OFF);

        Credential issued = request(new TestCa("ca")).issue();
        cluster.tls.put(secret(NAMES.issuedCertificate(), issued));
        assertThat(after(cluster, Duration.ZERO).getLast()).isInstanceOf(Step.Done.class);

        cluster.tls.tlsClients = true;
        change(cluster, null);
        assertThat(cluster.objects).containsKey(key).doesNotContainKey("Secret/" + NAMES.operatorCa());
        assertThat(cluster.tls.loaded(1).certificate()).isEqualTo(issued.certificate());

        cluster.tls.tlsClients = false;
        after(cluster, Duration.ZERO);
        assertThat(cluster.objects).doesNotContainKey(key);
    }

    @Test
    void damagedSecretOfTheOperatorsCaAsksNothingOfTheUser() {
        var cluster = running(3, TlsSpec.defaults());
        cluster.tls.put(new SecretBuilder(Objects.requireNonNull(cluster.tls.secret(NAMES.operatorCa())))
                .addToData("tls.crt", "")
                .build());

        assertThat(Diagnosis.of(cluster.observe())).singleElement().satisfies(problem -> {
            assertThat(problem.reason()).isEqualTo(Reason.CertificateUnusable);
            assertThat(problem.message()).endsWith("The operator issues a new one");
        });
        assertThat(cluster.reconcile()).hasAtLeastOneElementOfType(Step.IssueCertificate.class);
        assertThat(Diagnosis.of(cluster.observe()))
                .noneMatch(problem -> problem.reason() == Reason.CertificateUnusable);
    }

    @Test
    void secretOfAnotherOwnerIsNotOverwritten() {
        var cluster = running(3, null);
        cluster.tls.put(secret(NAMES.operatorCa(), "", "", ""));

        List<Step> steps = change(cluster, "{}");

        assertThat(steps).allMatch(Step.Wait.class::isInstance);
        assertThat(problem(steps).reason()).isEqualTo(Reason.ForeignObject);
    }

    @Test
    void networkPolicyFollowsTheSpec() {
        var cluster = running(3, null);
        String key = "NetworkPolicy/" + NAMES.networkPolicy();
        for (String clients : List.of("[{podSelector: {}}, {namespaceSelector: {}}]", "[{podSelector: {}}]", "[]")) {
            var policy = Serialization.unmarshal("clients: " + clients, NetworkPolicySpec.class);
            cluster.spec = cluster.spec.toBuilder().networkPolicy(policy).build();

            assertThat(after(cluster, Duration.ZERO)).noneMatch(Step.EvictMember.class::isInstance);
            assertThat(((NetworkPolicy) Objects.requireNonNull(cluster.objects.get(key)))
                            .getSpec()
                            .getIngress())
                    .filteredOn(rule -> rule.getPorts().getFirst().getPort().getIntVal() == 2181)
                    .flatExtracting(rule -> rule.getFrom())
                    .as("the members and the clients")
                    .hasSize(1 + Objects.requireNonNull(policy.clients()).size());
        }

        cluster.spec = cluster.spec.toBuilder().networkPolicy(null).build();
        after(cluster, Duration.ZERO);
        assertThat(cluster.objects).doesNotContainKey(key);
    }

    @Test
    void statusSaysRequiredOnlyOnceNoMemberAcceptsPlainText() {
        var cluster = running(3, tls("{clients: Optional}"));
        var operator = new ModelActuator(cluster);
        cluster.annotations.put(TlsAnnotations.DISCONNECT_CLIENTS, "true");
        cluster.spec = cluster.spec.toBuilder().tls(TlsSpec.defaults()).build();

        for (int round = 0;
                !Objects.requireNonNull(Diagnosis.tls(cluster.observe()))
                        .clients()
                        .equals("Required");
                round++) {
            assertThat(round).isLessThan(100);
            operator.round();
            cluster.settle();
        }

        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.tls.modes()).containsExactly(TlsModes.of(TlsSpec.defaults()));
    }
}
