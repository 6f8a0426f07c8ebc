package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.wire.LargeReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An item of output for a client. The channel's thread encodes it when the socket is writable. */
sealed interface Outgoing {
    /** Returns the approximate memory that the item holds until the client has read it. */
    default long bytes() {
        return 0;
    }

    /** Whether encoding it in one step would hold up the socket's thread. */
    default boolean hasManyParts() {
        return this instanceof Reply reply
                && reply.response() instanceof Response.Multi multi
                && multi.parts().size() > Request.MultiRead.MAX_UNSLICED_OPS;
    }

    record Connected(int timeoutMs, long sessionId, byte[] password, boolean readOnly) implements Outgoing {}

    record Reply(int xid, long zxid, Response response, long bytes) implements Outgoing {
        LargeReply inPieces() {
            return new LargeReply(xid, zxid, response);
        }

        /** Returns the content of a large reply, which the replies to other clients may share. */
        @Nullable
        Bytes sharedContent() {
            if (bytes < ClientLimits.Sockets.LARGE_BYTES) {
                return null;
            }
            return switch (response) {
                case Response.Data read -> read.data();
                case Response.Children children -> children.names().packed();
                case Response.ChildrenWithStat children -> children.names().packed();
                default -> null;
            };
        }
    }

    /** The place of the next event that the connection's flow keeps. */
    record Event() implements Outgoing {}

    record Close() implements Outgoing {}

    /**
     * The output of one batch of the loop for one client.
     *
     * @param credit the number of requests that are no longer outstanding
     */
    record Batch(List<Outgoing> items, int credit) {}
}
