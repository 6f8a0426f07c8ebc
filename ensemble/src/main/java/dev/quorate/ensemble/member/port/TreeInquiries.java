package dev.quorate.ensemble.member.port;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks which tree another server has, even if it belongs to another ensemble and so gets no link. Runs on the loop. */
public interface TreeInquiries {
    /** How a server is bound to its tree. */
    enum TreeUse {
        /** It has no tree, or only the copy of a lone member's tree that has no znodes or that it cannot serve. */
        NONE,
        /** It is the only member. Its tree has neither znodes nor sessions, or no client has ever changed it. */
        UNUSED,
        /** It is the only member. Its tree has had znodes, and now has only sessions, as between two uses of a lock. */
        SESSIONS,
        /** It does not give its tree up for another. */
        USED,
        /** It serves a copy of a lone member's used tree. That member may have emptied the tree since, and yielded. */
        USED_COPY
    }

    /** @param alone whether the server is a member that has never had another member beside it */
    record TreeInfo(TreeUse use, boolean alone) {}

    /**
     * @param separate whether the server belongs to another ensemble
     * @param ageMs the server has given the answer at most this long ago
     */
    record Answer(String clusterId, TreeUse use, boolean separate, long ageMs) {}

    /** Starts to answer the inquiries of other servers. */
    void answerWith(Supplier<TreeInfo> own);

    /** @param onDone is called once; with null if the server is unreachable, unauthenticated or answers no inquiry */
    void ask(Transport.PeerAddress server, Consumer<@Nullable Answer> onDone);
}
