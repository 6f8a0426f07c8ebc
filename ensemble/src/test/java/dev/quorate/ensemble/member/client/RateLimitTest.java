package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.RecordedConnection.Reply;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Tenant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the limit on the requests of a tenant's connections, in virtual time. */
class RateLimitTest extends TenantRig {
    private static final Request READ = new Request.Exists("/", false);

    @Test
    void tenantGetsABurstAndThenItsRateInEqualParts() {
        limit(100);
        RecordedConnection first = flood(1_000);
        RecordedConnection second = flood(1_000);
        assertThat(first.replies()).hasSize(100);
        assertThat(second.replies()).isEmpty();
        pass(2_000);
        assertThat(first.replies()).hasSize(200);
        assertThat(second.replies()).hasSize(100);
        assertThat(counts().delayedRequests()).isEqualTo(202);
    }

    @Test
    void timeWithinTheLimitIsNotThrottledAndSavesOneSecond() {
        limit(100);
        flood(110);
        pass(5_000);
        assertThat(counts().delayedRequests()).isEqualTo(10);
        assertThat(counts().requests()).isEqualTo(110);
        assertThat(counts().latencyNs()).isEqualTo(550_000_000);
        assertThat(flood(300).replies()).hasSize(100);
    }

    @Test
    void pingsAndOtherClientsDoNotWait() {
        limit(1);
        RecordedConnection throttled = flood(10);
        send(throttled, new Request.Ping());
        assertThat(throttled.replies()).extracting(Reply::xid).containsExactly(1, -2);
        RecordedConnection other = connect();
        send(other, READ, READ);
        assertThat(other.replies()).hasSize(2);
    }

    @Test
    void everyConnectionGetsAReplyWithinItsReadTimeout() {
        limit(1);
        List<RecordedConnection> group =
                Stream.generate(() -> flood(100)).limit(30).toList();
        for (int replies = 1; replies <= 10; replies++) {
            pass(TIMEOUT_MS / 4);
            for (RecordedConnection connection : group) {
                assertThat(connection.replies()).hasSizeBetween(replies, replies + 3);
                assertThat(connection.closed).isFalse();
            }
        }
    }

    @Test
    void delayedRequestsKeepTheirOrder() {
        limit(2);
        RecordedConnection connection = join();
        Request exists = new Request.Exists("/t/a/x", false);
        send(
                connection,
                exists,
                exists,
                exists,
                create("/t/a/x"),
                exists,
                create("/t/a/x"),
                new Request.CloseSession());
        pass(990);
        assertThat(connection.replies()).hasSize(3);
        pass(1_010);
        assertThat(connection.replies())
                .extracting(reply -> reply.response().error())
                .containsExactly(
                        ErrorCode.NO_NODE,
                        ErrorCode.NO_NODE,
                        ErrorCode.NO_NODE,
                        ErrorCode.OK,
                        ErrorCode.OK,
                        ErrorCode.NODE_EXISTS,
                        ErrorCode.OK);
    }

    @Test
    void removingTheLimitOrLeavingTheTenantReleasesRequests() {
        limit(1);
        RecordedConnection staying = flood(50);
        RecordedConnection leaving = flood(50);
        send(leaving, digest(SUPERUSER));
        assertThat(leaving.replies()).hasSize(51);
        limit(0);
        pass(10);
        assertThat(staying.replies()).hasSize(50);
    }

    @Test
    void disconnectedClientUsesNoTokens() {
        limit(10);
        clients.onDisconnected(flood(100));
        RecordedConnection next = flood(100);
        pass(1_000);
        assertThat(next.replies()).hasSize(10);
    }

    private RecordedConnection join() {
        RecordedConnection connection = logIn("a:password");
        connection.sent.remove(connection.replies().getFirst());
        return connection;
    }

    private void limit(int requestsPerSecond) {
        set(tenant("a", new Tenant.Limits(0, 0, 0, 0, requestsPerSecond), "password"));
    }

    private TenantStatus.Counts counts() {
        return clients.tenants().getFirst().counts();
    }

    private RecordedConnection flood(int reads) {
        RecordedConnection connection = join();
        send(connection, Collections.nCopies(reads, READ).toArray(Request[]::new));
        return connection;
    }

    private void pass(int durationMs) {
        for (int ms = 0; ms < durationMs; ms += 10) {
            clock.nowMs += 10;
            reporter.lease().renew(clock.nowMs);
            clients.tick();
            endBatch();
            commitAll();
        }
    }
}
