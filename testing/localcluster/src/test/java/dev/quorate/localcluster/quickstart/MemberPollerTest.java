package dev.quorate.localcluster.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class MemberPollerTest {
    @Test
    void failedPollMeansStartingOnlyForANewPod() {
        var poller = new MemberPoller(name -> {
            throw new UncheckedIOException(new IOException("timed out"));
        });
        assertThat(poller.row(pod("first", "False")).role()).isEqualTo("starting");
        assertThat(poller.row(pod("first", "True")).role()).isEqualTo("unreachable");
        assertThat(poller.row(pod("first", "False")).role()).isEqualTo("unreachable");
        assertThat(poller.row(pod("second", "False")).role()).isEqualTo("starting");
    }

    private static Pod pod(String uid, String ready) {
        return new PodBuilder()
                .withNewMetadata()
                .withName("zk-1")
                .withUid(uid)
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .endStatus()
                .build();
    }
}
