package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/migration}: one step of a live move from or to Apache ZooKeeper. Every step is a
 * transaction, and may be repeated if its outcome is unknown.
 *
 * @param attempt the random id of an import, chosen by its sender
 * @param sourceZxid the last zxid of ZooKeeper that the step covers
 * @param batch the number of the batch to apply, from 1; for {@code adopt}, the number of the last batch
 * @param changes the encoded changes of the batch, in Base64
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MigrationRequest(
        Action action,
        @MayBeAbsent @HexNumber @Nullable Long attempt,
        @MayBeAbsent @HexNumber @Nullable Long sourceZxid,
        @MayBeAbsent @Nullable Long batch,
        @MayBeAbsent @Nullable String changes) {

    /** The steps. */
    public enum Action {
        /** Closes an empty ensemble to clients, or supersedes an earlier attempt and removes its copy. */
        @JsonProperty("begin")
        BEGIN,
        /** Applies the next batch of the copy. */
        @JsonProperty("apply")
        APPLY,
        /** Makes the copy the ensemble's data, and admits clients. It cannot be undone. */
        @JsonProperty("adopt")
        ADOPT,
        /** Gives all sessions the passwords that ZooKeeper accepts. */
        @JsonProperty("prepareExport")
        PREPARE_EXPORT,
        /** Disconnects all clients and freezes the tree. */
        @JsonProperty("fence")
        FENCE,
        /** Admits clients again after a fence, or after an import whose copy was removed. */
        @JsonProperty("reopen")
        REOPEN
    }

    /** A new attempt leaves the tree {@link MigrationStatus#empty}. */
    public static MigrationRequest begin(long attempt) {
        return new MigrationRequest(Action.BEGIN, attempt, null, null, null);
    }

    /** The ensemble then moves to an epoch above that of {@code sourceZxid}. */
    public static MigrationRequest apply(long attempt, long batch, long sourceZxid, byte[] changes) {
        return new MigrationRequest(
                Action.APPLY, attempt, sourceZxid, batch, Base64.getEncoder().encodeToString(changes));
    }

    /** Succeeds only if the copy ends with exactly this batch and zxid. */
    public static MigrationRequest adopt(long attempt, long lastBatch, long sourceZxid) {
        return new MigrationRequest(Action.ADOPT, attempt, sourceZxid, lastBatch, null);
    }

    /** Returns a step that has no arguments. */
    public static MigrationRequest of(Action action) {
        return new MigrationRequest(action, null, null, null, null);
    }
}
