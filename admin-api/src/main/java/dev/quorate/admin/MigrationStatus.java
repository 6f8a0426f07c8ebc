package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a live move from or to Apache ZooKeeper. It is the response to a {@link MigrationRequest}.
 *
 * @param attempt the id of the latest import, or 0
 * @param batches how many batches that import has applied
 * @param sourceZxid the last zxid of ZooKeeper that they cover
 * @param empty whether the tree has no sessions, and no znodes but the built-in ones
 * @param contentDigest the digest of the sessions, and of all znodes but {@code /zookeeper/config}
 * @param sessionsNotExportable how many sessions have a password that ZooKeeper would refuse
 * @param support null in the response to a step
 */
public record MigrationStatus(
        Phase phase,
        @HexNumber long attempt,
        long batches,
        @HexNumber long sourceZxid,
        boolean empty,
        @HexNumber long contentDigest,
        long sessionsNotExportable,

        @MayBeAbsent @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Support support) {

    /**
     * The settings of one member that ZooKeeper's data may need.
     *
     * @param ttlZnodes {@code extendedTypesEnabled}
     * @param hardQuotas {@code enforceQuota}
     * @param sasl whether any SASL mechanism is configured
     * @param maxRequestBytes {@code jute.maxbuffer}
     * @param requiredSchemes a client needs an identity in one of these; null if it needs none
     */
    public record Support(
            boolean ttlZnodes,
            boolean hardQuotas,
            boolean sasl,
            int maxRequestBytes,

            @MayBeAbsent @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<String> requiredSchemes) {}

    /** Clients are served in every phase but {@link #IMPORTING} and {@link #FENCED}. */
    public enum Phase {
        @JsonProperty("none")
        NONE,
        @JsonProperty("importing")
        IMPORTING,
        @JsonProperty("imported")
        IMPORTED,
        @JsonProperty("exporting")
        EXPORTING,
        @JsonProperty("fenced")
        FENCED,
        /** A phase that a later release added. No member sends this value. */
        @JsonEnumDefaultValue
        @JsonProperty("unknown")
        UNKNOWN
    }
}
