package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a client proves to be goes with each of its writes: it can't make them weigh what a member can't carry. */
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
    void aLongNameIsRefused() {
        RecordedConnection connection = connect();
        send(connection, auth("u".repeat(Authentication.MAX_BYTES) + ":p"));
        assertRefused(connection);
    }

    @Test
    void namesThatAreNoTextCountAsWhatTheyBecome() {
        RecordedConnection connection = connect();
        byte[] noText = new byte[Authentication.MAX_BYTES / 2];
        Arrays.fill(noText, (byte) 0xff);
        send(connection, new Request.Auth(0, "digest", new Bytes(noText)));
        assertRefused(connection);
    }

    @Test
    void oneIdentityTooManyIsRefusedAndTheSameAgainIsNone() {
        RecordedConnection connection = connect();
        for (int i = 1; i < Authentication.MAX_IDENTITIES; i++) {
            send(connection, auth("user" + i + ":p"), auth("user1:p"));
            assertThat(connection.closed).isFalse();
        }
        send(connection, auth("another:p"));
        assertRefused(connection);
    }

    @Test
    void writesOfOneWhoIsManyGoAFewAtATimeAndAllAreAnswered() {
        RecordedConnection connection = connect();
        send(connection, auth("u".repeat(Authentication.MAX_BYTES - 200) + ":p"));
        send(connection, IntStream.range(0, WRITES).mapToObj(i -> create("/a" + i)).toArray(Request[]::new));
        assertThat(forwarder.size()).isLessThan(200);
        for (int i = 0; i < WRITES; i++) {
            commitNext();
        }
        assertThat(connection.replies()).hasSize(1 + WRITES)
                .last().extracting(RecordedConnection.Reply::response)
                .isEqualTo(new Response.Created("/a" + (WRITES - 1)));
    }
}
