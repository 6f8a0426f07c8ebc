package dev.quorate.crds;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.DefaultKubernetesResourceList;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that one undecodable custom resource does not prevent the decoding of the others in a list. */
class QuorateResourceTest {
    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"recovery": {"lostMembers": [1, 3000000000]}}  | spec.recovery.lostMembers[1]:
            {"recovery": {"lostMembers": [null]}}           | spec.recovery:
            {"storage": {"claimPolicy": "Archive"}}         | spec.storage.claimPolicy:
            {"podTemplate": {"tolerations": "all"}}         | spec.podTemplate.tolerations:
            7                                               | spec:
            """)
    void undecodableSpecDoesNotFailTheList(String spec, String error) {
        var list = SERIALIZATION.unmarshal(
                """
                {"items": [{"metadata": {"name": "bad"}, "spec": %s, "status": {"replicas": 3}},
                           {"metadata": {"name": "good"}, "spec": {"replicas": 5}}]}""".formatted(spec), new TypeReference<DefaultKubernetesResourceList<Ensemble>>() {});
        Ensemble bad = list.getItems().getFirst();
        assertThat(bad.getMetadata().getName()).isEqualTo("bad");
        assertThat(bad.getSpec()).isNull();
        assertThat(bad.specError().orElseThrow()).startsWith(error);
        assertThat(bad.getStatus().replicas()).isEqualTo(3);
        assertThat(list.getItems().getLast().getSpec().replicas()).isEqualTo(5);
        assertThat(list.getItems().getLast().specError()).isEmpty();
    }

    @Test
    void undecodableStatusLeavesTheSpec() {
        Ensemble ensemble = SERIALIZATION.unmarshal("""
                {"spec": {"replicas": 5}, "status": {"conditions": [{"status": "Maybe"}]}}""", Ensemble.class);
        assertThat(ensemble.getSpec().replicas()).isEqualTo(5);
        assertThat(ensemble.getStatus()).isNull();
        assertThat(ensemble.statusError().orElseThrow()).startsWith("status.conditions[0].status:");
    }

    /** A client that edits the metadata must not erase the spec. The operator framework also clones each resource. */
    @Test
    void undecodableSpecIsEncodedUnchangedUntilItIsReplaced() {
        String spec = "{\"recovery\":{\"lostMembers\":[3000000000]}}";
        Ensemble ensemble = SERIALIZATION.clone(SERIALIZATION.unmarshal("{\"spec\":" + spec + "}", Ensemble.class));
        assertThat(ensemble.specError()).isPresent();
        assertThat(SERIALIZATION.convertValue(ensemble, JsonNode.class).get("spec"))
                .hasToString(spec);

        ensemble.setSpec(EnsembleSpec.of(1, "image", StorageSpec.defaults()));
        assertThat(SERIALIZATION.clone(ensemble).getSpec()).isEqualTo(ensemble.getSpec());
        assertThat(ensemble.specError()).isEmpty();
    }
}
