package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what clients and the log see when the tree is above its size limit. */
class SizeLimitRefusalTest extends ClientRig {
    @BeforeEach
    @Override
    void bootstrap() {
        commitAsLeader(new Command.Bootstrap(
                FeatureLevel.TWO,
                "test",
                new Bytes(new byte[32]),
                List.of(new ConfigMember(1, 1, true, "127.0.0.1:2888:3888:participant"))));
        clients.onContactChanged(QuorumContact.State.IN_SYNC);
        forwarder.submit(Caller.ENSEMBLE, new Command.AnnounceCapacity(100), (zxid, outcome) -> {});
        commitNext();
    }

    @Test
    void refusedWritesAreLoggedOnce() {
        RecordedConnection connection = connect();
        send(connection, create("/a"), create("/b"));
        commitNext();
        commitNext();
        assertThat(connection.replies())
                .hasSize(2)
                .allMatch(reply -> reply.response().equals(new Response.Failed(ErrorCode.QUOTA_EXCEEDED)));
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("WARN", "limit of 100 bytes", "quorate.treeBytesLimit");
    }

    /** A client that is told that its session has expired does not retry. */
    @Test
    void sessionAboveTheLimitGetsNoResponse() {
        while (replica.tree().sessionCount() < replica.tree().sizeLimit().maxSessions()) {
            commitAsLeader(new Command.CreateSession(TIMEOUT_MS));
        }
        RecordedConnection connection = connect();
        assertThat(connection.closed).isTrue();
        assertThat(connection.sent).isEmpty();
        assertThat(log.lines()).singleElement().asString().contains("limit of 10000 sessions");
    }

    private void commitAsLeader(Command command) {
        commit(TxnCodec.encode(new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, command)));
    }
}
