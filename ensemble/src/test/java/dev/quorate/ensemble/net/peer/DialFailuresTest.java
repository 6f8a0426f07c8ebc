package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.admin.MemberStatus.DialFailure.Kind;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import org.junit.jupiter.api.Test;

/** Tests that the reported failures are current, and do not change with each attempt. */
class DialFailuresTest {
    private static final PeerAddress NAME = new PeerAddress(2, "zk-2", 2888);
    private static final PeerAddress IP = new PeerAddress(2, "192.0.2.2", 2888);

    private long nowMs;
    private final DialFailures failures = new DialFailures(() -> nowMs);

    @Test
    void nameThatDoesNotResolveOutranksAnOldAddressUntilItResolves() {
        failures.onFailed(NAME, Kind.UNRESOLVED, "a");
        failures.onFailed(IP, Kind.UNREACHABLE, "b");
        assertThat(failures.list()).containsExactly(new DialFailure(2, Kind.UNRESOLVED, "a (\"zk-2:2888\")"));

        failures.onConnected(NAME);
        assertThat(failures.list()).extracting(DialFailure::kind).containsExactly(Kind.UNREACHABLE);
    }

    @Test
    void refusalLastsUntilThePeerIsAdmitted() {
        failures.onFailed(NAME, Kind.REFUSED, "a");
        failures.onConnected(NAME);
        assertThat(failures.list()).hasSize(1);

        failures.onAdmitted(2);
        assertThat(failures.list()).isEmpty();
    }

    @Test
    void addressThatIsNoLongerDialedIsForgotten() {
        failures.onFailed(IP, Kind.UNREACHABLE, "a");
        nowMs += DialFailures.KEEP_MS + 1;
        assertThat(failures.list()).isEmpty();
    }
}
