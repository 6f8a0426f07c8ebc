package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the limits on a client's identities, which are copied into each of its writes. */
class ManyIdentitiesTest extends ClientRig {
    private static final int WRITES = 2000;

    private static Request auth(String userAndPassword) {
        return new Request.Auth(0, "digest", Bytes.utf8(userAndPassword));
    }

    private static void assertRefused(RecordedConnection connection) {
        assertThat(connection.replies().getLast().response()).isEqualTo(new Response.Failed(ErrorCode.AUTH_FAILED));
        assertThat(connection.closed).isTrue();
    }

    @Test
    void overlongUserNameIsRefused() {
        RecordedConnection connection = connect();
        send(connection, auth("u".repeat(Authentication.MAX_BYTES) + ":p"));
        assertRefused(connection);
    }

    @Test
    void invalidUtf8CountsAtItsDecodedSize() {
        RecordedConnection connection = connect();
        byte[] invalidUtf8 = new byte[Authentication.MAX_BYTES / 2];
        Arrays.fill(invalidUtf8, (byte) 0xff);
        send(connection, new Request.Auth(0, "digest", new Bytes(invalidUtf8)));
        assertRefused(connection);
    }

    @Test
    void clientWithTooManyIdentitiesIsDisconnectedButDuplicatesDoNotCount() {
        RecordedConnection connection = connect();
        for (int i = 1; i < Authentication.MAX_IDENTITIES; i++) {
            send(connection, auth("user" + i + ":p"), auth("user1:p"));
            assertThat(connection.closed).isFalse();
        }
        send(connection, auth("another:p"));
        assertRefused(connection);
    }

    @Test
    void writesWithLargeIdentitiesAreThrottledAndAllAnswered() {
        RecordedConnection connection = connect();
        send(connection, auth("u".repeat(Authentication.MAX_BYTES - 200) + ":p"));
        send(
                connection,
                IntStream.range(0, WRITES).mapToObj(i -> create("/a" + i)).toArray(Request[]::new));
        assertThat(forwarder.size()).isLessThan(200);
        for (int i = 0; i < WRITES; i++) {
            commitNext();
            endBatch();
        }
        assertThat(connection.replies())
                .hasSize(1 + WRITES)
                .last()
                .extracting(RecordedConnection.Reply::response)
                .isEqualTo(new Response.Created("/a" + (WRITES - 1)));
    }
}
