package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.SpecYaml;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.plan.objects.ObjectRules;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestPvc;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a copy is separated from its original in namespace prod, and that no other ensemble is taken for one. */
class CopyRulesTest {
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");
    private static final ResourceNames ORIGINAL = new ResourceNames("prod", "zk");
    private static final Owner OWNER = new Owner("zk", "restored");
    private static final String HERE = "quorate.dev/namespace: ns/here";
    private static final String SEPARATED = HERE + ", quorate.dev/copy-of: prod";

    private final TestState state = new TestState(SpecYaml.spec("recovery: {lostMembers: [1, 2, 3]}"))
            .recreated(OWNER.uid())
            .bootstrapped("cr", null);
    private final List<HasMetadata> objects = new ArrayList<>(List.of(
            Serialization.unmarshal("metadata: {name: ns, uid: here}", Namespace.class),
            Credentials.withNewValues(Credentials.secret(NAMES, OWNER, "", ""), () -> "copied")));

    @ParameterizedTest
    @CsvSource(textBlock = """
            # annotation of the PVC,           origin, new credentials
            quorate.dev/namespace: prod/there, prod,   true
            quorate.dev/namespace: ns/there,   ns,     false
            quorate.dev/node-claim: other,     '',     true
            """)
    void copyIsRecordedBeforeAnythingElse(String annotation, String origin, boolean newCredentials) {
        pvcs(annotation);

        assertThat(plan().step()).isInstanceOfSatisfying(Step.RecordNamespace.class, step -> {
            assertThat(step.copyOf()).isEqualTo(origin);
            assertThat(step.credentials() != null).isEqualTo(newCredentials);
        });
        assertThat(Planner.isDispensable(plan().rule())).isFalse();
    }

    @Test
    void bindingNamesTheOriginOfOlderVolumes() {
        pvcs("");
        objects.add(BindingSecret.secret(ORIGINAL, OWNER));

        assertRecordsOrigin("prod");
    }

    @Test
    void olderVolumesWithoutASignWaitForTheirMembers() {
        pvcs("");
        assertThat(plan().step()).isNotInstanceOf(Step.RecordNamespace.class);

        state.pods(Map.of(1, new TestPod(1).node(null).unreadyFor(0).build()))
                .reports(Map.of(
                        1, new TestReport(1).excluded("restored").quarantined(7).build()));
        assertRecordsOrigin("");

        serving(NAMES);
        assertRecordsOrigin(null);
    }

    @Test
    void restoreInPlaceIsNoCopy() {
        pvcs(HERE + ", quorate.dev/node-claim: other");

        assertThat(first(Step.StartMembers.class)
                        .starts()
                        .getFirst()
                        .pod()
                        .getSpec()
                        .getHostAliases())
                .isEmpty();
    }

    @Test
    void volumeFromACopyDoesNotMakeTheOriginalOne() {
        pvcs(HERE, "quorate.dev/namespace: drill/there, quorate.dev/copy-of: ns");

        assertRecordsOrigin(null);
    }

    @Test
    void laterVolumeOfACopyGetsTheRecord() {
        pvcs(SEPARATED, "");

        assertRecordsOrigin("prod");
    }

    @Test
    void membersCannotResolveTheOriginal() {
        pvcs(SEPARATED);

        assertThat(first(Step.StartMembers.class)
                        .starts()
                        .getFirst()
                        .pod()
                        .getSpec()
                        .getHostAliases())
                .flatExtracting(HostAlias::getHostnames)
                .contains(ORIGINAL.host(1), ORIGINAL.host(3));
    }

    @Test
    void adviceSaysThatTheOriginalIsSafe() {
        pvcs(SEPARATED);
        ObservedState observed = new TestState(SpecYaml.spec("replicas: 1"))
                .recreated(OWNER.uid())
                .bootstrapped("cr", null)
                .pvcs(Map.of(1, new TestPvc(1).build()))
                .pods(Map.of(1, new TestPod(1).node(null).unreadyFor(600).build()))
                .reports(Map.of(
                        1,
                        new TestReport(1)
                                .history(0, 0)
                                .knowing(new Committed(
                                        1, 1, 3, List.of(1), List.of(), false, List.of(), List.of(), List.of()))
                                .excluded("restored")
                                .quarantined(7)
                                .build()))
                .objects(objects)
                .build();

        assertThat(Diagnosis.of(observed))
                .anyMatch(problem -> problem.message().contains("a copy from the namespace prod, and a recovery here"));
    }

