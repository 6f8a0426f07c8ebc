package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.TlsRulesTest.after;
import static dev.quorate.operator.plan.TlsRulesTest.problem;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The members' certificate is valid until day 60, and outlives a CA that expires on day 30, after ten years. */
class CaExpiryTest {
    private static final Instant LONG_AGO = day(-3650);
    private static final Instant EXPIRY = day(30);
    private static final Instant FAR = day(3650);

    enum Expiring {
        ROOT,
        INTERMEDIATE,
        ROOT_OF_TRUSTED_INTERMEDIATE
    }

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "first"));

    @ParameterizedTest
    @EnumSource
    void statusWarnsOfTheCa(Expiring expiring) {
        start(expiring);
        assertThat(Objects.requireNonNull(Diagnosis.tls(cluster.observe())).notAfter())
                .isEqualTo(EXPIRY.toString());
        assertThat(at(day(19)).getLast()).isInstanceOf(Step.Done.class);

        String subject = expiring == Expiring.INTERMEDIATE ? "CN=middle" : "CN=root";
        Problem warning = problem(at(day(20)));

        assertThat(warning.severity()).as("the Ensemble stays Ready").isEqualTo(Problem.Severity.DEFERRED);
        assertThat(warning.reason()).isEqualTo(Reason.CaExpiring);
        assertThat(warning.message()).contains(subject, "expires at " + EXPIRY);

        Problem expired = problem(at(day(31)));
        assertThat(expired.reason())
                .isEqualTo(expiring == Expiring.INTERMEDIATE ? Reason.CertificateUnusable : Reason.CertificateExpiring);
        assertThat(expired.message()).contains(subject, "expired at " + EXPIRY);
    }

    @ParameterizedTest
    @EnumSource
    void newCaAfterTheAlertIsInTimeAndClientsGetAnOverlap(Expiring expiring) {
        X509Certificate old = start(expiring);
        at(day(24));
        X509Certificate next = supplyFromNewRoot();

        assertThat(problem(at(day(24))).message()).contains("from a new CA at " + day(29));
        at(day(29).minusSeconds(600));
        assertThat(cluster.tls.loaded(1).certificate()).isEqualTo(old);
        at(day(29));
        assertThat(cluster.tls.loaded(1).certificate()).isEqualTo(next);
    }

    @Test
    void newCaInTheLastHourWaitsOnlyForTheMembers() {
        X509Certificate old = start(Expiring.ROOT);
        X509Certificate next = supplyFromNewRoot();
        cluster.tls.stale.add(2);

        at(EXPIRY.minusSeconds(1800));
        assertThat(cluster.tls.mounted().certificate()).isEqualTo(old);
        cluster.tls.stale.clear();
        at(EXPIRY.minusSeconds(1200));
        assertThat(cluster.tls.loaded(2).certificate()).isEqualTo(next);
    }

    @ParameterizedTest
    @EnumSource
    void validCertificateRepairsAnExpiryWithoutReports(Expiring expiring) {
        start(expiring);
        cluster.tls.stale.addAll(Set.of(1, 2, 3));
        X509Certificate next = supplyFromNewRoot();

        at(day(31));

        assertThat(cluster.tls.mounted().certificate()).isEqualTo(next);
    }

    @Test
    void expiredRootIsReportedButStaysUsableBecauseJavaAcceptsIt() {
        TestCa root = TestCa.root("root", LONG_AGO, day(-1));
        supply(root, "", root.pem());
        start();

        assertThat(problem(at(day(1))).message()).contains("CN=root", "expired at " + day(-1));
    }

    @Test
    void expiredCasDoNotCountWhileAnotherPathIsValid() {
        TestCa old = TestCa.root("root", LONG_AGO, EXPIRY);
        TestCa other = TestCa.root("other", LONG_AGO, FAR);
        supply(old, "", old.pem() + old.reissuedBy(old, LONG_AGO, FAR).pem());
        start();
        assertThat(at(day(31)).getLast()).as("a renewed root").isInstanceOf(Step.Done.class);

        supply(other, other.reissuedBy(old, LONG_AGO, FAR).pem(), old.pem() + other.pem());
        assertThat(problem(at(day(32))).reason()).as("a cross-signed root").isEqualTo(Reason.CaOverlap);
    }

    @Test
    void rootThatExpiredLongAgoKeepsTheWholeOverlap() {
        X509Certificate old = start(Expiring.ROOT);
        supplyFromNewRoot();

        assertThat(problem(at(day(40))).message()).contains("from a new CA at " + LocalDate.ofEpochDay(47));
        assertThat(cluster.tls.mounted().certificate()).isEqualTo(old);
    }

    @Test
    void renewedIntermediateDoesNotHideTheOneThatMembersPresent() {
        TestCa root = TestCa.root("root", LONG_AGO, FAR);
        TestCa middle = root.request("CN=middle").valid(LONG_AGO, EXPIRY).issueAuthority();
        supply(
                middle,
                middle.pem(),
                root.pem() + middle.reissuedBy(root, LONG_AGO, FAR).pem());
        start();

        assertThat(cluster.tls.mounted().notAfter()).isEqualTo(EXPIRY);
    }

    private X509Certificate start(Expiring expiring) {
        TestCa root = TestCa.root("root", LONG_AGO, expiring == Expiring.INTERMEDIATE ? FAR : EXPIRY);
        TestCa middle = root.request("CN=middle")
                .valid(LONG_AGO, expiring == Expiring.INTERMEDIATE ? EXPIRY : FAR)
                .issueAuthority();
        X509Certificate certificate = expiring == Expiring.ROOT_OF_TRUSTED_INTERMEDIATE
                ? supply(middle, "", middle.pem() + root.pem())
                : supply(middle, middle.pem(), root.pem());
        start();
        return certificate;
    }

    private void start() {
        cluster.spec = cluster.spec.toBuilder()
                .image(ClusterModel.LATER)
                .levelSettleSeconds(0)
                .build();
        TlsRulesTest.change(cluster, "{secretName: own}");
        assertThat(cluster.serving()).hasSize(3);
    }

    private X509Certificate supplyFromNewRoot() {
        TestCa root = TestCa.root("new", LONG_AGO, FAR);
        return supply(root, "", root.pem());
    }

    private X509Certificate supply(TestCa issuer, String intermediates, String trusted) {
        Credential issued = TlsRulesTest.request(issuer).issue();
        cluster.tls.put(TlsRulesTest.secret("own", issued.certificatePem() + intermediates, issued.keyPem(), trusted));
        return issued.certificate();
    }

    private List<Step> at(Instant time) {
        return after(cluster, Duration.between(Instant.ofEpochMilli(cluster.nowMs), time));
    }

    private static Instant day(int number) {
        return Instant.EPOCH.plus(Duration.ofDays(number));
    }
}
