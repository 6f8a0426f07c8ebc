package dev.quorate.operator.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.LogVolumeSpec;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.S3Storage;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.meta.Selectors;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the stored ids of a restore, and where its Job may run. */
class RestoreManifestsTest {
    private static final String MINIMAL =
            "restore: {replacesClusterId: old, fromBackup: {file: a.qbk, source: {pvc: {claimName: backups}}}}";
    private static final String FULL = """
            storage: {size: 5Gi, className: fast, claimPolicy: Delete, accessMode: ReadWriteOncePod,
              log: {size: 1Gi, className: ssd}},
            restore: {replacesClusterId: old, fromBackup: {file: a.qbk, source: {encryptionSecretName: key,
              serviceAccountName: sa, s3: {bucket: b, prefix: p, endpoint: 'http://s3', region: r, pathStyle: true,
              credentialsSecretName: c, caSecretName: ca}}}}""";
    private static final Map<String, String> OWN_MEMBER = Labels.common(SpecYaml.NAMES);
    private static final Map<String, String> OTHER_MEMBER = Labels.common(new ResourceNames("ns", "other"));

    /** The operator of 0.9.0 has computed the cluster ids. */
    @Test
    void idsAreFrozen() {
        assertThat(request(MINIMAL))
                .extracting(RestoreRequest::clusterId, RestoreRequest::key)
                .containsExactly("cr-5ca661afb9", "93bbd6fbe5");
        assertThat(request(FULL))
                .extracting(RestoreRequest::clusterId, RestoreRequest::key)
                .containsExactly("cr-9e9e96d4d9", "7355234c67");
        assertThat(request(MINIMAL.replace("old,", "old, requestedAt: now,")).key())
                .isNotEqualTo("93bbd6fbe5");
    }

    /** A new field belongs into the texts of {@link RestoreRequest}, but only if it is set. */
    @Test
    void idsKnowEveryField() {
        assertThat(Stream.of(
                        RestoreSpec.class,
                        BackupSource.class,
                        BackupStorage.class,
                        S3Storage.class,
                        PvcStorage.class,
                        StorageSpec.class,
                        LogVolumeSpec.class))
                .map(type -> type.getRecordComponents().length)
                .containsExactly(3, 2, 4, 7, 2, 5, 2);
    }

    private static RestoreRequest request(String fields) {
        var annotations = Map.of(Labels.FOUNDED, "old", Labels.EPOCH, "67108865");
        return RestoreRequest.of(SpecYaml.spec(fields), new Owner("zk", "cr"), annotations)
                .orElseThrow();
    }

    @Test
    void jobAvoidsWhatTheMemberAvoidsExceptTheOldMembers() {
        List<PodAffinityTerm> terms = apart(
                "{labelSelector: {matchLabels: {app: kafka}}}, {labelSelector: {matchLabels: {app.kubernetes.io/name: quorate}}}");

        assertThat(selects(terms, Map.of("app", "kafka"))).isTrue();
        assertThat(selects(terms, OTHER_MEMBER)).isTrue();
        assertThat(selects(terms, OWN_MEMBER)).isFalse();
    }

    @Test
    void labelKeysStandForTheLabelsOfTheMember() {
        String term = "{labelSelector: {}, %s: [quorate.dev/ensemble]}";

        assertThat(selects(apart(term.formatted("matchLabelKeys")), OTHER_MEMBER))
                .isFalse();
        assertThat(selects(apart(term.formatted("mismatchLabelKeys")), OTHER_MEMBER))
                .isTrue();
        assertThat(apart(term.formatted("mismatchLabelKeys")))
                .allMatch(each -> each.getMismatchLabelKeys().isEmpty());
    }

    @Test
    void jobAvoidsAnEnsembleOfTheSameNameInAnotherNamespace() {
        assertThat(apart("{labelSelector: {}, namespaces: [ns, shop]}"))
                .filteredOn(term -> selects(List.of(term), OWN_MEMBER))
                .singleElement()
                .matches(term -> term.getNamespaces().equals(List.of("shop")));
    }

    @Test
    void jobJoinsWhatTheMemberJoinsButNeedsNoOldMember() {
        Affinity affinity = affinity(
                "podAffinity",
                "{labelSelector: {matchLabels: {app: kafka}}}, {labelSelector: {matchLabels: {quorate.dev/ensemble: zk}}}");

        assertThat(affinity.getPodAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .singleElement()
                .matches(term -> selects(List.of(term), Map.of("app", "kafka")));
    }

    private static boolean selects(List<PodAffinityTerm> terms, Map<String, String> labels) {
        return terms.stream().anyMatch(term -> Selectors.matches(term.getLabelSelector(), labels));
    }

    private static List<PodAffinityTerm> apart(String terms) {
        return affinity("podAntiAffinity", terms)
                .getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution();
    }

    private static Affinity affinity(String kind, String terms) {
        EnsembleSpec spec = SpecYaml.spec(MINIMAL + ", podTemplate: {affinity: {" + kind
                + ": {requiredDuringSchedulingIgnoredDuringExecution: [" + terms + "]}}}");
        return new BackupJobs(SpecYaml.NAMES, spec, "tools")
                .restore(
                        new Owner("zk", "cr").reference(),
                        new ClusterIdentity("new", List.of(4)),
                        false,
                        request(MINIMAL).backup(),
                        0)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getAffinity();
    }
}
