package dev.quorate.ensemble.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the warnings of member 1, one of three initial voters, while it waits for bootstrap. */
class BootstrapLogTest {
    private final RecordingLogger log = new RecordingLogger();
    private final BootstrapLog bootstrap = new BootstrapLog(1, List.of(1, 2, 3), false, log);

    private void tick(RoleName role, long fromMs, long toMs) {
        for (long nowMs = fromMs; nowMs <= toMs; nowMs += 10) {
            bootstrap.tick(role, nowMs);
        }
    }

    @Test
    void missingVotersAreNamedOncePerInterval() {
        bootstrap.onLinkUp(2, 1);
        tick(RoleName.BOOTSTRAPPING, 0, 10_000);
        bootstrap.onLinkDown(2, 1);
        tick(RoleName.BOOTSTRAPPING, 10_010, 60_000);
        assertThat(log.lines())
                .containsExactly(
                        "WARN Bootstrap has waited 5 s for members [3]: all initial voters [1, 2, 3] must be connected",
                        "WARN Bootstrap has waited 35 s for members [2, 3]: all initial voters [1, 2, 3] must be connected");
    }

    @Test
    void connectedVotersThatDoNotAgreeAreReported() {
        bootstrap.onLinkUp(2, 1);
        bootstrap.onLinkUp(3, 2);
        tick(RoleName.BOOTSTRAPPING, 0, BootstrapLog.GRACE_MS);
        assertThat(log.lines()).singleElement().asString().contains("initial voters [1, 2, 3] to agree");
    }

    @Test
    void promptBootstrapLogsNothing() {
        tick(RoleName.BOOTSTRAPPING, 0, BootstrapLog.GRACE_MS - 10);
        tick(RoleName.LOOKING, BootstrapLog.GRACE_MS, 2 * BootstrapLog.INTERVAL_MS);
        assertThat(log.lines()).isEmpty();
    }
}
