package dev.quorate.admin.diagnosis;

import org.jspecify.annotations.Nullable;

/**
 * What is known about one member. A diagnosis needs one for each member of the configuration.
 *
 * @param id null for an endpoint that does not respond and belongs to no known member
 * @param name the subject of a sentence, such as {@code Member 2}
 * @param terminating whether its Pod is being deleted, or it says that it is shutting down
 * @param node the host or the Kubernetes node, or null if it is not known
 * @param zone null if it is not known
 */
public record Observation(
        @Nullable Integer id,
        String name,
        boolean voter,
        boolean terminating,
        @Nullable String node,
        @Nullable String zone,
        Response response) {

    /** The result of asking the member for its status. */
    public sealed interface Response {}

    /**
     * @param differsFromLeader whether the observer has itself compared the digests, and found a difference
     * @param lag null unless the observer has polled before, and has seen the member fall behind
     */
    public record Answer(
            Vitals vitals,
            boolean differsFromLeader,
            @Nullable Lag lag) implements Response {
        public Answer(Vitals vitals) {
            this(vitals, false, null);
        }
    }

    /**
     * @param servesAnyway whether another member or Kubernetes says that the member is in sync
     * @param asked false if its admin port is unknown, and nothing shows that it is down
     */
    public record Silence(String error, boolean servesAnyway, boolean asked) implements Response {
        public Silence(String error, boolean servesAnyway) {
            this(error, servesAnyway, true);
        }
    }

    /** Returns whether nothing shows if the member serves. */
    boolean isUnknown() {
        return response instanceof Silence silence && !silence.asked() && !silence.servesAnyway();
    }

    /** Returns whether the member counts toward the quorum now, and is not about to stop. */
    boolean isServingVoter() {
        return voter
                && !terminating
                && switch (response) {
                    case Silence silence -> silence.servesAnyway();
                    case Answer answer ->
                        answer.vitals().isServing() || answer.vitals().isStoppedForItsTree();
                };
    }
}
