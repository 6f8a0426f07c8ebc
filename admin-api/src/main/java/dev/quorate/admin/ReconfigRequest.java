package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/reconfig}. It has either {@code members}, or at least one of {@code add} and
 * {@code remove}.
 *
 * @param add the {@code server.N=...} lines of members to add or change
 * @param remove the ids of members to remove
 * @param members the {@code server.N=...} lines of all members of the new configuration
 * @param fromVersion the configuration version that the change applies to, or null for any version
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ReconfigRequest(
        @MayBeAbsent @JsonDeserialize(using = FieldFormats.StringsReader.class) @Nullable
        List<String> add,

        @MayBeAbsent @JsonDeserialize(using = FieldFormats.MemberIdsReader.class) @Nullable
        List<Integer> remove,

        @MayBeAbsent @JsonDeserialize(using = FieldFormats.StringsReader.class) @Nullable
        List<String> members,

        @MayBeAbsent @HexNumber @Nullable Long fromVersion) {

    /** Returns a request that adds and removes members in one step. */
    public static ReconfigRequest incremental(List<String> add, List<Integer> remove) {
        return new ReconfigRequest(add, remove, null, null);
    }

    /** Returns a request that replaces the whole configuration. */
    public static ReconfigRequest replacing(List<String> members) {
        return new ReconfigRequest(null, null, members, null);
    }

    /** Returns the same request, which fails unless the configuration has this version. */
    public ReconfigRequest onlyFrom(long version) {
        return new ReconfigRequest(add, remove, members, version);
    }
}
