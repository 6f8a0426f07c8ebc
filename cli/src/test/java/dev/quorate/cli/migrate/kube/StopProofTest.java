package dev.quorate.cli.migrate.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.migrate.live.Quorums;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.migrate.live.SourceServer;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests when a migration on Kubernetes counts a ZooKeeper Pod as stopped. Only a graceful deletion by the migration Job
 * itself, or its hold on the container, proves that. A crashed container or a Pod that vanished by itself does not.
 */
class StopProofTest {
    private static final List<SourceServer> SERVERS = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new SourceServer(id, "zk-" + id, 2888, 3888, 2181, true))
            .toList();

    @Test
    void deletedPodHasStoppedOnceItsContainerHasTerminated() {
        assertThat(state(pod(true, false), "uid")).isEqualTo(State.RUNNING);
        assertThat(state(pod(true, true), "uid")).isEqualTo(State.STOPPED);
        assertThat(state(null, "uid")).isEqualTo(State.STOPPED);
    }

    @Test
    void podThatVanishedByItselfProvesNothing() {
        assertThat(state(null, null)).isEqualTo(State.UNKNOWN);
    }

    @Test
    void crashedContainerWillRunAgain() {
        assertThat(state(pod(false, true), "uid")).isEqualTo(State.RUNNING);
    }

    @Test
    void podThatReappearsRuns() {
        assertThat(state(pod(true, true), "earlier")).isEqualTo(State.RUNNING);
    }

    @Test
    void heldContainerHasStoppedOnceTheKubeletHasReportedThisHold() {
        String held = "stopped by quorate migrate (7) zookeeper:3.9";
        String later = held.replace('7', '8');
        assertThat(HeldContainers.proof(waiting(held, "InvalidImageName", held), "zookeeper"))
                .isEqualTo(held);
        assertThat(HeldContainers.proof(waiting(later, "InvalidImageName", held), "zookeeper"))
                .isNull();

        Pod backingOff = waiting(held, "CrashLoopBackOff", held);
        assertThat(HeldContainers.proof(backingOff, "zookeeper")).isNull();
        assertThat(HeldContainers.state(backingOff, "zookeeper", null)).isEqualTo(State.UNKNOWN);
        assertThat(HeldContainers.state(backingOff, "zookeeper", held)).isEqualTo(State.STOPPED);
        assertThat(HeldContainers.state(waiting(later, "CrashLoopBackOff", held), "zookeeper", held))
                .isEqualTo(State.UNKNOWN);
    }

    /** If the leader's Pod is lost, a follower that stopped earlier would elect a leader without the last writes. */
    @Test
    void containerThatWasHeldLastIsReleasedFirst() {
        Pod first = waiting("stopped by quorate migrate (1-900) zookeeper:3.9", "InvalidImageName", "");
        Pod second = waiting("stopped by quorate migrate (2-800) zookeeper:3.9", "InvalidImageName", "");
        assertThat(nextToRelease(Map.of(SERVERS.get(0), first, SERVERS.get(1), second), List.of()))
                .contains(SERVERS.get(1));
        assertThat(nextToRelease(Map.of(SERVERS.get(0), first), List.of(SERVERS.get(1))))
                .as("two servers that may be empty would be a quorum")
                .isEmpty();
    }

    @Test
    void noContainerIsReleasedWhileTheLastOneIsStillInItsPreStopHook() {
        Pod first = waiting("stopped by quorate migrate (1-900) zookeeper:3.9", "InvalidImageName", "");
        Pod second = waiting("stopped by quorate migrate (2-800) zookeeper:3.9", "", "");
        second.getStatus()
                .getContainerStatuses()
                .getLast()
                .setState(new ContainerState(new ContainerStateRunning(), null, null));
        assertThat(nextToRelease(Map.of(SERVERS.get(0), first, SERVERS.get(1), second), List.of()))
                .isEmpty();
    }

    private static Optional<SourceServer> nextToRelease(Map<SourceServer, Pod> held, List<SourceServer> starting) {
        return HeldContainers.nextToRelease(held, "zookeeper", Quorums.of(SERVERS, Map.of()), List.of(), starting);
    }

    private static Pod waiting(String image, String reason, String reportedImage) {
        return new PodBuilder(pod(false, false))
                .withNewSpec()
                .addNewContainer()
                .withName("zookeeper")
                .withImage(image)
                .endContainer()
                .endSpec()
                .editStatus()
                .editLastContainerStatus()
                .editState()
                .withNewWaiting("couldn't parse image name \"" + reportedImage + "\"", reason)
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();
    }

    private static State state(@Nullable Pod pod, @Nullable String stoppedUid) {
        return StatefulSetControl.stateOf(pod, stoppedUid, "zookeeper");
    }

    /** Its sidecar has always terminated. */
    private static Pod pod(boolean deleted, boolean terminated) {
        return new PodBuilder()
                .withNewMetadata()
                .withUid("uid")
                .withDeletionTimestamp(deleted ? "2026-01-01T00:00:00Z" : null)
                .endMetadata()
                .withNewStatus()
                .withContainerStatuses(container("sidecar", true), container("zookeeper", terminated))
                .endStatus()
                .build();
    }

    private static ContainerStatus container(String name, boolean terminated) {
        return new ContainerStatusBuilder()
                .withName(name)
                .withNewState()
                .withTerminated(terminated ? new ContainerStateTerminated() : null)
                .endState()
                .build();
    }
}
