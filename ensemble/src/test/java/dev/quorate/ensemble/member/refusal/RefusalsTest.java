package dev.quorate.ensemble.member.refusal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.Limit;
import dev.quorate.admin.LimitStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** Tests that refusals reach the member's status. {@code HealthTest} shows that each limit there is a problem. */
class RefusalsTest {
    /** The refusals that no limit causes. Add a cause here only if no amount of anything would have avoided it. */
    private static final Set<String> NO_LIMIT = Set.of("""
            NOT_SERVING STOPPED_SERVING MIGRATION_AT_CONNECT MIGRATION NO_QUORUM HANDSHAKE_WITHOUT_QUORUM LEASE_LAPSED
            SEPARATE_TREES_AT_CONNECT SEPARATE_TREES
            READ_ONLY_UNAVAILABLE NOT_READ_ONLY_CLIENT RESUME_IN_READ_ONLY_MODE ZXID_AHEAD_IN_READ_ONLY_MODE
            HANDSHAKE_TIMEOUT CONNECT_REQUEST_SIZE MALFORMED_PACKET TLS_HANDSHAKE WRONG_PROTOCOL EARLY_REQUEST
            ZXID_AHEAD UNKNOWN_SESSION SESSION_ENDED SESSION_MOVED READ_ONLY_TIMEOUT
            DIGEST_DISABLED BAD_AUTH UNAUTHENTICATED SASL_FAILED SASL_FAILED_BUT_ALLOWED SASL_NOT_CONFIGURED
            WRONG_ENSEMBLE TENANT_PASSWORD INVALID_TENANT REVOKED CONFINED TENANT_ROOT
            RECONFIG_DISABLED TTL_DISABLED FEATURE_LEVEL SKIP_ACL""".split("\\s+"));

    private long nowMs;
    private final Refusals refusals = new Refusals(() -> nowMs, NOPLogger.NOP_LOGGER);

    private LimitReport report() {
        var report = new LimitReport();
        report.addRefusals(refusals.ofLimits());
        return report;
    }

    @Test
    void everyRefusalBecauseOfALimitIsReported() {
        for (Cause cause : Cause.values()) {
            if (cause.isRefusal() && !NO_LIMIT.contains(cause.name())) {
                nowMs += LimitStatus.RECENT_MS;
                refusals.report(cause, "address", 1, "solr");
                assertThat(report().statuses())
                        .as("%s needs a Limit, or its refusals are no problem of the ensemble", cause)
                        .singleElement()
                        .matches(limit -> limit.refusing() && "solr".equals(limit.tenant()));
            }
        }
    }

    @Test
    void everyLimitHasACause() {
        assertThat(Arrays.stream(Cause.values()).map(Cause::limit)).contains(Limit.values());
    }

    @Test
    void refusalIsRecentForAMinuteAndCountsForGood() {
        refusals.report(Cause.WATCHES, "address", 1, "solr");
        refusals.report(Cause.RESTORED_WATCHES, "address", 1, "solr");
        nowMs += LimitStatus.RECENT_MS - 1;
        LimitReport recent = report();
        recent.addUse(Limit.WATCH_BYTES, 99, 100);
        assertThat(recent.statuses())
                .containsExactly(new LimitStatus("quorate.watchBytesLimit", "solr", 99, 100, true));

        nowMs++;
        assertThat(report().statuses()).isEmpty();
        assertThat(report().totals()).isEqualTo(Map.of(new LimitReport.Key(Limit.WATCH_BYTES, "solr"), 2L));
    }

    @Test
    void deletedTenantIsForgotten() {
        refusals.report(Cause.TENANT_ZNODES, "address", 1, "solr");
        refusals.report(Cause.TOTAL_CONNECTIONS, "address", 1, RefusalCounts.NO_TENANT);
        refusals.counts().retainTenants(name -> false);
        assertThat(report().statuses()).map(LimitStatus::name).containsExactly("maxCnxns");
    }

    @Test
    void statusIsBoundedAndKeepsTheRefusals() {
        refusals.report(Cause.TENANT_ZNODES, "address", 1, "z");
        LimitReport report = report();
        report.addUse(Limit.TENANT_BYTES, "far", 74, 100);
        for (int i = 0; i < 1000; i++) {
            report.addUse(Limit.TENANT_BYTES, "t" + i, 75, 100);
        }
        List<LimitStatus> statuses = report.statuses();
        assertThat(statuses).hasSize(LimitStatus.MAX_LISTED).noneMatch(limit -> "far".equals(limit.tenant()));
        assertThat(statuses.getFirst().tenant()).isEqualTo("z");
    }
}
