package dev.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The simulator detects sessions that expire too early or are served on a stale connection. */
class SessionCheckTest {
    private static final long SESSION = 5;
    private static final long SECOND_NS = 1_000_000_000;

    private final SessionCheck check = new SessionCheck();

    @BeforeEach
    void createSession() {
        check.onCommit(entry(SESSION, new Command.CreateSession(9_000)), 0);
    }

    @Test
    void leaderMustWaitTheFullTimeoutAfterATouch() {
        check.onTouch(1, new long[] {SESSION}, SECOND_NS);
        Entry end = entry(9, new Command.CloseSession(SESSION, true));
        check.onPropose(1, end, 10 * SECOND_NS);
        check.onPropose(2, end, 2 * SECOND_NS); // this leader never received the touch
        check.onPropose(1, entry(9, new Command.CloseSession(SESSION, false)), 2 * SECOND_NS);
        assertThatThrownBy(() -> check.onPropose(1, end, 9 * SECOND_NS)).hasMessageContaining("expired a session");
    }

    @Test
    void sessionMustLastAThirdOfItsTimeoutAfterAPing() {
        check.onPing(1, SESSION, SECOND_NS);
        Entry end = entry(9, new Command.CloseSession(SESSION, true));
        assertThatThrownBy(() -> check.onCommit(end, 3 * SECOND_NS)).hasMessageContaining("expired 2000 ms after");
    }

    @Test
    void oldConnectionOfAMovedSessionMustNotBeServed() {
        check.onCommit(entry(8, new Command.AttachSession(SESSION, new Bytes(new byte[16]))), SECOND_NS);
        check.sent(1, SESSION, SESSION, 7); // the old connection, at a lagging member
        check.sent(2, SESSION, 8, 8);
        check.afterBatch();
        check.sent(1, SESSION, SESSION, 8);
        assertThatThrownBy(check::afterBatch).hasMessageContaining("had moved");
    }

    private static Entry entry(long zxid, Command command) {
        return new Entry(zxid, 0, TxnCodec.encode(new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, command)));
    }
}
