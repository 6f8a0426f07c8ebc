package dev.quorate.operator.desired;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LabelsTest {
    private static final Names NAMES = new Names("ns", "zk");

    private static PersistentVolumeClaim claim(String name, String id) {
        return new PersistentVolumeClaimBuilder().withNewMetadata().withName(name)
                .withLabels(Map.of(Labels.MEMBER_ID, id)).endMetadata().build();
    }

    @Test
    void copyUnderAnotherNameBelongsToNoMember() {
        assertThat(Labels.memberId(claim("data-zk-1", "1"), NAMES::claim)).contains(1);
        assertThat(Labels.memberId(claim("data-zk-1-copy", "1"), NAMES::claim)).isEmpty();
        assertThat(Labels.memberId(claim("data-zk-1", "one"), NAMES::claim)).isEmpty();
    }
}
