package dev.quorate.operator.plan.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.crds.EnsembleTenantSpec;
import dev.quorate.crds.EnsembleTenantStatus;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.plan.state.CaSwitch;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One EnsembleTenant, its Secret and its ensemble, on which the planner's steps take effect. */
final class TenantModel {
    static final String USER = "shop.kafka";
    static final String ANNOTATION = Labels.TENANT_NAMESPACE + "shop";

    ObjectMeta metadata = resource("first");
    EnsembleTenantSpec spec = EnsembleTenantSpec.of("platform/zk");
    String namespaceUid = "shop-1";

    @Nullable
    TenantSecret secret;

    /** Null for an Ensemble that does not exist. */
    @Nullable
    TenantsSpec allowed = TenantsSpec.of(List.of("shop"));

    /** Those of the Ensemble. */
    final Map<String, String> annotations = new HashMap<>();

    final SortedMap<String, TenantSpec> tenants = new TreeMap<>();
    boolean serving = true;
    List<Problem> problems = List.of();
    int level = TenantState.REQUIRED_LEVEL;

    @Nullable
    Map<String, String> tls = Map.of();

    @Nullable
    CaSwitch caSwitch;

    @Nullable
    Duration previousPasswordUnused;

    private int passwords;

    static ObjectMeta resource(String uid) {
        return new ObjectMetaBuilder()
                .withNamespace("shop")
                .withName("kafka")
                .withUid(uid)
                .withGeneration(1L)
                .build();
    }

    TenantState state() {
        var entries = new TreeMap<String, TenantListing.Entry>();
        tenants.forEach((name, tenant) -> entries.put(
                name, new TenantListing.Entry(tenant, new EnsembleTenantStatus.Usage(4, 300, 2, 1), false)));
        return new TenantState(
                metadata,
                spec,
                namespaceUid,
                secret,
                allowed == null
                        ? null
                        : TenantGrants.of(
                                allowed,
                                new ObjectMetaBuilder()
                                        .withAnnotations(annotations)
                                        .build()),
                serving ? new TenantState.Served(level, tls, caSwitch, new TenantListing(1, entries), problems) : null,
                previousPasswordUnused);
    }

    TenantStep plan() {
        return TenantPlanner.plan(state(), "password-" + ++passwords);
    }

    /** Performs steps until the planner reports, and returns the report. */
    TenantStep.Report settle() {
        var steps = new ArrayList<TenantStep>();
        while (true) {
            TenantStep step = plan();
            if (step instanceof TenantStep.Report report) {
                return report;
            }
            steps.add(step);
            assertThat(steps).hasSizeLessThan(10);
            perform(step);
        }
    }

    /** Completes the records of the owners, as the operator does for each Ensemble. */
    void recordOwners() {
        while (true) {
            TenantGrants grants = Objects.requireNonNull(state().grants());
            TenantListing listing = Objects.requireNonNull(state().served()).listing();
            annotations.putAll(TenantOwners.missingAnnotations(grants, listing));
            TenantSpec marked = TenantOwners.nextToMark(grants, listing).orElse(null);
            if (marked == null) {
                return;
            }
            assertThat(tenants.put(marked.name(), marked)).isNotEqualTo(marked);
        }
    }

    /** Another team gets the namespace's name, and creates the same resource. */
    void recreateNamespace() {
        metadata = resource("second");
        secret = null;
        namespaceUid = "shop-2";
    }

    EnsembleTenantStatus status() {
        TenantStep.Report report = settle();
        return TenantPlanner.status(state(), report, null, Instant.EPOCH);
    }

    private void perform(TenantStep step) {
        assertThat(step.toString()).as("what the operator logs").doesNotContain("password-", "cGFzc3dvcmQt");
        switch (step) {
            case TenantStep.Report report -> throw new IllegalArgumentException();
            case TenantStep.RecordNamespace record -> annotations.putAll(record.annotations());
            case TenantStep.AddFinalizer add -> metadata.getFinalizers().add(Labels.DELETE_DATA);
            case TenantStep.RemoveFinalizer remove -> metadata.getFinalizers().clear();
            case TenantStep.SkipDeletion skip -> metadata.getFinalizers().clear();
            case TenantStep.DeleteData delete ->
                tenants.remove(TenantName.of(metadata).user());
            case TenantStep.SetTenant set -> tenants.put(set.tenant().name(), set.tenant());
            case TenantStep.WriteSecret write -> secret = write.secret();
            case TenantStep.DeleteCopiedSecret delete -> secret = null;
            case TenantStep.IssuePassword issue -> {
                tenants.put(issue.tenant().name(), issue.tenant());
                secret = issue.secret();
            }
        }
    }

    void requestRotation(String token) {
        metadata.getAnnotations().put(Credentials.ROTATE, token);
    }

    void delete() {
        metadata.setDeletionTimestamp(Instant.EPOCH.toString());
    }

    TenantSpec tenant() {
        return Objects.requireNonNull(tenants.get(USER));
    }

    String value(String key) {
        return Objects.requireNonNull(secret).value(key).orElse("");
    }

    String password() {
        return value(TenantSecret.PASSWORD);
    }

    void assertAcceptsOnly(String... accepted) {
        assertThat(tenant().passwordHashes())
                .isEqualTo(List.of(accepted).stream()
                        .map(password -> TenantSpec.passwordHash(USER, password))
                        .toList());
    }
}
