package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.operator.act.FixedApi.Reply;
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
 * What the API server refuses is an answer: a client that asked again and again would hold up the ensemble, and nobody
 * is taken away for a Pod that can't be made.
 */
class EvictionTest {
    private static final String POD = "{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"zk-1\","
            + "\"namespace\":\"ns\",\"uid\":\"u\",\"resourceVersion\":\"1\"},\"status\":{},\"spec\":{\"containers\":[{"
            + "\"resources\":{\"requests\":{\"memory\":\"256Mi\"}}}]}}";
    private static final Pod NEXT = new PodBuilder().withNewMetadata().withName("zk-1").withNamespace("ns")
            .endMetadata().build();
    private static final Step EVICT = new Step.EvictMember(1, "zk-1", "u", NEXT);
    private static final Step RESTART = new Step.RestartBroken(1, "zk-1", "u", false, NEXT);
    private static final Reply NAME_IS_TAKEN = Reply.refusal(409);

    private final AtomicInteger taken = new AtomicInteger();

    /** What becomes of a step with an API server that answers like this to the next Pod and to an eviction. */
    private @Nullable Throwable perform(Step step, Reply toNextPod, Reply toEviction) throws IOException {
        try (var api = new FixedApi(request -> answer(request, toNextPod, toEviction))) {
            return catchThrowable(() -> api.perform(step));
        }
    }

    private Reply answer(HttpExchange request, Reply toNextPod, Reply toEviction) {
        boolean evicts = request.getRequestURI().getPath().endsWith("/eviction");
        if (evicts || request.getRequestMethod().equals("DELETE")) {
            taken.incrementAndGet();
            return evicts ? toEviction : Reply.ok(POD);
        }
        boolean tries = String.valueOf(request.getRequestURI().getQuery()).contains("dryRun=All");
        return tries ? toNextPod : Reply.ok(POD);
    }

    private static Reply quota(String limit) {
        return Reply.refusal(403, "pods is forbidden: exceeded quota: some, requested: pods=1,requests.memory=512Mi, "
                + "used: pods=3,requests.memory=768Mi, limited: pods=3,requests.memory=" + limit);
    }

    @Test
    void aRefusedEvictionIsAskedForOnce() throws IOException {
        assertThat(perform(EVICT, NAME_IS_TAKEN, Reply.refusal(429))).isInstanceOfSatisfying(
                StepRefusedException.class,
                e -> assertThat(e.problem().reason()).isEqualTo(Problem.Reason.EvictionRefused));
        assertThat(taken).hasValue(1);
    }

    @Test
    void nobodyIsTakenAwayForAPodThatCanNotBeMade() throws IOException {
        assertThat(perform(EVICT, Reply.refusal(422), Reply.ok(POD))).isInstanceOfSatisfying(
                StepRefusedException.class,
                e -> assertThat(e.problem().reason()).isEqualTo(Problem.Reason.InvalidSpec));
        assertThat(perform(RESTART, Reply.refusal(422), Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(taken).hasValue(0);
    }

    @Test
    void nobodyIsTakenAwayWhileNobodyCanTellWhetherItComesBack() throws IOException {
        Reply down = Reply.refusal(500, "Internal error occurred: failed calling webhook");
        assertThat(perform(EVICT, down, Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(perform(RESTART, down, Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(taken).hasValue(0);
        Reply mute = Reply.refusal(400, "admission webhook x does not support dry run");
        assertThat(perform(EVICT, mute, Reply.ok(POD))).isNull();
        assertThat(taken).hasValue(1);
    }

    /** The next Pod, what lets it start, and the eviction: they would rarely come through one after the other. */
    @Test
    void whoCanNotTellIsAskedOnceMore() throws IOException {
        var asked = new AtomicInteger();
        try (var api = new FixedApi(request -> answer(request,
                asked.incrementAndGet() % 2 == 0 ? Reply.refusal(401) : NAME_IS_TAKEN, Reply.ok(POD)))) {
            assertThat(catchThrowable(() -> api.perform(EVICT))).isNull();
        }
        assertThat(taken).hasValue(1);
    }

    /** Nothing else stands guard over the quorum when a member is restarted past the budget. */
    @Test
    void nobodyIsTakenAwayWhoseOthersDoNotSayThatTheyAreInSync() throws IOException {
        var silent = new Step.Contact(2, "v", "127.0.0.1");
        assertThat(perform(new Step.RestartUnready(1, "zk-1", "u", NEXT, List.of(silent)), NAME_IS_TAKEN,
                Reply.ok(POD))).isInstanceOf(StaleViewException.class);
        assertThat(taken).hasValue(0);
        assertThat(perform(new Step.RestartUnready(1, "zk-1", "u", NEXT, List.of()), NAME_IS_TAKEN, Reply.ok(POD)))
                .isNull();
        assertThat(taken).hasValue(1);
    }

    @Test
    void aQuotaThatIsFullCountsWithoutThePresentPod() throws IOException {
        assertThat(perform(EVICT, quota("1Gi"), Reply.ok(POD))).as("512 + 512 of 1024").isNull();
        assertThat(perform(RESTART, quota("1Gi"), Reply.ok(POD))).isNull();
        assertThat(taken).hasValue(2);
        assertThat(perform(EVICT, quota("1000Mi"), Reply.ok(POD))).isInstanceOf(StepRefusedException.class);
        assertThat(perform(RESTART, quota("1000Mi"), Reply.ok(POD))).isInstanceOf(KubernetesClientException.class);
        assertThat(taken).hasValue(2);
    }
}
