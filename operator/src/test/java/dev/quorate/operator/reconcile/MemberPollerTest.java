package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.act.MemberStatuses;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.status.StatusWriter;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.RecordedStatus;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the operator polls the status of stub members. A change of the leader that
 * the operator can foresee must be noticed long before the regular period, here one hour, has passed.
 */
@NeedsLinux
class MemberPollerTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final ResourceID ENSEMBLE = new ResourceID("zk", "ns");
    private static final String NETWORK = "127.76." + ProcessHandle.current().pid() % 250 + ".";

    private final AtomicInteger events = new AtomicInteger();
    private final MemberPoller poller = new MemberPoller(
            new AdminClients(),
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
            new MemberPoller.Periods(Duration.ofMillis(20), Duration.ofHours(1)),
            ensemble -> {});
    private final List<Member> members = List.of(new Member(1), new Member(2), new Member(3));

    /** A stub member whose status the test controls. */
    private static final class Member {
        final ObservedPod pod;
        final AtomicInteger polls = new AtomicInteger();
        volatile Role role;
        volatile boolean failing;
        volatile boolean stalling;
        volatile @Nullable String reply;
        private final HttpServer server;

        Member(int id) {
            role = id == 1 ? Role.LEADER : Role.FOLLOWER;
            pod = new TestPod(id).ip(NETWORK + id).build();
            try {
                server = HttpServer.create(new InetSocketAddress(NETWORK + id, 8080), 0);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            server.createContext("/", exchange -> {
                if (stalling) {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().flush();
                    return;
                }
                try (exchange) {
                    polls.incrementAndGet();
                    if (failing) {
                        exchange.sendResponseHeaders(500, -1);
                        return;
                    }
                    byte[] body = Objects.requireNonNullElse(
                                    reply, MemberStatuses.with("{\"inSync\":true,\"role\":\"" + role.text() + "\"}"))
                            .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                }
            });
            server.start();
        }

        void stop() {
            server.stop(0);
        }
    }

    @BeforeEach
    void start() {
        poller.setEventHandler(event -> events.incrementAndGet());
        poller.start();
        poller.track(ENSEMBLE, pods(), true);
        await().atMost(LIMIT)
                .until(() -> role(1) == Role.LEADER && role(2) == Role.FOLLOWER && role(3) == Role.FOLLOWER);
    }

    @AfterEach
    void stop() {
        poller.stop();
        members.forEach(Member::stop);
    }

    @Test
    void newOperatorWaitsForTheFirstReportsOfAllMembers() {
        var other = new ResourceID("other", "ns");
        assertThat(poller.hasInitialReports(other)).isFalse();
        poller.setPods(other, pods());
        await().atMost(LIMIT).until(() -> poller.latestReports(other, pods()).size() == 3);
        assertThat(poller.hasInitialReports(other)).isTrue();

        poller.stop();
        var unpolled = new ResourceID("new", "ns");
        poller.setPods(unpolled, List.of());
        assertThat(poller.hasInitialReports(unpolled)).as("no Pod to poll").isTrue();
        poller.setPods(unpolled, pods());
        assertThat(poller.hasInitialReports(unpolled)).isFalse();
        poller.track(unpolled, pods(), false);
        assertThat(poller.hasInitialReports(unpolled))
                .as("Pods that appear later")
                .isTrue();
    }

    @Test
    void settledEnsembleIsPolledOnlyAtItsPeriod() {
        awaitNoPolls();
        int before = member(1).polls.get();
        awaitNoPolls();
        assertThat(member(1).polls).hasValue(before);
    }

    @Test
    void requestedPollOfAllMembersHappensOnceAndNotEarly() {
        poller.pollAfter(ENSEMBLE, Duration.ofMinutes(30));
        awaitNoPolls();
        int before = member(2).polls.get();

        poller.pollAfter(ENSEMBLE, Duration.ofMillis(50));

        await().atMost(LIMIT).until(() -> member(2).polls.get() > before);
        awaitNoPolls();
    }

    /** Waits for a pause that is longer than the period of an uncertain leader. */
    private void awaitNoPolls() {
        var last = new AtomicInteger(-1);
        await().atMost(LIMIT).during(Duration.ofMillis(600)).until(() -> {
            int polls = members.stream().mapToInt(member -> member.polls.get()).sum();
            return last.getAndSet(polls) == polls;
        });
    }

    /** An overloaded operator takes every ensemble for changing, and must not add to its own load. */
    @Test
    void manyChangingEnsemblesArePolledLessOften() {
        var nowMs = new AtomicLong();
        var crowded = new MemberPoller(
                new AdminClients(),
                nowMs::get,
                new MemberPoller.Periods(Duration.ofMillis(20), Duration.ofHours(1)),
                ensemble -> {});
        crowded.setEventHandler(event -> {});
        for (int i = 0; i < 100; i++) {
            crowded.track(new ResourceID("e" + i, "ns"), i == 0 ? List.of(member(2).pod) : List.of(), false);
        }
        crowded.start();
        try {
            awaitNoPolls(); // its clock stands still
            int quiet = member(2).polls.get();

            nowMs.addAndGet(2_000);

            await().atMost(LIMIT).until(() -> member(2).polls.get() > quiet);
        } finally {
            crowded.stop();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"requested", "terminating", "unready", "deleted"})
    void foreseeableHandOverIsNoticedPromptly(String cause) {
        var leader = new TestPod(member(1).pod)
                .flag(ObservedPod.Flag.TERMINATING, cause.equals("terminating"))
                .flag(ObservedPod.Flag.READY, !cause.equals("unready"))
                .build();
        var pods = List.of(leader, member(2).pod, member(3).pod);
        awaitNoPolls();
        int polls = member(2).polls.get();
        poller.track(ENSEMBLE, cause.equals("deleted") ? pods.subList(1, 3) : pods, !cause.equals("requested"));
        await().atMost(LIMIT).until(() -> member(2).polls.get() > polls + 1);

        int before = events.get();
        member(2).role = Role.LEADER;
        member(1).role = Role.FOLLOWER;
        await().atMost(LIMIT).until(() -> role(2) == Role.LEADER && events.get() > before);
    }

    @Test
    void otherMembersArePolledIfTheLeaderIsDown() {
        member(1).stop();
        poller.pollAfter(ENSEMBLE, Duration.ZERO);
        await().atMost(LIMIT).until(() -> poller.latestReports(ENSEMBLE, pods()).get(1) == null);

        member(3).role = Role.LEADER;
        await().atMost(LIMIT).until(() -> role(3) == Role.LEADER);
    }

    @Test
    @Tag("integration")
    void memberWhoseResponseStallsLosesItsReportAndIsAskedAgain() {
        member(1).stalling = true;
        poller.pollAfter(ENSEMBLE, Duration.ZERO);
        await().atMost(LIMIT).until(() -> poller.latestReports(ENSEMBLE, pods()).get(1) == null);
        member(1).stalling = false;
        await().atMost(LIMIT).until(() -> role(1) == Role.LEADER);
    }

    @Test
    void causeOfAnInvalidReplyIsKeptUntilTheReplyChanges() {
        poller.track(ENSEMBLE, pods(), false);
        member(2).reply = " ".repeat(1 << 20);
        awaitInvalidReply("the response is larger than 512 KiB");
        assertThat(poller.withInvalidReply(ENSEMBLE, new TestPod(2).uid("next").build())
                        .status()
                        .invalidReply())
                .isNull();

        int before = events.get();
        member(2).reply = MemberStatuses.with("{\"epoch\":\"a\\n" + "b".repeat(5000) + "\"}");
        awaitInvalidReply("The response is malformed: ");
        assertThat(invalidReply()).hasSizeLessThan(210).doesNotContain("\n");
        await().atMost(LIMIT).until(() -> events.get() > before);

        member(2).reply = MemberStatuses.with("{\"highestId\":-1}");
        awaitInvalidReply("The status has the invalid highestId -1");

        member(2).reply = null;
        await().atMost(LIMIT).until(() -> role(2) == Role.FOLLOWER && invalidReply() == null);

        member(2).failing = true;
        awaitInvalidReply("HTTP 500");
        member(2).stop();
        await().atMost(LIMIT).until(() -> invalidReply() == null);
    }

    @Test
    void statusOfAnOldReleaseIsRefusedInTheEnsemblesStatus() {
        poller.track(ENSEMBLE, pods(), false);
        members.forEach(member -> member.reply = RecordedStatus.of("0.8.0"));
        await().atMost(LIMIT)
                .until(() -> pods().stream()
                        .allMatch(pod -> poller.withInvalidReply(ENSEMBLE, pod).runsOldRelease()));

        ObservedState serving = StatusWriterTest.allServing();
        var pods = new TreeMap<>(serving.pods());
        pods.replaceAll((id, pod) -> poller.withInvalidReply(ENSEMBLE, pod));
        ObservedState observed = new TestState(serving)
                .pods(pods)
                .reports(poller.latestReports(ENSEMBLE, pods()))
                .build();
        EnsembleStatus status = StatusWriter.status(
                observed, new Decision(RuleName.DONE, new Step.Done()), Optional.empty(), null, 1, Instant.EPOCH, null);

        assertThat(status.version()).isEqualTo("0.8.0");
        assertThat(status.problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message())
                        .contains(
                                "zk-2 runs release 0.8.0",
                                "rolling upgrade to 0.9.0",
                                "operator of 0.9.0",
                                "stop all members"));
        assertThat(status.conditions())
                .map(condition -> condition.type() + " " + condition.status() + " " + condition.reason())
                .contains("Available Unknown NoContact", "Ready False UpgradeRequired");
    }

    private void awaitInvalidReply(String start) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(invalidReply()).startsWith(start));
    }

    private @Nullable String invalidReply() {
        return poller.withInvalidReply(ENSEMBLE, member(2).pod).status().invalidReply();
    }

    private Role role(int id) {
        MemberReport report = poller.latestReports(ENSEMBLE, pods()).get(id);
        return report == null ? Role.UNKNOWN : report.election().role();
    }

    private Member member(int id) {
        return members.get(id - 1);
    }

    private List<ObservedPod> pods() {
        return members.stream().map(member -> member.pod).toList();
    }
}
