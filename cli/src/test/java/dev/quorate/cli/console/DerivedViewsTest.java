package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.admin.SessionsResponse.Session;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests what the console derives from the members' responses: locks, latencies and decompressed values. */
class DerivedViewsTest {
    /** Session N owns the Nth path. */
    private static List<String> locks(String... paths) {
        List<Session> sessions = IntStream.range(0, paths.length)
                .mapToObj(i -> new Session(i + 1, 1, 30_000, 1, List.of(paths[i]), null))
                .toList();
        return new Locks(sessions)
                .find(Set.of()).stream()
                        .map(lock -> lock.path() + ids(lock.holders()) + ids(lock.waiters()))
                        .toList();
    }

    private static List<Long> ids(List<Locks.Contender> contenders) {
        return contenders.stream()
                .map(each -> Objects.requireNonNull(each.session()).sessionId())
                .toList();
    }

    @Test
    void lowestSequenceNumberHoldsALock() {
        assertThat(locks("/a/_c_a-lock-0000000009", "/a/_c_z-lock-0000000002")).containsExactly("/a[2][1]");
    }

    @Test
    void semaphoreIsHeldByItsLeases() {
        String id = "0123456789abcdef0123456789abcde";
        assertThat(locks("/s/" + id + 1, "/s/" + id + 2, "/s-__lock__/" + id + "3__lock__0000000002"))
                .containsExactly("/s[1, 2][3]");
        assertThat(locks("/s/leases/_c_a-lease-0000000001", "/s/locks/_c_b-lock-0000000002"))
                .containsExactly("/s[1][2]");
    }

    @Test
    void readersShareALockUntilTheFirstWriter() {
        assertThat(locks(
                        "/a/__READ__0000000001",
                        "/a/__READ__0000000002",
                        "/a/__WRIT__0000000003",
                        "/a/__READ__0000000004"))
                .containsExactly("/a[1, 2][3, 4]");
    }

    @Test
    void otherEphemeralsAreNoLocks() {
        assertThat(locks(
                        "/group/member_0000000001",
                        "/blocks/b1",
                        "/dhcp/leases/lease-0000000001",
                        "/services/clock-service",
                        "/services/clock-service/clock-0000000001",
                        "/cluster/masters/n_0000000001",
                        "/brokers/ids/webmaster-01",
                        "/doors/door-lock-0000000001",
                        "/barrier/0123456789abcdef0123456789abcdef"))
                .isEmpty();
    }

    @Test
    void latencyCountsOnlyTheRequestsOfTheInterval() {
        String buckets = """
                quorate_request_duration_seconds_bucket{le="0.001",} %s
                quorate_request_duration_seconds_bucket{le="0.011",} %s
                quorate_request_duration_seconds_bucket{le="+Inf",} %2$s
                """;
        var earlier = MemberMetrics.parse(0, buckets.formatted("1.0E7", "1.0E7"));
        var later = MemberMetrics.parse(1000, buckets.formatted("1.0E7", "1.00001E7"));
        assertThat(MemberMetrics.latencyMs(List.of(new MemberMetrics.Interval(earlier, later)), 0.5))
                .isCloseTo(6, within(1e-6));
        assertThat(MemberMetrics.latencyMs(List.of(new MemberMetrics.Interval(later, later)), 0.5))
                .isNull();
    }

    @Test
    void gzipIsCutAtTheLimitAndShownRawIfDamaged() {
        byte[] zipped = Value.gzip(new byte[4 * Value.MAX_BYTES]);
        Value large = Objects.requireNonNull(Value.of(zipped));
        assertThat(large.content()).hasSize(Value.MAX_BYTES);
        assertThat(large.cut()).isTrue();

        byte[] damaged = Arrays.copyOf(zipped, 40);
        assertThat(Objects.requireNonNull(Value.of(damaged)).content()).isEqualTo(damaged);
    }

    @Test
    void gzipCountsTheBytesAfterItsLastIntactMember() {
        byte[] one = Value.gzip(new byte[] {1});
        byte[] two = ByteBuffer.allocate(2 * one.length).put(one).put(one).array();
        for (int length = one.length; length <= two.length + 30; length++) {
            Value value = Objects.requireNonNull(Value.of(Arrays.copyOf(two, length)));
            int members = value.content().length;
            assertThat(members).isEqualTo(length < two.length ? 1 : 2);
            assertThat(value.trailingBytes()).isEqualTo(length - members * one.length);
        }
    }
}
