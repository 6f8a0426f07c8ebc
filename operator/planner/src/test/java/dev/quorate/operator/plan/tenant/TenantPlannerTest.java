package dev.quorate.operator.plan.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.crds.BindingStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleTenantSpec.DeletionPolicy;
import dev.quorate.crds.EnsembleTenantStatus;
import dev.quorate.crds.TenantLimits;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.plan.state.CaSwitch;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the life of one EnsembleTenant on a {@link TenantModel}. */
class TenantPlannerTest {
    private static final Duration OVERLAP = Duration.ofMinutes(10);

    private final TenantModel model = new TenantModel();

    private void assertSettlesAs(TenantReason reason) {
        TenantStep.Report report = model.settle();
        assertThat(report.reason()).as(report.message()).isEqualTo(reason);
    }

    private void setPolicy(DeletionPolicy policy) {
        model.spec = model.spec.toBuilder().deletionPolicy(policy).build();
    }

    private void removeKey(String key) {
        model.secret = new TenantSecret(
                new SecretBuilder(Objects.requireNonNull(model.secret).secret())
                        .removeFromData(key)
                        .build());
    }

    private static TenantSpec handMade(String name, String path, List<String> identities, List<String> hashes) {
        return new TenantSpec(name, path, identities, hashes, TenantSpec.Limits.NONE);
    }

    @Test
    void newTenantGetsItsSubtreeAndASecret() {
        assertSettlesAs(TenantReason.Active);

        assertThat(model.tenant().path()).isEqualTo("/tenants/shop/kafka");
        model.assertAcceptsOnly(model.password());
        assertThat(model.value("username")).isEqualTo("shop.kafka");
        assertThat(model.value("connection-string")).isEqualTo("zk-client.platform.svc:2181/tenants/shop/kafka");
        assertThat(model.annotations).containsEntry(TenantModel.ANNOTATION, "shop-1");
        assertThat(model.metadata.getFinalizers()).isEmpty();
        assertThat(model.status().binding()).isEqualTo(new BindingStatus("kafka-tenant"));
    }

    @Test
    void secretOfTheOriginalIsNotBackedUpAndIsDeletedInACopy() {
        assertSettlesAs(TenantReason.Active);
        var secret = Objects.requireNonNull(model.secret).secret().getMetadata();
        assertThat(secret.getLabels()).containsEntry("velero.io/exclude-from-backup", "true");
        String password = model.password();

        secret.getOwnerReferences().clear();
        model.metadata.setNamespace("drill");

        assertSettlesAs(TenantReason.NamespaceNotAllowed);
        assertThat(model.secret).isNull();
        model.assertAcceptsOnly(password);

        model.metadata.getLabels().put("velero.io/restore-name", "drill");
        assertThat(model.settle().message())
                .contains("may still name the original")
                .doesNotContain("add it");
    }

    @Test
    void limitIsAConditionOfItsOwnAndLeavesReadyUnchanged() {
        model.problems = List.of(
                new Problem(Problem.Code.TenantAtLimit, null, "other.app", "bytes", "Other is full", "Wait.", false));
        Condition active = new Condition(
                "Ready",
                Condition.Status.True,
                "Active",
                "Connect with Secret kafka-tenant",
                Instant.EPOCH.toString(),
                1);
        EnsembleTenantStatus healthy = model.status();
        assertThat(healthy.conditions()).containsExactly(active);

        model.problems = List.of(
                new Problem(Problem.Code.TenantNearLimit, null, TenantModel.USER, "znodes", "75%", "Raise it.", false));
        Instant begin = Instant.EPOCH.plusSeconds(60);
        EnsembleTenantStatus warned = TenantPlanner.status(model.state(), model.settle(), healthy, begin);
        assertThat(warned.conditions())
                .containsExactly(
                        active,
                        new Condition(
                                "LimitWarning",
                                Condition.Status.True,
                                "TenantNearLimit",
                                "75%. Raise it",
                                begin.toString(),
                                1));
        assertThat(TenantPlanner.status(model.state(), model.settle(), warned, begin.plusSeconds(30)))
                .isEqualTo(warned);

        model.allowed = TenantsSpec.of(List.of());
        assertThat(model.status().conditions()).extracting(Condition::reason).containsExactly("NamespaceNotAllowed");
    }

