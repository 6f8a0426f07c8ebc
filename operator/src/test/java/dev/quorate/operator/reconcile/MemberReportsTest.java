package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.operator.act.MemberClient;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.ObservedPod;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Against little HTTP servers that stand for the members of a settled ensemble, which is else asked once an hour. */
class MemberReportsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final ResourceID ENSEMBLE = new ResourceID("zk", "ns");
    private static final String NETWORK = "127.76." + ProcessHandle.current().pid() % 250 + ".";

    private final AtomicInteger events = new AtomicInteger();
    private final MemberReports answers = new MemberReports(new MemberClient(),
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
            new MemberReports.Pace(Duration.ofMillis(20), Duration.ofHours(1)), ensemble -> {});
    private final List<Member> members = List.of(new Member(1), new Member(2), new Member(3));

    /** A member that says what the test wants. */
    private static final class Member {
        final ObservedPod pod;
        final AtomicInteger asked = new AtomicInteger();
        final AtomicLong askedNs = new AtomicLong();
        volatile Role role;
        volatile boolean failing;
        private final HttpServer server;

        Member(int id) {
            role = id == 1 ? Role.LEADER : Role.FOLLOWER;
            pod = new ObservedPod(id, "zk-" + id, "uid" + id, NETWORK + id, "n", true, false, false, false, true, "h",
                    "config", "true", null, 0, false, null, null, null);
            try {
                server = HttpServer.create(new InetSocketAddress(NETWORK + id, 8080), 0);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            server.createContext("/", exchange -> {
                try (exchange) {
                    asked.incrementAndGet();
                    askedNs.set(System.nanoTime());
                    if (failing) {
                        exchange.sendResponseHeaders(500, -1);
                        return;
                    }
                    byte[] body = ("{\"apiVersion\":\"v1\",\"inSync\":true,\"role\":\"" + role.text() + "\"}")
                            .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                }
            });
            server.start();
        }

        void end() {
            server.stop(0);
        }
    }

    @BeforeEach
    void start() {
        answers.setEventHandler(event -> events.incrementAndGet());
        answers.start();
        answers.follow(ENSEMBLE, pods(), true);
        await().atMost(LIMIT).until(() -> role(1) == Role.LEADER && role(2) == Role.FOLLOWER
                && role(3) == Role.FOLLOWER);
    }

    @AfterEach
    void stop() {
        answers.stop();
        members.forEach(Member::end);
    }

    @Test
    void aNewOperatorHearsOfAllMembersBeforeItSaysAnything() {
        var other = new ResourceID("other", "ns");
        assertThat(answers.isAcquainted(new ResourceID("new", "ns"), List.of())).as("nobody to be asked").isTrue();
        assertThat(answers.isAcquainted(other, pods())).isFalse();
        await().atMost(LIMIT).until(() -> answers.of(other, pods()).size() == 3);
        assertThat(answers.isAcquainted(other, pods())).as("who asks looked before the answers came").isFalse();
        assertThat(answers.isAcquainted(other, pods())).isTrue();
    }

    @Test
    void onlyTheLeaderIsAskedOftenWhileAllIsSettled() {
        await().atMost(LIMIT).until(() -> {
            int followers = member(2).asked.get() + member(3).asked.get();
            int leader = member(1).asked.get();
            await().atMost(LIMIT).until(() -> member(1).asked.get() >= leader + 2);
            return member(2).asked.get() + member(3).asked.get() == followers;
        });
    }

    @Test
    void aLeaderThatHandedOverIsSeenAtOnceAndSoIsTheNewOne() {
        int before = events.get();
        member(2).role = Role.LEADER;
        member(1).role = Role.FOLLOWER;
        await().atMost(LIMIT).until(() -> role(2) == Role.LEADER && role(1) == Role.FOLLOWER);
        assertThat(events.get()).isGreaterThan(before);
    }

    @Test
    void withoutAnAnswerOfTheLeaderTheOthersAreAsked() {
        member(1).end();
        member(3).role = Role.LEADER;
        await().atMost(LIMIT).until(() -> role(3) == Role.LEADER);
        await().atMost(LIMIT).until(() -> answers.of(ENSEMBLE, pods()).get(1) == null);
    }

    /** Not only when the leader is due again: applications that follow its label wait for that. */
    @Test
    void asSoonAsTheLeaderFailsTheOthersAreAsked() {
        await("a machine that is not busy").atMost(LIMIT).until(() -> {
            await().atMost(LIMIT).until(() -> role(1) == Role.LEADER);
            int asked = member(2).asked.get();
            member(1).failing = true;
            await().atMost(LIMIT).pollInterval(Duration.ofMillis(1)).until(() -> member(2).asked.get() > asked);
            long tookNs = member(2).askedNs.get() - member(1).askedNs.get();
            member(1).failing = false;
            return tookNs > 0 && tookNs < TimeUnit.MILLISECONDS.toNanos(200);
        });
    }

    private Role role(int id) {
        MemberReport answer = answers.of(ENSEMBLE, pods()).get(id);
        return answer == null ? Role.UNKNOWN : answer.role();
    }

    private Member member(int id) {
        return members.get(id - 1);
    }

    private List<ObservedPod> pods() {
        return members.stream().map(member -> member.pod).toList();
    }
}