    @Test
    void restoredBindingIsCorrected() {
        pvcs(SEPARATED);
        objects.add(BindingSecret.secret(ORIGINAL, OWNER));

        assertThat(first(Step.WriteSecret.class).secret().getData()).isEqualTo(BindingSecret.data(NAMES, ""));
    }

    @Test
    void clientsWaitUntilTheOnlyVoterHasReplacedTheHosts() {
        pvcs(SEPARATED);
        assertThat(clientSelector()).containsKey(Labels.COPY_OF);

        serving(ORIGINAL);
        assertThat(clientSelector()).containsKey(Labels.COPY_OF);
        assertThat(first(Step.ChangeMembers.class).add())
                .hasSize(3)
                .allMatch(line -> line.address().startsWith(NAMES.host(line.id())));

        serving(NAMES);
        assertThat(clientSelector()).isEqualTo(Labels.selector(NAMES));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void podThatWasRestoredWithItsAdmissionIsDeleted(boolean started) {
        pvcs(SEPARATED);
        objects.add(PodStartGate.configMap(NAMES, "admission", "zk-1", "p1"));
        objects.add(Serialization.unmarshal("metadata: {name: zk-1}\nspec: {}", Pod.class));
        state.pods(Map.of(
                1,
                new TestPod(1)
                        .node(null)
                        .gated("other", "admission")
                        .flag(ObservedPod.Flag.OURS, false)
                        .flag(ObservedPod.Flag.OWNERLESS, true)
                        .flag(ObservedPod.Flag.STARTED, started)
                        .build()));

        assertThat(plan().rule()).isEqualTo(RuleName.REMOVE_RESTORED_POD);
    }

    private void assertRecordsOrigin(@Nullable String origin) {
        assertThat(first(Step.RecordNamespace.class).copyOf()).isEqualTo(origin);
    }

    private void pvcs(String... annotations) {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        for (int id = 1; id <= annotations.length; id++) {
            pvcs.put(id, new TestPvc(id).build());
            objects.add(Serialization.unmarshal(
                    "metadata: {name: data-zk-%d, uid: u%d, labels: {quorate.dev/member-id: '%d'}, annotations: {%s}}"
                            .formatted(id, id, id, annotations[id - 1]),
                    PersistentVolumeClaim.class));
        }
        state.pvcs(pvcs);
    }

    /** Member 1 is the only voter, as after a recovery. */
    private void serving(ResourceNames hosts) {
        var committed = new Committed(
                2, 1, 3, List.of(1), List.of(2, 3), false, List.of(), List.of(), List.of(hosts.host(1) + ":2888"));
        state.pods(Map.of(1, new TestPod(1).node(null).ip("127.0.0.1").build()))
                .reports(Map.of(
                        1,
                        new TestReport(1)
                                .role(MemberReport.Role.LEADER, 1)
                                .knowing(committed)
                                .build()));
    }

    private Map<String, String> clientSelector() {
        ObservedState observed = state.objects(objects).build();
        DesiredState desired = DesiredStates.of(observed).orElseThrow();
        ObjectRules.drift(observed, desired, Membership.of(observed, desired.identity()))
                .ifPresent(step -> objects.addAll(0, ((Step.ApplyObjects) step).objects()));
        return ((Service) state.build().live("Service", NAMES.client()).orElseThrow())
                .getSpec()
                .getSelector();
    }

    /** Returns the first step after the supporting objects exist. */
    private <T extends Step> T first(Class<T> kind) {
        while (plan().step() instanceof Step.ApplyObjects apply) {
            objects.addAll(0, apply.objects());
        }
        assertThat(plan().step()).isInstanceOf(kind);
        return kind.cast(plan().step());
    }

    private Decision plan() {
        return Planner.plan(state.objects(objects).build());
    }
}