    @Test
    void filesForJavaClientsFollowThePasswordAndTheCa(@TempDir Path folder) throws Exception {
        model.tls = Map.of("ca.crt", BindingSecret.encode("old"));
        assertSettlesAs(TenantReason.Active);
        assertThat(jaasLogin(folder)).isEqualTo(Map.of("username", "shop.kafka", "password", model.password()));

        model.tls = Map.of("ca.crt", BindingSecret.encode("new"));
        model.requestRotation("1");
        model.secret = ((TenantStep.IssuePassword) model.plan()).secret();
        assertThat(jaasLogin(folder)).containsEntry("password", model.password());
        assertThat(model.value("ca.pem")).isEqualTo("new");

        String own = "a\"; b\\n ü\r\n";
        model.secret = new TenantSecret(new SecretBuilder(model.secret.secret())
                .addToData("password", BindingSecret.encode(own))
                .build());
        model.tls = Map.of();
        model.settle();
        assertThat(jaasLogin(folder)).containsEntry("password", own);
        assertThat(Objects.requireNonNull(model.secret).data()).doesNotContainKey("ca.pem");
    }

    private Map<String, Object> jaasLogin(Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("jaas.conf"), model.value("jaas.conf"));
        return Map.copyOf(Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()))
                .getAppConfigurationEntry("Client")[0]
                .getOptions());
    }

    @Test
    void tenantIsToldOfANewCaOnceItsSecretHasIt() {
        model.tls = Map.of("ca.crt", BindingSecret.encode("old"));
        TenantStep.Report active = model.settle();
        Instant deadline = Instant.parse("2030-01-08T10:00:00Z");
        model.tls = Map.of("ca.crt", BindingSecret.encode("old and new"));
        model.caSwitch = new CaSwitch(deadline, false);
        assertThat(TenantPlanner.status(model.state(), active, null, Instant.EPOCH)
                        .conditions())
                .hasSize(1);

        List<Condition> conditions = model.status().conditions();
        assertThat(conditions).extracting(Condition::type).containsExactly("Ready", "CaOverlap");
        assertThat(conditions).extracting(Condition::reason).containsExactly("Active", "TrustingNewCa");
        assertThat(conditions.getLast().message()).contains(deadline.toString(), "ca.crt from Secret kafka-tenant");

        model.caSwitch = new CaSwitch(deadline, true);
        assertThat(model.status().conditions())
                .extracting(Condition::reason)
                .containsExactly("Active", "RetiringOldCa");

        model.allowed = TenantsSpec.of(List.of());
        assertThat(model.status().conditions()).extracting(Condition::reason).containsExactly("NamespaceNotAllowed");
    }

    @Test
    void passwordIsRevokedWhenItsNamespaceIsNoLongerAllowed() {
        assertSettlesAs(TenantReason.Active);
        model.allowed = TenantsSpec.of(List.of());

        assertSettlesAs(TenantReason.NamespaceNotAllowed);
        assertThat(model.tenant().passwordHashes()).isEmpty();
    }

    @Test
    void namespaceThatIsNotAllowedNeitherChangesNorSeesATenantOfItsName() {
        var other = handMade(TenantModel.USER, "/other", List.of(), List.of("hash"));
        model.tenants.put(other.name(), other);
        model.allowed = TenantsSpec.of(List.of("search"));

        assertSettlesAs(TenantReason.NamespaceNotAllowed);
        assertThat(model.tenant()).isEqualTo(other);
        assertThat(model.secret).isNull();
        assertThat(model.status())
                .extracting(EnsembleTenantStatus::path, EnsembleTenantStatus::usage, EnsembleTenantStatus::limits)
                .containsOnlyNulls();
    }

    @Test
    void nothingIsCreatedUntilTheEnsembleServesAtTheLevel() {
        TenantsSpec allowed = model.allowed;
        model.allowed = null;
        assertSettlesAs(TenantReason.EnsembleNotFound);
        model.allowed = allowed;
        model.serving = false;
        assertSettlesAs(TenantReason.EnsembleUnavailable);
        model.serving = true;
        model.level = 2;
        assertSettlesAs(TenantReason.LevelTooLow);

        assertThat(model.secret).isNull();
        assertThat(model.tenants).isEmpty();
    }

    @Test
    void limitsNeverExceedTheEnsemblesMaximum() {
        model.allowed = TenantsSpec.of(List.of("shop")).toBuilder()
                .maxLimits(new TenantLimits(100L, 1000L, 10L, 50L, null))
                .build();
        model.spec = model.spec.toBuilder()
                .limits(new TenantLimits(101L, 1000L, null, 0L, null))
                .build();

        assertSettlesAs(TenantReason.LimitsCapped);
        assertThat(model.settle().message()).endsWith(": znodes is 100 instead of 101");
        assertThat(model.tenant().limits()).isEqualTo(new TenantSpec.Limits(100, 1000, 10, 50, 0));
        assertThat(model.status().limits()).isEqualTo(new TenantLimits(100L, 1000L, 10L, 50L, null));

        model.spec = model.spec.toBuilder()
                .limits(new TenantLimits(5L, null, null, null, 7L))
                .build();
        assertSettlesAs(TenantReason.Active);
        assertThat(model.tenant().limits()).isEqualTo(new TenantSpec.Limits(5, 1000, 10, 50, 7));
    }

    @Test
    void retainedTenantsCountAgainstTheNamespaceButExistingOnesStay() {
        TenantsSpec one =
                TenantsSpec.of(List.of("shop")).toBuilder().maxPerNamespace(1).build();
        model.allowed = one;
        model.tenants.put(
                "shop.old",
                handMade("shop.old", "/tenants/shop/old", List.of(), List.of()).withOwner("shop-1"));
        model.tenants.put("shop-2.a", handMade("shop-2.a", "/tenants/shop-2/a", List.of(), List.of()));
        assertSettlesAs(TenantReason.TooManyTenants);
        assertThat(model.settle().message()).endsWith(": old");

        model.allowed = one.toBuilder().maxPerNamespace(2).build();
        assertSettlesAs(TenantReason.Active);
        model.allowed = one;
        assertSettlesAs(TenantReason.Active);
    }

    @Test
    void tenantThatAnAdministratorPreparedKeepsItsPathAndIdentities() {
        model.tenants.put(TenantModel.USER, handMade(TenantModel.USER, "/kafka", List.of("x509:CN=k"), List.of()));

        assertSettlesAs(TenantReason.Active);
        assertThat(model.tenant().credentialIdentities()).containsExactly("x509:CN=k");
        assertThat(model.value("connection-string")).endsWith(":2181/kafka");
    }

    @Test
    void secretFollowsTheCaAndKeepsItWhileItIsUnknown() {
        model.tls = Map.of("ca.crt", BindingSecret.encode("first"));
        model.settle();
        String password = model.password();
        model.tls = Map.of("ca.crt", BindingSecret.encode("second"));
        model.settle();
        model.tls = null;
        assertSettlesAs(TenantReason.EnsembleUnavailable);
        assertThat(model.value("ca.crt")).isEqualTo("second");

        model.tls = Map.of();
        model.settle();
        assertThat(model.value("ca.crt")).isEmpty();
        assertThat(model.password()).isEqualTo(password);
    }

    @Test
    void rotationKeepsThePreviousPasswordUntilItHasBeenUnusedForTheOverlap() {
        model.requestRotation("at creation");
        assertSettlesAs(TenantReason.Active);
        String first = model.password();

        model.requestRotation("1");
        assertSettlesAs(TenantReason.RotatingCredentials);
        String second = model.password();
        model.requestRotation("2");
        model.previousPasswordUnused = OVERLAP.minusSeconds(1);
        assertSettlesAs(TenantReason.RotatingCredentials);
        model.assertAcceptsOnly(first, second);

        model.previousPasswordUnused = OVERLAP;
        model.secret = ((TenantStep.WriteSecret) model.plan()).secret();
        model.previousPasswordUnused = null;
        assertSettlesAs(TenantReason.RotatingCredentials);
        model.assertAcceptsOnly(second, model.password());

        model.previousPasswordUnused = OVERLAP;
        assertSettlesAs(TenantReason.Active);
        model.assertAcceptsOnly(model.password());
        assertThat(model.value(TenantSecret.PREVIOUS_PASSWORD)).isEmpty();
    }

    @Test
    void operatorThatIsKilledBeforeItPublishesAPasswordLeavesNoUnknownOne() {
        model.settle();
        String first = model.password();
        model.requestRotation("1");
        model.tenants.put(TenantModel.USER, ((TenantStep.IssuePassword) model.plan()).tenant());
        assertThat(model.tenant().passwordHashes()).contains(TenantSpec.passwordHash(TenantModel.USER, first));

        assertSettlesAs(TenantReason.RotatingCredentials);
        model.assertAcceptsOnly(first, model.password());
    }

    @Test
    void passwordThatIsRemovedFromTheSecretIsRevokedAtOnce() {
        model.settle();
        model.requestRotation("1");
        model.settle();
        String second = model.password();
        removeKey(TenantSecret.PREVIOUS_PASSWORD);
        assertSettlesAs(TenantReason.Active);
        model.assertAcceptsOnly(second);

        model.secret = null;
        assertSettlesAs(TenantReason.Active);
        assertThat(model.password()).isNotEqualTo(second);
        model.assertAcceptsOnly(model.password());
    }

    @Test
    void passwordFromAVaultReplacesTheOperatorsAndCanOverlapWithTheNext() {
        model.settle();
        putKey(TenantSecret.PASSWORD, "first");
        assertSettlesAs(TenantReason.Active);
        model.assertAcceptsOnly("first");
        assertThat(model.value("jaas.conf")).contains("password=\"first\"");

        putKey(TenantSecret.PREVIOUS_PASSWORD, "first");
        model.previousPasswordUnused = OVERLAP;
        assertSettlesAs(TenantReason.Active);
        model.previousPasswordUnused = null;
        putKey(TenantSecret.PASSWORD, "second");
        assertSettlesAs(TenantReason.RotatingCredentials);
        model.assertAcceptsOnly("first", "second");

        model.previousPasswordUnused = OVERLAP;
        assertSettlesAs(TenantReason.Active);
        model.assertAcceptsOnly("second");
    }

    private void putKey(String key, String value) {
        model.secret = new TenantSecret(
                new SecretBuilder(Objects.requireNonNull(model.secret).secret())
                        .addToData(key, BindingSecret.encode(value))
                        .build());
    }

    @Test
    void restoredEnsembleGetsThePasswordOfTheSecretAgain() {
        model.settle();
        String password = model.password();
        model.tenants.put(
                TenantModel.USER, handMade(TenantModel.USER, model.tenant().path(), List.of(), List.of("old")));

        assertSettlesAs(TenantReason.Active);
        model.assertAcceptsOnly(password);
    }

    @Test
    void recreatedResourceRevokesItsPredecessorAndLeavesItsSecretAlone() {
        model.settle();
        TenantSecret old = model.secret;
        String oldPassword = model.password();
        model.metadata = TenantModel.resource("second");

        assertSettlesAs(TenantReason.ForeignObject);
        assertThat(model.secret).isSameAs(old);
        assertThat(model.status().binding()).isNull();
        model.assertAcceptsOnly();

        model.secret = null;
        assertSettlesAs(TenantReason.Active);
        assertThat(model.password()).isNotEqualTo(oldPassword);
    }

    @Test
    void recreatedNamespaceGetsNothingUntilTheEnsemblesOwnerAdmitsIt() {
        model.settle();
        model.recreateNamespace();

        assertSettlesAs(TenantReason.NamespaceRecreated);
        assertThat(model.settle().message())
                .endsWith("kubectl -n platform annotate ensemble zk tenant-namespace.quorate.dev/shop-");
        assertThat(model.secret).isNull();
        assertThat(model.status().usage()).isNull();
        model.assertAcceptsOnly();

        model.annotations.remove(TenantModel.ANNOTATION);
        assertSettlesAs(TenantReason.Active);
        assertThat(model.annotations).containsEntry(TenantModel.ANNOTATION, "shop-2");
    }

    @Test
    void dataIsDeletedOnlyOnRequestAndOnceTheEnsembleServes() {
        setPolicy(DeletionPolicy.Delete);
        model.settle();
        model.delete();
        model.serving = false;
        assertSettlesAs(TenantReason.Deleting);
        assertThat(model.metadata.getFinalizers()).containsExactly(Labels.DELETE_DATA);

        model.serving = true;
        model.settle();
        assertThat(model.tenants).isEmpty();
        assertThat(model.metadata.getFinalizers()).isEmpty();
    }

    @Test
    void onlyAResourceWithTheFinalizerIsToldOfIt() {
        TenantStep.Report active = model.settle();
        assertThat(TenantPlanner.withFinalizerAdvice(model.state(), active)).isEqualTo(active);

        setPolicy(DeletionPolicy.Delete);
        model.settle();

        assertThat(TenantPlanner.withFinalizerAdvice(model.state(), active).message())
                .contains(Labels.DELETE_DATA, "kubectl -n shop patch ensembletenant kafka");
    }

    static Stream<Consumer<TenantModel>> reasonsToKeepTheData() {
        return Stream.of(
                model -> model.allowed = null,
                model -> model.allowed = TenantsSpec.of(List.of()),
                model -> model.namespaceUid = "shop-2",
                model -> {
                    model.serving = false;
                    model.spec = model.spec.toBuilder()
                            .deletionPolicy(DeletionPolicy.Retain)
                            .build();
                });
    }

    @ParameterizedTest
    @MethodSource("reasonsToKeepTheData")
    void finalizerIsRemovedWithoutDeletingData(Consumer<TenantModel> change) {
        setPolicy(DeletionPolicy.Delete);
        model.settle();
        model.delete();
        change.accept(model);

        model.settle();
        assertThat(model.metadata.getFinalizers()).isEmpty();
        assertThat(model.tenants).containsKey(TenantModel.USER);
    }
}
