package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests evictions and restarts. A refusal is not retried, because retries would block the ensemble's reconciliation. No
 * Pod is deleted unless its replacement can be created.
 */
class EvictionTest {
    private static final String POD = "{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"zk-1\","
            + "\"namespace\":\"ns\",\"uid\":\"u\",\"resourceVersion\":\"1\"},\"status\":{},\"spec\":{\"containers\":[{"
            + "\"resources\":{\"requests\":{\"memory\":\"256Mi\"}}}]}}";
    private static final Pod NEXT = new PodBuilder()
            .withNewMetadata()
            .withName("zk-1")
            .withNamespace("ns")
            .endMetadata()
            .build();
    private static final Step EVICT = new Step.EvictMember(1, "zk-1", "u", NEXT);
    private static final Step RESTART = new Step.RestartBroken(1, "zk-1", "u", false, NEXT);
    private static final Reply NAME_IS_TAKEN = Reply.refusal(409);

    private final AtomicInteger removals = new AtomicInteger();

    /** Runs a step against these responses to the dry run and to the eviction, and returns what it throws. */
    private @Nullable Throwable perform(Step step, Reply toNextPod, Reply toEviction) throws IOException {
        try (var api = new StubApiServer(request -> respond(request, toNextPod, toEviction))) {
            return catchThrowable(() -> api.perform(step));
        }
    }

    private Reply respond(HttpExchange request, Reply toNextPod, Reply toEviction) {
        boolean evicts = request.getRequestURI().getPath().endsWith("/eviction");
        if (evicts || request.getRequestMethod().equals("DELETE")) {
            removals.incrementAndGet();
            return evicts ? toEviction : Reply.ok(POD);
        }
        boolean dryRun = String.valueOf(request.getRequestURI().getQuery()).contains("dryRun=All");
        return dryRun ? toNextPod : Reply.ok(POD);
    }

    private static Reply quota(String limit) {
        return Reply.refusal(
                403,
                "pods is forbidden: exceeded quota: some, requested: pods=1,requests.memory=512Mi, "
                        + "used: pods=3,requests.memory=768Mi, limited: pods=3,requests.memory=" + limit);
    }

    @Test
    void refusedEvictionIsNotRetried() throws IOException {
        assertThat(perform(
                        EVICT,
                        NAME_IS_TAKEN,
                        Reply.refusal(429, "Cannot evict pod as it would violate the pod's disruption budget.")))
                .isInstanceOfSatisfying(
                        StepRefusedException.class,
                        e -> assertThat(e.problem().reason()).isEqualTo(Problem.Reason.EvictionRefused));
        assertThat(removals).hasValue(1);
    }

    @Test
    void overloadIsNotBlamedOnTheDisruptionBudget() throws IOException {
        assertThat(perform(EVICT, NAME_IS_TAKEN, Reply.refusal(429, "Too many requests, please try again later.")))
                .isInstanceOfSatisfying(
                        KubernetesClientException.class,
                        e -> assertThat(ApiFailures.describe(e, "a step")).contains("overloaded"));
        assertThat(removals).hasValue(1);
    }

    @Test
    void podIsKeptIfItsReplacementIsInvalid() throws IOException {
        assertThat(perform(EVICT, Reply.refusal(422), Reply.ok(POD)))
                .isInstanceOfSatisfying(
                        StepRefusedException.class,
                        e -> assertThat(e.problem().reason()).isEqualTo(Problem.Reason.InvalidSpec));
        assertThat(perform(RESTART, Reply.refusal(422), Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(removals).hasValue(0);
    }

    @Test
    void podIsKeptIfItsReplacementCannotBeValidated() throws IOException {
        Reply down = Reply.refusal(500, "Internal error occurred: failed calling webhook");
        assertThat(perform(EVICT, down, Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(perform(RESTART, down, Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(removals).hasValue(0);
        Reply unsupported = Reply.refusal(400, "admission webhook x does not support dry run");
        assertThat(perform(EVICT, unsupported, Reply.ok(POD))).isNull();
        assertThat(removals).hasValue(1);
    }

    /** Without the retry, both dry runs and the eviction would rarely all succeed on a flaky API server. */
    @Test
    void failedDryRunIsRetriedOnce() throws IOException {
        var requests = new AtomicInteger();
        try (var api = new StubApiServer(request -> respond(
                request, requests.incrementAndGet() % 2 == 0 ? Reply.refusal(401) : NAME_IS_TAKEN, Reply.ok(POD)))) {
            assertThat(catchThrowable(() -> api.perform(EVICT))).isNull();
        }
        assertThat(removals).hasValue(1);
    }

    /** A deletion bypasses the disruption budget, so only this check protects the quorum. */
    @Test
    void podIsKeptUnlessTheOtherMembersAreInSync() throws IOException {
        var silent = new Step.Contact(2, "v", "127.0.0.1");
        assertThat(perform(
                        new Step.RestartUnready(1, "zk-1", "u", NEXT, List.of(silent)), NAME_IS_TAKEN, Reply.ok(POD)))
                .isInstanceOf(StaleViewException.class);
        assertThat(removals).hasValue(0);
        assertThat(perform(new Step.RestartUnready(1, "zk-1", "u", NEXT, List.of()), NAME_IS_TAKEN, Reply.ok(POD)))
                .isNull();
        assertThat(removals).hasValue(1);
    }

    @Test
    void quotaIsEvaluatedWithoutTheReplacedPod() throws IOException {
        assertThat(perform(EVICT, quota("1Gi"), Reply.ok(POD)))
                .as("512 + 512 of 1024")
                .isNull();
        assertThat(perform(RESTART, quota("1Gi"), Reply.ok(POD))).isNull();
        assertThat(removals).hasValue(2);
        assertThat(perform(EVICT, quota("1000Mi"), Reply.ok(POD))).isInstanceOf(StepRefusedException.class);
        assertThat(perform(RESTART, quota("1000Mi"), Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(removals).hasValue(2);
    }
}
