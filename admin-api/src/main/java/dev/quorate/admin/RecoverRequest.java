package dev.quorate.admin;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.util.List;

/**
 * The body of {@code POST /v1/recover}, which makes a member the only voter after a permanent loss of quorum.
 *
 * @param lost the ids of the members whose data the sender gives up
 */
public record RecoverRequest(
        @JsonDeserialize(using = FieldFormats.NumbersReader.class)
        List<Long> lost) {
    /** Returns a request that gives up the data of these members. */
    public static RecoverRequest of(List<Integer> lost) {
        return new RecoverRequest(lost.stream().map(Integer::longValue).toList());
    }
}
